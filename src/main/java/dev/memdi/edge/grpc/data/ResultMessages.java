package dev.memdi.edge.grpc.data;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import com.google.protobuf.UnsafeByteOperations;
import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.Outcome;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.grpc.v1.Ack;
import dev.memdi.grpc.v1.BatchResponse;
import dev.memdi.grpc.v1.CommandReply;
import dev.memdi.grpc.v1.DeleteResponse;
import dev.memdi.grpc.v1.Entry;
import dev.memdi.grpc.v1.Freshness;
import dev.memdi.grpc.v1.GetManyResponse;
import dev.memdi.grpc.v1.GetResponse;
import dev.memdi.grpc.v1.IncrementResponse;
import dev.memdi.grpc.v1.RunCommandResponse;
import dev.memdi.grpc.v1.ScanResponse;
import dev.memdi.grpc.v1.SetResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Turns the results of operations into response messages. They share the bytes of the values. */
public final class ResultMessages {
  /**
   * The maximum number of bytes of entries or events in one response. Clients accept 4 MiB by
   * default, and the rest is for other fields, such as a resume token.
   */
  static final int PAGE_BYTES = (4 << 20) - (64 << 10);

  private ResultMessages() {}

  public static ByteString bytes(Bytes bytes) {
    return UnsafeByteOperations.unsafeWrap(bytes.array());
  }

  /** The bytes that an entry or an event takes in its response. */
  static int size(MessageLite element) {
    return CodedOutputStream.computeMessageSize(1, element);
  }

  static GetResponse get(ByteString key, Outcome.Done done) {
    GetResponse.Builder response = GetResponse.newBuilder();
    switch (done.result()) {
      case Result.Found found -> response.setEntry(entry(key, found));
      case Result.Missing _ -> {}
      case Result.Versions all -> {
        all.versions().forEach(version -> response.addSiblings(entry(key, version)));
        if (!all.versions().isEmpty()) {
          response.setEntry(response.getSiblings(0));
        }
        response.setContext(bytes(all.context().bytes()));
      }
      default -> throw unexpected(done.result());
    }
    freshness(done).ifPresent(response::setFreshness);
    return response.build();
  }

  static GetManyResponse getMany(List<ByteString> keys, Outcome.Done done) {
    GetManyResponse.Builder response = GetManyResponse.newBuilder();
    List<Result> results = ((Result.Many) done.result()).results();
    for (int i = 0; i < results.size(); i++) {
      if (results.get(i) instanceof Result.Found found) {
        response.addEntries(entry(keys.get(i), found));
      }
    }
    freshness(done).ifPresent(response::setFreshness);
    return response.build();
  }

  static ScanResponse scan(Outcome.Done done) {
    ScanResponse.Builder response = ScanResponse.newBuilder();
    Result.Page page = (Result.Page) done.result();
    long size = 0;
    for (Result.Entry each : page.entries()) {
      Entry entry = entry(bytes(each.key().bytes()), each.value(), each.revision(), each.ttl());
      size += size(entry);
      if (size > PAGE_BYTES && response.getEntriesCount() > 0) {
        break;
      }
      response.addEntries(entry);
    }
    freshness(done).ifPresent(response::setFreshness);
    return response
        .setMore(page.more() || response.getEntriesCount() < page.entries().size())
        .build();
  }

  public static Entry entry(ByteString key, Result.Found found) {
    return entry(key, found.value(), found.revision(), found.ttl());
  }

  private static Entry entry(
      ByteString key, Bytes value, Revision revision, Optional<Duration> ttl) {
    Entry.Builder entry =
        Entry.newBuilder().setKey(key).setValue(bytes(value)).setRevision(revision.index());
    ttl.map(ResultMessages::duration).ifPresent(entry::setTtl);
    return entry.build();
  }

  public static com.google.protobuf.Duration duration(Duration duration) {
    return com.google.protobuf.Duration.newBuilder()
        .setSeconds(duration.toSeconds())
        .setNanos(duration.toNanosPart())
        .build();
  }

  private static Optional<Freshness> freshness(Outcome.Done done) {
    return switch (done.assurance()) {
      case Assurance.Linearizable _ -> Optional.empty();
      case Assurance.Replicas(int asked, int all) ->
          Optional.of(Freshness.newBuilder().setReplicasAsked(asked).setReplicas(all).build());
      case Assurance.Stale stale when !stale.equals(Assurance.Stale.WITHOUT_LEADER) ->
          Optional.of(Freshness.newBuilder().setStaleness(duration(stale.staleness())).build());
      default -> Optional.of(Freshness.getDefaultInstance());
    };
  }

