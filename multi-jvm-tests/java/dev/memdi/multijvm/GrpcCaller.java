package dev.memdi.multijvm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.memdi.api.Ack;
import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.Condition;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.clients.NpmPrograms;
import dev.memdi.grpc.v1.DeleteRequest;
import dev.memdi.grpc.v1.GetRequest;
import dev.memdi.grpc.v1.IncrementRequest;
import dev.memdi.grpc.v1.KeyValueGrpc;
import dev.memdi.grpc.v1.SetRequest;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * A generated gRPC client that makes one call at a time. Both languages report a result as the same
 * line of words, so one table turns results into outcomes. Keys and values have no spaces.
 */
sealed interface GrpcCaller extends AutoCloseable {
  /** Makes the call, and returns the result as {@code src/test/node/grpc.mjs} prints it. */
  String call(int port, Operation operation) throws IOException;

  @Override
  void close();

  default Outcome ask(int port, Operation operation) throws IOException {
    String[] words = call(port, operation).split(" ", -1);
    return switch (words[0]) {
      case "missing" -> read(new Result.Missing());
      case "found" ->
          read(new Result.Found(Bytes.utf8(words[2]), revision(words[1]), Optional.empty()));
      case "written" ->
          write(new Result.Written(revision(words[1]), Boolean.parseBoolean(words[2])), words[3]);
      case "deleted" ->
          write(new Result.Deleted(revision(words[1]), Boolean.parseBoolean(words[2])), words[3]);
      case "updated" ->
          write(new Result.Updated(Bytes.utf8(words[2]), revision(words[1])), words[3]);
      case "failed" -> failure(operation, words[1], words[2], words[3]);
      default -> throw new IOException("not a result: " + String.join(" ", words));
    };
  }

  private static Outcome read(Result result) {
    return new Outcome.Done(result, new Assurance.Linearizable());
  }

  private static Outcome write(Result result, String ack) {
    return new Outcome.Done(
        result, new Assurance.Acknowledged(Ack.valueOf(ack.substring("ACK_".length()))));
  }

  /** Only the trailer proves that a call was not done: gRPC makes up statuses of its own. */
  private static Outcome failure(
      Operation operation, String code, String outcome, String revision) {
    if (!outcome.equals("refused")) {
      if (outcome.equals("unknown") && operation instanceof Operation.Change) {
        assertThat(code).as("a write that may have been done").isNotEqualTo("UNAVAILABLE");
      }
      return new Outcome.Unknown(code);
    }
    if (code.equals("FAILED_PRECONDITION") && operation instanceof Operation.Change change) {
      return new Outcome.Refused(new Refusal.ConditionFailed(change.key(), revision(revision)));
    }
    assertThat(code)
        .as("the refusal of %s", operation)
        .isIn("UNAVAILABLE", "RESOURCE_EXHAUSTED", "DEADLINE_EXCEEDED");
    return new Outcome.Refused(new Refusal.Unavailable(code));
  }

  private static Revision revision(String number) {
    return new Revision(Long.parseLong(number));
  }

  /** The stubs that protoc generates for grpc-java. */
  final class InJava implements GrpcCaller {
    private static final int TIMEOUT_SECONDS = 10;

    private final Map<Integer, ManagedChannel> channels = new HashMap<>();

    KeyValueGrpc.KeyValueBlockingStub stub(int port) {
      return KeyValueGrpc.newBlockingStub(
          channels.computeIfAbsent(
              port,
              _ ->
                  Grpc.newChannelBuilderForAddress(
                          "127.0.0.1", port, InsecureChannelCredentials.create())
                      .build()));
    }

    @Override
    public String call(int port, Operation operation) {
      try {
        return call(stub(port).withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS), operation);
      } catch (StatusRuntimeException e) {
        return "failed %s %s %s"
            .formatted(
                e.getStatus().getCode(), trailer(e, "memdi-outcome"), trailer(e, "memdi-revision"));
      }
    }

