package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.Ports;
import dev.memdi.api.HashSlot;
import dev.memdi.api.Key;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.testing.Await;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Three nodes store the union of large sorted sets, in one shard and over both. {@code
 * -Dmembers=5000000} chooses the size.
 */
@Tag("long")
@Isolated // it demands that no election happens
class LongCommandIT {
  private static final int MEMBERS = Integer.getInteger("members", 1_000_000);
  private static final int SHARDS = 2;
  private static final int BUSY = 1;
  private static final String TAG = tagIn(BUSY);
  private static final String ALL = ":" + MEMBERS;

  private final List<Node> nodes = new ArrayList<>();

  private static String tagIn(int shard) {
    return IntStream.iterate(0, n -> n + 1)
        .mapToObj(n -> "{" + n + "}")
        .filter(tag -> HashSlot.shardOf(HashSlot.of(Key.utf8(tag)), SHARDS) == shard)
        .findFirst()
        .orElseThrow();
  }

  @BeforeEach
  void start(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path logs) throws Exception {
    List<String> seeds = IntStream.range(0, 3).mapToObj(_ -> "127.0.0.1:" + Ports.free()).toList();
    Map<String, String> settings =
        Map.of(
            "memdi.cluster.expect",
            "3",
            "memdi.cluster.shards",
            "" + SHARDS,
            "memdi.cluster.rebalance-after",
            "1h",
            "memdi-dispatcher.threads",
            "1", // so a long command on it would stop all shards
            "memdi.raft.suspect-after.min",
            System.getProperty("suspect.min", "1500ms"),
            "memdi.raft.suspect-after.max",
            System.getProperty("suspect.max", "2s"));
    List<String> jvm =
        List.of("-Xmx" + (512 + MEMBERS / 1400) + "m", "-XX:-UseSerialGC", "-XX:+UseG1GC");
    for (int i = 0; i < 3; i++) {
      nodes.add(new Node("n" + i, seeds.get(i), seeds, settings, "dev.memdi.Main", jvm, logs));
      nodes.getLast().serveResp();
    }
    Node.startAtOnce(nodes);
    for (Node node : nodes) {
      Await.until(node + " to be ready", () -> Await.unless(node.isReady(), "it is not"));
    }
  }

  @AfterEach
  void stop() {
    Node.killAtOnce(nodes);
  }

  @Test
  void unionBlocksOnlyItsShardAndSurvivesItsLeaderAsAWhole() throws Exception {
    fill();
    Node leader = leader(BUSY);
    Node asked = nodes.stream().filter(node -> !node.equals(leader)).findFirst().orElseThrow();
    long terms = terms();

    long begun = System.nanoTime();
    CompletableFuture<String> union = union(asked, "first");
    CompletableFuture<Integer> overHttp = null;
    int served = 0;
    long slowest = 0;
    try (RawRespClient other = new RawRespClient(asked.respPort())) {
      for (; !union.isDone(); served++) {
        long sent = System.nanoTime();
        assertThat(other.call("INCR", tagIn(1 - BUSY))).isEqualTo(":" + (served + 1));
        slowest = Math.max(slowest, System.nanoTime() - sent);
        if (served == 10) {
          overHttp =
              CompletableFuture.supplyAsync(() -> status(leader, ""), Thread::startVirtualThread);
          assertThat(leader.isReady()).isTrue();
        }
      }
    }
    long took = System.nanoTime() - begun;
    System.out.printf(
        "%d members took %d ms; another shard did %d writes, the slowest in %d ms%n",
        MEMBERS, took / 1_000_000, served, slowest / 1_000_000);
    assertThat(union.get()).isEqualTo(ALL);
    assertThat(slowest).isLessThan(took / 2);
    assertThat(overHttp).isNotNull();
    assertThat(overHttp.get()).isEqualTo(404);
    assertThat(terms()).as("the sum of all terms").isEqualTo(terms);

    assertThat(call(asked, "DEL", TAG + "first")).isEqualTo(":1");
    union = union(asked, "second");
    Await.that("the shard to be busy", () -> status(leader, "?timeout=300ms") == 503);
    assertThat(union).isNotDone();
    leader.kill();

    assertThat(union.get()).isEqualTo(ALL); // it was committed, since the leader had begun it
    for (Node node : nodes.stream().filter(Node::isAlive).toList()) {
      assertThat(call(node, "ZCARD", TAG + "second")).isEqualTo(ALL);
      assertThat(call(node, "ZSCORE", TAG + "second", "m7")).isEqualTo("7");
    }
  }

