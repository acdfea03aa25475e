package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testing.Await;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The disks of nodes with RocksDB fill up under load, and get free space again. */
@Tag("long")
class EngineFullDiskIT {
  private static final int DISK_MEBIBYTES = 128;
  private static final SmallDisks DISKS = new SmallDisks(DISK_MEBIBYTES);

  @RegisterExtension static final RealCluster CLUSTER = RealCluster.direct(2).on(DISKS).inRocksDb();

  @Test
  void nearlyFullDisksRefuseNewDataAndContinueWithReadsAndDeletes() throws Exception {
    Node first = CLUSTER.nodes().getFirst();
    ColdKeys kept = ColdKeys.write(first, "kept", 100);
    ColdKeys deleted = ColdKeys.write(first, "deleted", 50);
    try (HttpClients clients = HttpClients.start(CLUSTER)) {
      RocksStores.awaitFlushes(clients, CLUSTER.nodes(), CLUSTER.shards());
      for (Node node : CLUSTER.nodes()) {
        DISKS.fillUpTo(node, (DISK_MEBIBYTES << 20) / 20);
      }
      awaitStatusOfNewKey(first, 507);

      kept.check(first);
      for (int i = 0; i < deleted.count(); i++) {
        String key = "/kv/" + deleted.key(i);
        assertThat(first.send("DELETE", key).statusCode()).isBetween(200, 204);
        assertThat(first.send("GET", key).statusCode()).isEqualTo(404);
      }
      RocksStores.awaitFlushes(clients, CLUSTER.nodes(), CLUSTER.shards());

      for (Node node : CLUSTER.nodes()) {
        DISKS.makeSpace(node);
      }
      awaitStatusOfNewKey(first, 201);
      clients.awaitProgress();
      clients.judge();
    }
  }

  private static void awaitStatusOfNewKey(Node node, int status) {
    Await.until(
        "status " + status + " for a new key",
        () -> {
          HttpResponse<String> answer =
              node.send("PUT", "/kv/new-" + System.nanoTime(), BodyPublishers.ofString("value"));
          return Await.unless(answer.statusCode() == status, answer + answer.body());
        });
  }

  @Test
  void leaderWithoutOneFreeByteLosesNothingAndRecovers() throws Exception {
    Node node = CLUSTER.awaitLeader(0, CLUSTER.nodes());
    List<Node> others = CLUSTER.without(node);
    List<String> members = CLUSTER.members(node);
    ColdKeys cold = ColdKeys.write(node, "cold", 100);
    try (HttpClients clients = HttpClients.start(CLUSTER)) {
      RocksStores.awaitFlushes(clients, List.of(node), CLUSTER.shards());
      DISKS.fill(node);
      Await.until(
          "the end of the room of " + node,
          () -> {
            clients.hurry();
            return Await.unless(node.said().contains("No space left on device"), "it writes");
          });
      RocksStores.awaitFlushes(clients, others, CLUSTER.shards());
      cold.check(others.getFirst());

      DISKS.makeSpace(node);
      CLUSTER.awaitWhole();
      RocksStores.awaitFlushes(clients, List.of(node), CLUSTER.shards());
      clients.judge();
    }
    assertThat(cold.checkReplicaOf(node)).as("failed reads").isZero();
    assertThat(CLUSTER.members(node)).as("no replica was damaged").isEqualTo(members);
  }
}
