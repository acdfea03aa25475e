package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.HashSlot;
import dev.memdi.api.Key;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.testing.Await;
import dev.memdi.testing.TestProfile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Three nodes store the union of large sorted sets, in one shard and over both. {@code
 * -Dmembers=5000000} chooses the size.
 */
@Tag("long")
class LongCommandIT {
  private static final int MEMBERS =
      Integer.getInteger("members", TestProfile.size(300_000, 1_000_000));
  private static final int SHARDS = 2;
  private static final int BUSY = 1;
  private static final String TAG = tagIn(BUSY);
  private static final String ALL = ":" + MEMBERS;

  @RegisterExtension
  static final RealCluster cluster =
      RealCluster.direct(SHARDS)
          .withJvmOptions("-Xmx" + (512 + MEMBERS / 1400) + "m", "-XX:-UseSerialGC", "-XX:+UseG1GC")
          .with("memdi.cluster.rebalance-after", "1h")
          .with("memdi-dispatcher.threads", 1) // so a long command on it would stop all shards
          .with("memdi.requests.timeout", "60s")
          .with("memdi.raft.suspect-after.min", System.getProperty("suspect.min", "8s"))
          .with("memdi.raft.suspect-after.max", System.getProperty("suspect.max", "9s"))
          .preparing(Node::serveResp);

  private static String tagIn(int shard) {
    return IntStream.iterate(0, n -> n + 1)
        .mapToObj(n -> "{" + n + "}")
        .filter(tag -> HashSlot.shardOf(HashSlot.of(Key.utf8(tag)), SHARDS) == shard)
        .findFirst()
        .orElseThrow();
  }

  /** Starts the killed node again, when it has no data to copy. */
  @AfterEach
  void empty() throws IOException {
    Node alive = cluster.nodes().stream().filter(Node::isAlive).findFirst().orElseThrow();
    assertThat(call(alive, "FLUSHALL")).isEqualTo("+OK");
    Node.startAtOnce(cluster.nodes().stream().filter(Node::isStopped).toList());
  }

  @Test
  void unionBlocksOnlyItsShardAndSurvivesItsLeaderAsAWhole() throws Exception {
    fill();
    Node leader = cluster.awaitLeader(BUSY, cluster.nodes());
    Node asked = cluster.without(leader).getFirst();
    long terms = terms();

    CompletableFuture<String> first = union(asked, "first");
    AtomicInteger served = new AtomicInteger();
    duringLongCommand(
        first,
        leader,
        () -> {
          assertThat(call(asked, "INCR", tagIn(1 - BUSY)))
              .isEqualTo(":" + served.incrementAndGet());
          assertThat(Await.success("an answer", leader::isReady)).isTrue();
        });
    assertThat(status(leader, "")).as("a read that waits for the union").isEqualTo(404);
    assertThat(first.get()).isEqualTo(ALL);
    assertThat(terms()).as("the sum of all terms").isEqualTo(terms);

    assertThat(call(asked, "DEL", TAG + "first")).isEqualTo(":1");
    CompletableFuture<String> second = union(asked, "second");
    duringLongCommand(second, leader, () -> {});
    leader.kill();

    assertThat(second.get()).isEqualTo(ALL); // it was committed, since the leader had begun it
    for (Node node : cluster.without(leader)) {
      assertThat(call(node, "ZCARD", TAG + "second")).isEqualTo(ALL);
      assertThat(call(node, "ZSCORE", TAG + "second", "m7")).isEqualTo("7");
    }
  }

  @Test
  void unionAndRenameOverShardsBlockOnlyTheirKeysAndSurviveTheirCoordinator() throws Exception {
    fill();
    String far = tagIn(1 - BUSY) + "far";
    Node coordinator = cluster.awaitLeader(0, cluster.nodes());
    Node asked = cluster.without(coordinator).getFirst();
    long terms = terms();

    long before = settledIndex(asked);
    CompletableFuture<String> union = later(asked, "ZUNIONSTORE", far, "2", TAG + 0, TAG + 1);
    Await.that("the lock on the sources", () -> replica(asked, BUSY, "commitIndex") > before);
    for (int served = 1; served <= 3; served++) {
      assertThat(call(asked, "INCR", TAG + "counter")).isEqualTo(":" + served);
    }
    assertThat(replica(coordinator, 1 - BUSY, "keys")).as("the union still runs").isZero();
    assertThat(union.get()).isEqualTo(ALL);
    assertThat(terms()).as("the sum of all terms").isEqualTo(terms);

    assertThat(call(asked, "DEL", TAG + 0, TAG + 1)).isEqualTo(":2");
    CompletableFuture<String> rename = later(asked, "RENAME", far, TAG + "near");
    duringLongCommand(rename, asked, () -> {});
    coordinator.kill();

    assertThat(rename.get()).isEqualTo("+OK");
    for (Node node : cluster.without(coordinator)) {
      assertThat(call(node, "ZCARD", TAG + "near")).isEqualTo(ALL);
      assertThat(call(node, "ZSCORE", TAG + "near", "m7")).isEqualTo("7");
      assertThat(call(node, "EXISTS", far)).isEqualTo(":0");
    }
  }

  private static void fill() {
    try (RawRespClient client = new RawRespClient(cluster.nodes().getFirst().respPort())) {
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

  private static long replica(Node node, int shard, String field) {
    return Await.success("a status", node::status)
        .path("shards")
        .path(shard)
        .required(field)
        .asLong();
  }

  /** Returns the last index of the busy shard, as soon as this node has applied it. */
  private static long settledIndex(Node node) {
    assertThat(status(node, "")).isEqualTo(404);
    return Await.value(
        "the shard to be idle",
        () -> replica(node, BUSY, "appliedIndex"),
        applied ->
            cluster.nodes().stream().allMatch(it -> replica(it, BUSY, "lastIndex") == applied));
  }

  /**
   * Returns when {@code step} has begun and ended while the node applied one entry of the busy
   * shard, and a read has timed out behind that entry. A command can have several, and some are
   * short.
   */
  private static void duringLongCommand(Future<String> command, Node node, Runnable step) {
    Await.that(
        "a long command",
        () -> {
          assertThat(command).as("the long command").isNotDone();
          long committed = replica(node, BUSY, "commitIndex");
          if (replica(node, BUSY, "appliedIndex") >= committed
              || status(node, "?timeout=100ms") != 503) {
            return false;
          }
          step.run();
          return replica(node, BUSY, "appliedIndex") < committed;
        });
  }

  private static long terms() throws Exception {
    long sum = 0;
    for (Node node : cluster.nodes()) {
      sum += node.metric("memdi_raft_term");
    }
    return sum;
  }
}