  static SetResponse set(Outcome.Done done) {
    Result.Written written = (Result.Written) done.result();
    return SetResponse.newBuilder()
        .setRevision(written.revision().index())
        .setCreated(written.created())
        .setAck(ack(done.assurance()))
        .build();
  }

  static DeleteResponse delete(Outcome.Done done) {
    Result.Deleted deleted = (Result.Deleted) done.result();
    return DeleteResponse.newBuilder()
        .setRevision(deleted.revision().index())
        .setExisted(deleted.existed())
        .setAck(ack(done.assurance()))
        .build();
  }

  static IncrementResponse increment(Outcome.Done done) {
    Result.Updated updated = (Result.Updated) done.result();
    return IncrementResponse.newBuilder()
        .setValue(Long.parseLong(updated.value().utf8()))
        .setRevision(updated.revision().index())
        .setAck(ack(done.assurance()))
        .build();
  }

  static BatchResponse batch(Outcome.Done done) {
    BatchResponse.Builder response = BatchResponse.newBuilder().setAck(ack(done.assurance()));
    for (Result result : ((Result.Many) done.result()).results()) {
      Outcome.Done one = new Outcome.Done(result, done.assurance());
      BatchResponse.Result.Builder each = BatchResponse.Result.newBuilder();
      response.addResults(
          switch (result) {
            case Result.Written _ -> each.setSet(set(one));
            case Result.Deleted _ -> each.setDelete(delete(one));
            case Result.Updated _ -> each.setIncrement(increment(one));
            default -> throw unexpected(result);
          });
    }
    return response.build();
  }

  static RunCommandResponse command(Outcome.Done done) {
    RunCommandResponse.Builder response =
        RunCommandResponse.newBuilder().setReply(reply(((Result.Replied) done.result()).value()));
    if (done.assurance() instanceof Assurance.Acknowledged
        || done.assurance() instanceof Assurance.Copies) {
      response.setAck(ack(done.assurance()));
    } else {
      freshness(done).ifPresent(response::setFreshness);
    }
    return response.build();
  }

  private static CommandReply reply(ReplyValue value) {
    CommandReply.Builder reply = CommandReply.newBuilder();
    return (switch (value) {
          case ReplyValue.Simple(String line) -> reply.setStatus(line);
          case ReplyValue.Int(long number) -> reply.setInteger(number);
          case ReplyValue.Real(Bytes text) -> reply.setReal(text.utf8());
          case ReplyValue.Bulk(Bytes bytes) -> reply.setValue(bytes(bytes));
          case ReplyValue.Failure(String line) -> reply.setError(line);
          case ReplyValue.Bool(boolean flag) -> reply.setInteger(flag ? 1 : 0);
          case ReplyValue.BigNumber(Bytes digits) -> reply.setValue(bytes(digits));
          case ReplyValue.Verbatim(_, Bytes text) -> reply.setValue(bytes(text));
          case ReplyValue.Null _, ReplyValue.Blocked _ -> reply;
          case ReplyValue.Aggregate all -> reply.setArray(array(all.elements()));
        })
        .build();
  }

  private static CommandReply.Array array(List<ReplyValue> items) {
    CommandReply.Array.Builder array = CommandReply.Array.newBuilder();
    for (int i = 0; i < items.size(); i++) {
      array.addItems(reply(items.get(i)));
    }
    return array.build();
  }

  private static Ack ack(Assurance assurance) {
    dev.memdi.api.Ack reached =
        assurance instanceof Assurance.Copies copies
            ? copies.reached()
            : ((Assurance.Acknowledged) assurance).reached();
    return switch (reached) {
      case LEADER -> Ack.ACK_LEADER;
      case QUORUM -> Ack.ACK_QUORUM;
      case DISK -> Ack.ACK_DISK;
      case ONE -> Ack.ACK_ONE;
      case ALL -> Ack.ACK_ALL;
    };
  }

  private static IllegalStateException unexpected(Result result) {
    return new IllegalStateException("unexpected result: " + result.getClass().getSimpleName());
  }
}
