package dev.memdi.edge.grpc.data;

import static dev.memdi.edge.grpc.call.CallFailure.invalid;

import com.google.protobuf.ByteString;
import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Condition;
import dev.memdi.api.Consistency;
import dev.memdi.api.Context;
import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Revision;
import dev.memdi.config.Limits;
import dev.memdi.config.RequestDefaults;
import dev.memdi.grpc.v1.BatchRequest;
import dev.memdi.grpc.v1.DeleteRequest;
import dev.memdi.grpc.v1.GetManyRequest;
import dev.memdi.grpc.v1.IncrementRequest;
import dev.memdi.grpc.v1.Read;
import dev.memdi.grpc.v1.SetRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Turns request messages into operations, and rejects invalid ones. */
public final class OperationMessages {
  private OperationMessages() {}

  static Bytes bytes(ByteString bytes) {
    return Bytes.wrap(bytes.toByteArray());
  }

  /** An empty key is what a client sends if it forgets the field. */
  public static Key key(ByteString bytes) {
    if (bytes.isEmpty()) {
      throw invalid("the key is empty");
    }
    return new Key(bytes(bytes));
  }

  static Ack ack(dev.memdi.grpc.v1.Ack ack, Ack standard) {
    return switch (ack) {
      case ACK_UNSPECIFIED -> standard;
      case ACK_LEADER -> Ack.LEADER;
      case ACK_QUORUM -> Ack.QUORUM;
      case ACK_DISK -> Ack.DISK;
      case ACK_ONE -> Ack.ONE;
      case ACK_ALL -> Ack.ALL;
      case UNRECOGNIZED -> throw invalid("ack: this node does not know the value");
    };
  }

  static Consistency consistency(Read read, Consistency standard) {
    return switch (read) {
      case READ_UNSPECIFIED -> standard;
      case READ_LINEARIZABLE -> Consistency.LINEARIZABLE;
      case READ_LOCAL -> Consistency.LOCAL;
      case READ_ONE -> Consistency.ONE;
      case READ_QUORUM -> Consistency.QUORUM;
      case READ_ALL -> Consistency.ALL;
      case UNRECOGNIZED -> throw invalid("read: this node does not know the value");
    };
  }

  static Operation.Read get(ByteString key, boolean siblings) {
    return siblings ? new Operation.GetVersions(key(key)) : new Operation.Get(key(key));
  }

  static Operation.GetMany getMany(GetManyRequest request, Limits limits) {
    List<ByteString> keys = counted("keys", request.getKeysList(), 1, limits);
    return new Operation.GetMany(keys.stream().map(OperationMessages::key).toList());
  }

  static Operation.Scan scan(
      ByteString prefix, @Nullable ByteString after, int limit, Limits limits) {
    if (limit < 0 || limit > limits.scan()) {
      throw invalid(
          "limit: %s is over %d (memdi.limits.scan)"
              .formatted(Integer.toUnsignedString(limit), limits.scan()));
    }
    return new Operation.Scan(
        bytes(prefix),
        Optional.ofNullable(after).map(last -> new Key(bytes(last))),
        limit == 0 ? limits.defaultPage() : limit);
  }

  static Operation.Set set(SetRequest request) {
    return new Operation.Set(
        key(request.getKey()),
        bytes(request.getValue()),
        request.hasTtl()
            ? ttl(request.getTtl())
            : request.getKeepTtl() ? Expiry.KEEP : Expiry.NEVER,
        request.hasCondition() ? condition(request.getCondition()) : Condition.ALWAYS);
  }

  private static Expiry ttl(com.google.protobuf.Duration ttl) {
    long seconds = ttl.getSeconds();
    int nanos = ttl.getNanos();
    Duration longest = RequestDefaults.MAX_TTL;
    if (seconds >= 0 && seconds <= longest.toSeconds() && nanos >= 0 && nanos < 1_000_000_000) {
      long millis = seconds * 1000 + nanos / 1_000_000;
      if (millis >= 1 && millis <= longest.toMillis()) {
        return new Expiry.After(Duration.ofMillis(millis));
      }
    }
    throw invalid(
        "ttl: %d s and %d ns is not a duration from 1 ms to %d days"
            .formatted(seconds, nanos, longest.toDays()));
  }

  /** A condition of a later version has no kind here. Its write must not be done blindly. */
  private static Condition condition(dev.memdi.grpc.v1.Condition condition) {
    return switch (condition.getKindCase()) {
      case EXISTS -> condition.getExists() ? Condition.PRESENT : Condition.ABSENT;
      case REVISION -> {
        if (condition.getRevision() < 0) {
          throw invalid("condition: a revision is below 2^63");
        }
        yield new Condition.AtRevision(new Revision(condition.getRevision()));
      }
      case VALUE -> new Condition.Holds(bytes(condition.getValue()));
      case CONTEXT -> new Condition.Seen(new Context(bytes(condition.getContext())));
      case KIND_NOT_SET -> throw invalid("condition: set exists, revision, value or context");
    };
  }

  static Operation.Delete delete(DeleteRequest request) {
    return new Operation.Delete(
        key(request.getKey()),
        request.hasCondition() ? condition(request.getCondition()) : Condition.ALWAYS);
  }

  static Operation.Increment increment(IncrementRequest request) {
    return new Operation.Increment(
        key(request.getKey()), request.hasDelta() ? request.getDelta() : 1);
  }

  static Operation.Batch batch(BatchRequest request, Limits limits) {
    return new Operation.Batch(
        counted("checks", request.getChecksList(), 0, limits).stream()
            .map(OperationMessages::check)
            .toList(),
        counted("changes", request.getChangesList(), 1, limits).stream()
            .map(OperationMessages::change)
            .toList());
  }

  private static Operation.Check check(BatchRequest.Check check) {
    if (check.getCondition().hasContext()) {
      throw invalid("checks: a context checks nothing; put it into the change of its key");
    }
    return new Operation.Check(key(check.getKey()), condition(check.getCondition()));
  }

  private static Operation.Change change(BatchRequest.Change change) {
    return switch (change.getKindCase()) {
      case SET -> {
        refuseOptions(change.getSet().getKeyspace(), change.getSet().getAckValue());
        yield set(change.getSet());
      }
      case DELETE -> {
        refuseOptions(change.getDelete().getKeyspace(), change.getDelete().getAckValue());
        yield delete(change.getDelete());
      }
      case INCREMENT -> {
        refuseOptions(change.getIncrement().getKeyspace(), change.getIncrement().getAckValue());
        yield increment(change.getIncrement());
      }
      case KIND_NOT_SET -> throw invalid("changes: each needs one of set, delete and increment");
    };
  }

  private static void refuseOptions(String keyspace, int ack) {
    if (!keyspace.isEmpty() || ack != 0) {
      throw invalid("changes: set keyspace and ack for the whole batch, not for one change");
    }
  }

  private static <T> List<T> counted(String field, List<T> list, int min, Limits limits) {
    if (list.size() < min || list.size() > limits.batchOperations()) {
      throw invalid(
          "%s: has %d entries, and may have %d to %d (memdi.limits.batch-operations)"
              .formatted(field, list.size(), min, limits.batchOperations()));
    }
    return list;
  }
}
