package dev.memdi.edge.grpc.data;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.memdi.config.LiveSettings;
import dev.memdi.edge.grpc.GrpcEdgeFixture;
import dev.memdi.edge.http.ObservedWaits;
import dev.memdi.grpc.v1.Ack;
import dev.memdi.grpc.v1.CommandReply;
import dev.memdi.grpc.v1.KeyValueGrpc;
import dev.memdi.grpc.v1.Read;
import dev.memdi.grpc.v1.RunCommandRequest;
import dev.memdi.grpc.v1.RunCommandResponse;
import dev.memdi.routing.BlockingCall;
import dev.memdi.routing.Routers;
import dev.memdi.testing.Await;
import dev.memdi.testing.SharesClusters;
import io.grpc.Status.Code;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The call for commands, in front of a real node. */
@Tag("cluster")
@SharesClusters
class CommandRpcTest extends GrpcEdgeFixture {
  private ObservedWaits waits;

  @Override
  public Routers routers() {
    if (waits == null) {
      waits = new ObservedWaits(); // the shared node does not run yet when this class is created
    }
    return new Routers(List.of(waits));
  }

  private static RunCommandRequest.Builder words(String line) {
    return RunCommandRequest.newBuilder()
        .addAllWords(Stream.of(line.split(" ", -1)).map(ByteString::copyFromUtf8).toList());
  }

  private RunCommandResponse run(String line) {
    return KeyValueGrpc.newBlockingStub(channel()).runCommand(words(line).build());
  }

  @Test
  void scriptRepliesOrFails() {
    assertThat(run("EVAL return(redis.call('incr',KEYS[1])) 1 n").getReply().getInteger()).isOne();
    assertThat(run("EVAL error('own') 0").getReply().getError()).contains("own");
    assertThat(failure(() -> run("EVALSHA 1 0")).getStatus().getDescription()).contains("NOSCRIPT");
  }

  @Test
  void repliesKeepTheirTypes() {
    RunCommandResponse added = run("ZADD scores inf a");
    assertThat(added.getReply().getInteger()).isEqualTo(1);
    assertThat(added.getAck()).isEqualTo(Ack.ACK_QUORUM);
    RunCommandResponse read =
        KeyValueGrpc.newBlockingStub(channel())
            .runCommand(words("ZRANGE scores 0 -1 WITHSCORES").setRead(Read.READ_LOCAL).build());
    assertThat(read.hasFreshness()).isTrue();
    assertThat(read.getReply().getArray().getItems(0).getArray().getItemsList())
        .containsExactly(
            CommandReply.newBuilder().setValue(ByteString.copyFromUtf8("a")).build(),
            CommandReply.newBuilder().setReal("inf").build());
    assertThat(run("TYPE scores").getReply().getStatus()).isEqualTo("zset");
    assertThat(run("GET none").getReply().getKindCase())
        .isEqualTo(CommandReply.KindCase.KIND_NOT_SET);
    assertThat(failure(() -> run("LPOP scores")).getStatus().getCode())
        .isEqualTo(Code.FAILED_PRECONDITION);
    assertThat(failure(() -> run("ZADD scores x a")).getStatus().getDescription())
        .contains("not a valid float");
  }

  @Test
  void blockingCommandEndsWithItsCall() throws InterruptedException {
    var stub = KeyValueGrpc.newFutureStub(channel()).withDeadlineAfter(1, TimeUnit.MINUTES);
    var answer = stub.runCommand(words("BLPOP cancelled 0").build());
    BlockingCall call = waits.nextWaiting();
    assertThat(answer.cancel(true)).isTrue();
    Await.that("the wait has ended", () -> !call.isWaiting());
    assertThat(run("RPUSH cancelled a").getReply().getInteger()).isEqualTo(1);
    assertThat(run("BLPOP cancelled 0").getReply().getArray().getItemsCount()).isEqualTo(2);
  }

  @Test
  @Tag("long")
  void blockingCommandRepliesAtTheTimeoutOfTheNode() {
    RunCommandResponse response = run("BLPOP never 0");
    waits.calls.clear();
    assertThat(response.getReply().getKindCase()).isEqualTo(CommandReply.KindCase.KIND_NOT_SET);
  }

  @Override
  public LiveSettings settings() {
    return settingsWith("memdi.requests.timeout = 2s");
  }
}
