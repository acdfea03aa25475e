package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.ReplyValue;
import dev.memdi.edge.resp.client.Client;
import dev.memdi.edge.resp.dispatch.BatchRecord;
import dev.memdi.edge.resp.dispatch.RespBackend;
import dev.memdi.edge.resp.protocol.Reply;
import dev.memdi.edge.resp.protocol.WireRequest;
import dev.memdi.testing.Await;
import dev.memdi.testing.SharesClusters;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The bounds that only several megabytes reach. */
@Tag("cluster")
@SharesClusters
class RequestBoundsTest {
  private static final String LARGE = "x".repeat(1_000_000);

  private final RespNode node = RespNode.sharedOne().server("memdi.limits.message = 8MiB");

  @AutoClose private final RawRespClient client = node.raw(0);

  @Test
  void administrativeRequestIsBounded() {
    assertThat(client.call("ACL", "DELUSER", LARGE, LARGE, LARGE, LARGE, LARGE))
        .endsWith("for 'acl|deluser': send less at once");
  }

  @Test
  void blockingCommandMayFillMostOfARequestWithItsKeys() {
    String keys = (" {bounds}" + "k".repeat(1000)).repeat(3800);

    assertThat(client.call(("BLPOP" + keys + " 0.001").split(" "))).isEqualTo("nil");
  }

  @Test
  void leaderlessWriteMustFitIntoTheQueueOfAPartition() {
    client.call("CLIENT", "KEYSPACE", "carts");

    assertThat(client.call(("MSET" + (" k " + LARGE).repeat(5)).split(" ")))
        .contains("over the limit of " + (4 << 20));
  }

  /** 40 MB exceed the limit and the socket's buffers, but not the memory for all clients. */
  @Test
  void subscriberThatReadsNothingIsDisconnected() {
    try (RawRespClient subscriber = node.raw(0)) {
      String id = subscriber.call("CLIENT", "ID").substring(1);
      subscriber.call("SUBSCRIBE", "news");
      for (int i = 0; i < 40; i++) {
        client.call("PUBLISH", "news", LARGE);
      }

      Await.that("the disconnect", () -> client.call("CLIENT", "LIST", "ID", id).isEmpty());
    }
  }

  @Test
  void monitorIsDisconnectedWhenItsThreadFallsBehind() {
    var server = new InspectedServer("memdi.limits.session-pending-bytes = 4MiB");
    RespBackend backend = server.backend();
    WireRequest echo = new WireRequest(List.of(Bytes.utf8("ECHO"), Bytes.utf8(LARGE)));
    try (RawRespClient monitor = server.connect()) {
      Client state = server.stateOf(monitor);
      monitor.call("MONITOR");
      Supplier<Long> show =
          () -> {
            BatchRecord batch = new BatchRecord(backend, state, 1);
            batch.add(backend.commands().named("echo").orElseThrow(), echo);
            batch.monitor(_ -> 0);
            return backend.clients().cutOff();
          };

      assertThat(inOneTask(channelOf(state), () -> Stream.generate(show).limit(6).toList()))
          .as("disconnected clients")
          .containsExactly(0L, 0L, 0L, 0L, 0L, 1L);
      assertThat(monitor.read()).isEqualTo("closed");
    }
  }

  @Test
  void tooManyMessagesDoNotWaitForTheReplyOfAScript() {
    var server = new InspectedServer("");
    Reply message = Reply.of(ReplyValue.bulk(Bytes.utf8(LARGE)));
    try (RawRespClient subscriber = server.connect()) {
      Channel channel = channelOf(server.stateOf(subscriber));
      Connection connection = channel.pipeline().get(Connection.class);
      var commands = (CommandPipeline) RetainedHeap.field(connection, "pipeline");
      subscriber.call("HELLO", "3");
      subscriber.call("SUBSCRIBE", "own");
      Supplier<List<Boolean>> deferDuringScript =
          () -> {
            connection.channelRead(
                channel.pipeline().context(connection),
                Unpooled.copiedBuffer("EVAL 'return 7' 0\r\n", StandardCharsets.UTF_8));
            commands.startBatch();
            return Stream.generate(() -> commands.replies().defer(message)).limit(6).toList();
          };

      assertThat(inOneTask(channel, deferDuringScript))
          .containsExactly(true, true, true, true, true, false);
      assertThat(Stream.generate(subscriber::read).limit(5).filter(LARGE::equals).count())
          .isEqualTo(5);
      assertThat(subscriber.read()).isEqualTo(":7");
    }
  }

  private static Channel channelOf(Client state) {
    return state.stats().connection().channel();
  }

  /** Meanwhile, the connection's thread handles no message, no reply and no timer. */
  private static <T> T inOneTask(Channel channel, Supplier<T> work) {
    return CompletableFuture.supplyAsync(work, channel.eventLoop()).join();
  }
}