    private static String trailer(StatusRuntimeException failure, String name) {
      return Optional.ofNullable(failure.getTrailers())
          .map(all -> all.get(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER)))
          .orElse("none");
    }

    private static String call(KeyValueGrpc.KeyValueBlockingStub stub, Operation operation) {
      switch (operation) {
        case Operation.Get get -> {
          var read = stub.get(GetRequest.newBuilder().setKey(bytes(get.key())).build());
          var entry = read.getEntry();
          return read.hasEntry()
              ? "found %s %s".formatted(entry.getRevision(), entry.getValue().toStringUtf8())
              : "missing";
        }
        case Operation.Set set -> {
          var done = stub.set(request(set));
          return "written %s %s %s".formatted(done.getRevision(), done.getCreated(), done.getAck());
        }
        case Operation.Delete delete -> {
          var done = stub.delete(DeleteRequest.newBuilder().setKey(bytes(delete.key())).build());
          return "deleted %s %s %s".formatted(done.getRevision(), done.getExisted(), done.getAck());
        }
        case Operation.Increment add -> {
          var request = IncrementRequest.newBuilder().setKey(bytes(add.key()));
          var done = stub.increment(request.setDelta(add.delta()).build());
          return "updated %s %s %s".formatted(done.getRevision(), done.getValue(), done.getAck());
        }
        default -> throw new IllegalArgumentException("no call for " + operation);
      }
    }

    private static SetRequest request(Operation.Set set) {
      var request = SetRequest.newBuilder().setKey(bytes(set.key())).setValue(bytes(set.value()));
      switch (set.condition()) {
        case Condition.Always _ -> {}
        case Condition.Absent _ -> request.getConditionBuilder().setExists(false);
        case Condition.AtRevision(Revision at) ->
            request.getConditionBuilder().setRevision(at.index());
        case Condition.Holds(Bytes value) -> request.getConditionBuilder().setValue(bytes(value));
        default -> throw new IllegalArgumentException("no call for " + set);
      }
      return request.build();
    }

    private static ByteString bytes(Key key) {
      return bytes(key.bytes());
    }

    private static ByteString bytes(Bytes bytes) {
      return ByteString.copyFrom(bytes.array());
    }

    @Override
    public void close() {
      channels.values().forEach(ManagedChannel::shutdownNow);
    }
  }

  /** A process of Node.js with {@code @grpc/grpc-js}. */
  final class InJavaScript implements GrpcCaller {
    private final Process process;

    InJavaScript() throws IOException {
      process = NpmPrograms.grpcClient().redirectError(ProcessBuilder.Redirect.INHERIT).start();
    }

    @Override
    public String call(int port, Operation operation) throws IOException {
      process.outputWriter(UTF_8).append(port + " " + words(operation) + "\n").flush();
      return Optional.ofNullable(process.inputReader(UTF_8).readLine())
          .orElseThrow(() -> new IOException("grpc.mjs has ended"));
    }

    private static String words(Operation operation) {
      return switch (operation) {
        case Operation.Get get -> "get " + get.key().bytes().utf8();
        case Operation.Delete delete -> "delete " + delete.key().bytes().utf8();
        case Operation.Increment add -> "increment " + add.key().bytes().utf8() + " " + add.delta();
        case Operation.Set set ->
            "set %s %s %s"
                .formatted(set.key().bytes().utf8(), set.value().utf8(), words(set.condition()));
        default -> throw new IllegalArgumentException("no call for " + operation);
      };
    }

    private static String words(Condition condition) {
      return switch (condition) {
        case Condition.Always _ -> "always";
        case Condition.Absent _ -> "absent";
        case Condition.AtRevision(Revision at) -> "revision " + at.index();
        case Condition.Holds(Bytes value) -> "value " + value.utf8();
        default -> throw new IllegalArgumentException("no call for " + condition);
      };
    }

    @Override
    public void close() {
      process.destroyForcibly();
    }
  }
}
