package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.Memdi;
import dev.memdi.access.FixedAccess;
import dev.memdi.api.Key;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.routing.ForwardingRouter;
import dev.memdi.routing.Router;
import dev.memdi.routing.Routers;
import dev.memdi.testing.SharedClusters;
import dev.memdi.testing.SharesClusters;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Pipelines with commands that run in their shard. */
@Tag("cluster")
@SharesClusters
class PipelineOrderTest {
  private final Memdi node = SharedClusters.oneNode().node(0);
  private final Router router = node.routers().byDefault();
  private final BlockingQueue<Runnable> held = new LinkedBlockingQueue<>();
  private final String job = "order:job";
  private final String queue =
      IntStream.range(0, 100)
          .mapToObj(number -> "order:queue" + number)
          .filter(key -> router.shardOf(Key.utf8(key)) != router.shardOf(Key.utf8(job)))
          .findFirst()
          .orElseThrow();

  @BeforeEach
  void removeKeys() {
    try (RawRespClient client = RespNode.sharedOne().raw(0)) {
      assertThat(client.call("DEL", job, queue, "{order}a", "{order}b")).startsWith(":");
    }
  }

  @Test
  void pushWaitsForTheHashInAnotherShard() throws Exception {
    assertThat(sentTogether("", "HSET " + job + " f v", "LPUSH " + queue + " job")).isFalse();
  }

  @Test
  void otherWritesTravelTogether() throws Exception {
    assertThat(sentTogether("", "LPUSH " + queue + " job", "HSET " + job + " f v")).isTrue();
  }

  @Test
  void pushesTravelTogether() throws Exception {
    assertThat(sentTogether("", "LPUSH " + job + " a", "LPUSH " + queue + " b")).isTrue();
  }

  @Test
  void settingOrdersAllWrites() throws Exception {
    String setting = "memdi.node.resp.ordered-writes = on";
    assertThat(sentTogether(setting, "INCR " + job, "INCR " + queue)).isFalse();
  }

  /** The answer to PING is flushed after its batch was submitted. */
  private boolean sentTogether(String settings, String first, String second) throws Exception {
    Router holding =
        new ForwardingRouter() {
          @Override
          protected Router delegate() {
            return router;
          }

          @Override
          public void submit(int shard, Request request, Consumer<Outcome> whenDone) {
            held.add(() -> router.submit(shard, request, whenDone));
          }
        };
    int port = RespNode.serve(node, settings, new Routers(List.of(holding)), FixedAccess.OPEN);
    try (RawRespClient client = new RawRespClient(port)) {
      client.write("PING\r\n" + first + "\r\n" + second + "\r\n");
      assertThat(client.read()).isEqualTo("+PONG");
      boolean together = held.size() == 2;
      held.take().run();
      held.take().run();
      assertThat(List.of(client.read(), client.read())).containsOnly(":1");
      return together;
    }
  }

  @Test
  void readingCommandsSeeTheWritesBeforeThem() {
    try (RawRespClient client = RespNode.sharedOne().raw(0)) {
      assertThat(client.call("RPUSH", "{order}b", "x")).isEqualTo(":1");
      List<String> pipeline =
          List.of(
              "RPUSH {order}a 1 2",
              "LLEN {order}b",
              "GET {order}b",
              "LRANGE {order}b 0 -1",
              "LRANGE {order}a 0 -1",
              "MULTI",
              "LMOVE {order}a {order}b LEFT LEFT",
              "LINDEX {order}a x",
              "LRANGE {order}b 0 -1",
              "EXEC",
              "LMOVE " + job + " " + queue + " LEFT UP");
      client.write(String.join("\r\n", pipeline) + "\r\n");
      assertThat(pipeline.stream().map(_ -> client.read().replaceAll("(-[A-Z]+) [^,]*", "$1")))
          .containsExactly(
              ":2",
              ":1",
              "-WRONGTYPE",
              "[x]",
              "[1, 2]",
              "+OK",
              "+QUEUED",
              "+QUEUED",
              "+QUEUED",
              "[1, -ERR, [1, x]]",
              "-ERR");
    }
  }

  @Test
  void watchSeesChangesOfAListButNoReads() {
    try (RawRespClient client = RespNode.sharedOne().raw(0)) {
      assertThat(client.call("RPUSH", queue, "a")).isEqualTo(":1");
      assertThat(execAfter(client, "LPOP", queue, "0")).isEqualTo("[:1]");
      assertThat(execAfter(client, "LSET", queue, "0", "b")).doesNotStartWith("[");
    }
  }

  private String execAfter(RawRespClient client, String... between) {
    assertThat(client.call("WATCH", queue)).isEqualTo("+OK");
    assertThat(client.call(between)).doesNotStartWith("-");
    assertThat(client.call("MULTI")).isEqualTo("+OK");
    assertThat(client.call("LLEN", queue)).isEqualTo("+QUEUED");
    return client.call("EXEC");
  }
}
