package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testing.Await;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;

/** Nodes restart with logs that are long enough to be replayed in the background. */
@Isolated("replaying keeps both cores busy")
@Tag("long")
class LongLogIT {
  private static final int KEYS = 200;
  private static final int VALUE_BYTES = 40_000; // 4 MB in the log of each shard

  @RegisterExtension
  static final RealCluster CLUSTER =
      RealCluster.direct(2)
          .on(new PlainDisks())
          .with("memdi-journal.segment-bytes", "8MiB")
          .with("memdi.raft.snapshot.log-bytes", "64MiB")
          .with("memdi.raft.snapshot.log-entries", 200_000);

  @Test
  void everyReplicaHasAllValuesAfterAKillOfAllNodes() throws Exception {
    fill("all");
    CLUSTER.killAndStart(CLUSTER.nodes());
    for (Node node : CLUSTER.nodes()) {
      awaitValuesAt(node, "all");
    }
  }

  @Test
  void clientsContinueWhileALeaderStopsAndReplays() throws Exception {
    fill("one");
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
    awaitValuesAt(leader, "one");
  }

  private static String value(int key) {
    return "%08d".formatted(key).repeat(VALUE_BYTES / 8);
  }

  private static void fill(String prefix) {
    Node node = CLUSTER.nodes().getFirst();
    for (int key = 0; key < KEYS; key++) {
      String path = "/kv/" + prefix + key;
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
  private static void awaitValuesAt(Node node, String prefix) {
    for (int key = 0; key < KEYS; key++) {
      String path = "/kv/" + prefix + key + "?read=local";
      String value = value(key);
      Await.until(
          path + " at " + node,
          () -> {
            HttpResponse<String> answer = node.send("GET", path);
            return Await.unless(answer.body().equals(value), answer + " with another value");
          });
    }
  }
}