  @Test
  void unionAndRenameOverShardsBlockOnlyTheirKeysAndSurviveTheirCoordinator() throws Exception {
    fill();
    String far = tagIn(1 - BUSY) + "far";
    Node coordinator = leader(0);
    Node asked = nodes.stream().filter(node -> !node.equals(coordinator)).findFirst().orElseThrow();
    long terms = terms();

    long begun = System.nanoTime();
    CompletableFuture<String> union = later(asked, "ZUNIONSTORE", far, "2", TAG + 0, TAG + 1);
    long slowest = 0;
    try (RawRespClient other = new RawRespClient(asked.respPort())) {
      for (int served = 1; !union.isDone(); served++) {
        long sent = System.nanoTime();
        assertThat(other.call("INCR", TAG + "counter")).isEqualTo(":" + served);
        slowest = Math.max(slowest, System.nanoTime() - sent);
      }
    }
    assertThat(union.get()).isEqualTo(ALL);
    assertThat(slowest).isLessThan((System.nanoTime() - begun) / 2);
    assertThat(terms()).as("the sum of all terms").isEqualTo(terms);

    assertThat(call(asked, "DEL", TAG + 0, TAG + 1)).isEqualTo(":2");
    CompletableFuture<String> rename = later(asked, "RENAME", far, TAG + "near");
    Await.that("the shard to apply it", () -> status(asked, "?timeout=300ms") == 503);
    coordinator.kill();

    assertThat(rename.get()).isEqualTo("+OK");
    for (Node node : nodes.stream().filter(Node::isAlive).toList()) {
      assertThat(call(node, "ZCARD", TAG + "near")).isEqualTo(ALL);
      assertThat(call(node, "ZSCORE", TAG + "near", "m7")).isEqualTo("7");
      assertThat(call(node, "EXISTS", far)).isEqualTo(":0");
    }
  }

  private void fill() {
    try (RawRespClient client = new RawRespClient(nodes.getFirst().respPort())) {
      for (int first = 0; first < MEMBERS; first += 5000) {
        List<String> arguments =
            new ArrayList<>(List.of("ZADD", TAG + (first < MEMBERS / 2 ? 0 : 1)));
        for (int i = first; i < Math.min(first + 5000, MEMBERS); i++) {
          arguments.addAll(List.of("" + i, "m" + i));
        }
        assertThat(client.call(arguments.toArray(String[]::new))).startsWith(":");
      }
    }
  }

  private static CompletableFuture<String> union(Node node, String target) {
    return later(node, "ZUNIONSTORE", TAG + target, "2", TAG + 0, TAG + 1);
  }

  private static CompletableFuture<String> later(Node node, String... arguments) {
    return CompletableFuture.supplyAsync(
        () -> {
          try (RawRespClient client = new RawRespClient(node.respPort()).withoutTimeout()) {
            return client.call(arguments);
          }
        },
        Thread::startVirtualThread);
  }

  private static String call(Node node, String... arguments) {
    try (RawRespClient client = new RawRespClient(node.respPort())) {
      return client.call(arguments);
    }
  }

  /** The status of a read of an absent key in the busy shard. */
  private static int status(Node node, String query) {
    String key = TAG.replace("{", "%7B").replace("}", "%7D") + "absent";
    return Await.success("an answer", () -> node.send("GET", "/kv/" + key + query).statusCode());
  }

  private Node leader(int shard) throws Exception {
    for (Node node : nodes) {
      if (node.status().path("shards").path(shard).path("role").asText().equals("leader")) {
        return node;
      }
    }
    throw new AssertionError("the shard has no leader");
  }

  private long terms() throws Exception {
    long sum = 0;
    for (Node node : nodes) {
      sum += node.metric("memdi_raft_term");
    }
    return sum;
  }
}
