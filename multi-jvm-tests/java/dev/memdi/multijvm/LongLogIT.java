package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.memdi.testing.Await;
import java.io.IOException;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Nodes restart with logs that are long enough to be replayed in the background, and with flipped
 * bits in an old segment. Snapshots are off, so the whole log is needed.
 */
@Tag("long")
class LongLogIT {
  private static final int KEYS = 200;
  private static final int VALUE_BYTES = 40_000; // 4 MB in the log of each shard

  @RegisterExtension
  static final RealCluster CLUSTER =
      RealCluster.direct(2)
          .outwaitingStalls()
          .on(new PlainDisks())
          .with("memdi-journal.segment-bytes", "1MiB")
          .with("memdi.raft.snapshot.log-bytes", "64MiB")
          .with("memdi.raft.snapshot.log-entries", 200_000);

  @Test
  void everyReplicaHasAllValuesAfterAStopAKillOfAllNodesAndDamage() throws Exception {
    fill();
    stopLeaderUnderLoad();

    CLUSTER.killAndStart(CLUSTER.nodes());
    CLUSTER.nodes().forEach(LongLogIT::awaitValuesAt);

    damageFollowerUnderLoad();
  }

  private static void stopLeaderUnderLoad() throws Exception {
    Node leader = CLUSTER.awaitLeader(0, CLUSTER.nodes());
    try (HttpClients clients = HttpClients.start(CLUSTER)) {
      leader.terminate();
      clients.awaitProgress();

      clients.startAgain(leader);
      CLUSTER.awaitWhole();
      clients.awaitProgress();
      clients.judge();
      assertThat(clients.troubles()).isEmpty();
    }
    awaitValuesAt(leader);
  }

  /** The node reports the damage, and recovers from the other nodes. */
  private static void damageFollowerUnderLoad() throws Exception {
    Node leader = CLUSTER.awaitLeader(0, CLUSTER.nodes());
    Node node = CLUSTER.without(leader).getFirst();
    Node other = CLUSTER.without(leader).getLast();
    try (HttpClients clients = HttpClients.start(CLUSTER)) {
      assertThat(segments(node)).hasSizeGreaterThan(3);
      node.kill();
      Path damaged = segments(node).get(1);
      turnBits(damaged);
      clients.awaitProgressAt(CLUSTER.without(node));

      node.start();
      CLUSTER.awaitWhole();
      assertThat(node.said())
          .contains("damaged")
          .contains(damaged.getFileName().toString())
          .contains("the other replicas bring it up to date")
          .contains("is quarantined in " + node.data().toAbsolutePath());
      clients.stop();
      Await.until(
          "all keys",
          () -> {
            Map<Integer, Long> expected = keys(leader);
            return Await.unless(keys(node).equals(expected), keys(node) + " are not " + expected);
          });

      Await.until(
          "what was set aside is deleted, now that the node is healed",
          () -> Await.unless(setAside(node).isEmpty(), setAside(node).toString()));

      clients.judge();
    }
    awaitValuesAt(node);

    // its vote counts, and what it acknowledges is there
    other.kill();
    CLUSTER.forget(other);
    try (HttpClients clients = HttpClients.start(CLUSTER)) {
      clients.awaitProgressAt(List.of(node));
      clients.judge();
    }
  }

  private static String value(int key) {
    return "%08d".formatted(key).repeat(VALUE_BYTES / 8);
  }

  private static void fill() {
    Node node = CLUSTER.nodes().getFirst();
    for (int key = 0; key < KEYS; key++) {
      String path = "/kv/large" + key;
      String value = value(key);
      Await.until(
          "a write of " + path,
          () -> {
            HttpResponse<String> answer = node.send("PUT", path, BodyPublishers.ofString(value));
            return Await.unless(answer.statusCode() / 100 == 2, answer.toString());
          });
    }
  }

  /** Reads the node's own replicas, which may lag for a moment. */
  private static void awaitValuesAt(Node node) {
    for (int key = 0; key < KEYS; key++) {
      String path = "/kv/large" + key + "?read=local";
      String value = value(key);
      Await.until(
          path + " at " + node,
          () -> {
            HttpResponse<String> answer = node.send("GET", path);
            return Await.unless(answer.body().equals(value), answer + " with another value");
          });
    }
  }

  /** Oldest first. */
  private static List<Path> segments(Node node) throws IOException {
    try (Stream<Path> all = Files.list(node.data())) {
      return all.filter(path -> path.getFileName().toString().matches("journal-.*\\.seg(\\.zst)?"))
          .sorted()
          .toList();
    }
  }

  private static List<Path> setAside(Node node) throws IOException {
    try (Stream<Path> all = Files.list(node.data())) {
      return all.filter(path -> path.getFileName().toString().startsWith("damaged-")).toList();
    }
  }

  private static void turnBits(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    for (int at = bytes.length / 2; at < bytes.length / 2 + 16; at++) {
      bytes[at] ^= 0x55;
    }
    Files.write(file, bytes);
  }

  /** How many keys it holds of each shard. */
  private static Map<Integer, Long> keys(Node node) throws Exception {
    Map<Integer, Long> keys = new TreeMap<>();
    for (JsonNode shard : node.status().path("shards")) {
      keys.put(shard.path("shard").asInt(), shard.path("keys").asLong());
    }
    return keys;
  }
}
