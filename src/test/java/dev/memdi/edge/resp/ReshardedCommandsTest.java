package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.admin.ClusterAdministration;
import dev.memdi.api.Keyspace;
import dev.memdi.api.admin.AdminCommand;
import dev.memdi.routing.Administration;
import dev.memdi.routing.Router;
import dev.memdi.testing.Await;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.ObjLongConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Redis connections that stay open while their keyspace is split and merged. */
@Tag("cluster")
@Tag("long")
class ReshardedCommandsTest {
  @AutoClose
  private final RespNode nodes =
      RespNode.start(3, "memdi.cluster { shards = 1 }\nmemdi.resharding.drop-after = 1s");

  private volatile boolean stopped;

  @Test
  void pipelinesKeepTheirOrderAndRunOnce() throws Exception {
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      List<Future<?>> clients =
          List.of(
              threads.submit(() -> repeat(0, (client, n) -> setInOrder(client, "a", "b", n))),
              threads.submit(() -> repeat(0, (client, n) -> setInOrder(client, "c", "d", n))),
              threads.submit(() -> repeat(1, (client, _) -> readInReverse(client))),
              threads.submit(() -> repeat(2, ReshardedCommandsTest::count)),
              threads.submit(() -> repeat(2, (client, _) -> draw(client))),
              threads.submit(() -> repeat(1, ReshardedCommandsTest::transfer)));
      try {
        IntStream.of(4, 3, 1).forEach(this::reshard);
      } finally {
        stopped = true;
      }
      for (Future<?> client : clients) {
        client.get();
      }
    }
  }

  private void repeat(int node, ObjLongConsumer<RawRespClient> round) {
    try (RawRespClient client = nodes.raw(node)) {
      long n = 0;
      while (!stopped) {
        round.accept(client, ++n);
      }
      round.accept(client, n + 1);
    }
  }

  private static void draw(RawRespClient client) {
    assertThat(run(client, "SELECT 1", "SET only 1", "RANDOMKEY")).endsWith("only");
  }

  private static void setInOrder(RawRespClient client, String first, String second, long n) {
    assertThat(run(client, "SET " + first + " " + n, "SET " + second + " " + n))
        .containsOnly("+OK");
    assertThat(numbers(run(client, "GET " + first, "GET " + second))).containsOnly(n);
  }

  private static void readInReverse(RawRespClient client) {
    assertThat(numbers(run(client, "GET b", "GET a"))).isSorted();
  }

  private static void count(RawRespClient client, long n) {
    assertThat(numbers(run(client, "INCR {a}n", "RPUSH {b}n x", "GET {a}n", "HINCRBY {c}n f 1")))
        .containsOnly(n);
  }

  private static void transfer(RawRespClient client, long n) {
    assertThat(run(client, "MULTI", "DECR {a}sum", "INCR {b}sum", "EXEC"))
        .endsWith("[:%d, :%d]".formatted(-n, n));
  }

  @Test
  void blockedCallsWatchesScriptsAndCursorsSurvive() {
    try (RawRespClient client = nodes.raw(0);
        RawRespClient popper = nodes.raw(1);
        RawRespClient reader = nodes.raw(1);
        RawRespClient ofAbsent = nodes.raw(2)) {
      assertThat(client.call("MSET", "a", "1", "b", "1", "c", "1")).isEqualTo("+OK");
      String script = "return redis.sha1hex(ARGV[1])";
      String sha = client.call("EVAL", script, "1", "a", script).replaceAll("\\W", "");
      String cursor = client.call("SCAN", "0", "COUNT", "1").replaceAll("\\D", "");
      popper.send("BLPOP", "{a}jobs", "{b}jobs", "0");
      reader.send("XREAD", "BLOCK", "0", "STREAMS", "events", "$");
      awaitBlocked(2);
      assertThat(client.call("WATCH", "a", "b")).isEqualTo("+OK");
      assertThat(ofAbsent.call("WATCH", "brief")).isEqualTo("+OK");
      assertThat(run(client, "SET brief 1", "DEL brief")).endsWith(":1");

      IntStream.of(4, 1, 3).forEach(this::reshard);

      awaitBlocked(2);
      assertThat(run(client, "MULTI", "INCR a", "EXEC")).endsWith("[:2]");
      assertThat(run(ofAbsent, "MULTI", "INCR a", "EXEC", "INCR a")).endsWith(":3");
      assertThat(client.call("EVALSHA", sha, "1", "a", script)).contains(sha);
      assertThat(client.call("SCAN", cursor)).contains("b", "c").doesNotContain("a");
      assertThat(client.call("DBSIZE")).isEqualTo(":3");
      assertThat(client.call("INFO", "keyspace")).contains("db0:keys=3,");
      assertThat(client.call("CLUSTER", "COUNTKEYSINSLOT", "15495")).isEqualTo(":1");
      assertThat(run(client, "RPUSH {a}jobs first", "XADD events 7-7 f v", "WAIT 2 0"))
          .endsWith(":2");
      assertThat(popper.read()).contains("first");
      assertThat(reader.read()).contains("7-7");
      assertThat(run(client, "FLUSHALL", "DBSIZE")).containsExactly("+OK", ":0");
    }
  }

  private void awaitBlocked(int clients) {
    try (RawRespClient client = nodes.raw(1)) {
      Await.that(
          "blocked clients",
          () -> client.call("INFO", "clients").contains("blocked_clients:" + clients));
    }
  }

  private void reshard(int shards) {
    var command = new AdminCommand.ReshardKeyspace(Keyspace.DEFAULT, shards);
    ClusterAdministration administration = nodes.cluster().node(0).clusterAdministration();
    assertThat(administration.execute(command).toCompletableFuture().join())
        .isInstanceOf(Administration.Verdict.Accepted.class);
    for (int i = 0; i < 3; i++) {
      Router router = nodes.cluster().node(i).routers().byDefault();
      Await.that("the new shards", () -> router.shards() == shards);
    }
    Await.that(
        "the drop of the old shards",
        () ->
            administration.reshardings().toCompletableFuture().join().stream()
                .allMatch(it -> it.shards() == shards && it.retiredShards() == 0));
  }

  private static List<String> run(RawRespClient client, String... commands) {
    StringBuilder all = new StringBuilder();
    for (String command : commands) {
      List<String> words = List.of(command.split(" "));
      all.append('*').append(words.size()).append("\r\n");
      words.forEach(
          word -> all.append('$').append(word.length()).append("\r\n").append(word).append("\r\n"));
    }
    client.write(all.toString());
    return IntStream.range(0, commands.length).mapToObj(_ -> client.read()).toList();
  }

  /** An absent key counts as 0. */
  private static List<Long> numbers(List<String> replies) {
    assertThat(replies).noneMatch(reply -> reply.startsWith("-"));
    return replies.stream()
        .map(reply -> Long.parseLong("0" + reply.replaceAll("\\D", "")))
        .toList();
  }
}
