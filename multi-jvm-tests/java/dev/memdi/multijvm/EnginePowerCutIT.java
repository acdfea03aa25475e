package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testing.TestProfile;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A keyspace changes from memory to RocksDB by a rolling restart. Then its leader is killed, and
 * all nodes lose power, so their file systems lose all unsynced data. Clients work throughout.
 */
@Tag("long")
@Tag("programs")
class EnginePowerCutIT {
  private static final int CRASHES_OF_ALL = TestProfile.size(1, 4);
  private static final LoopDisks DISKS = new LoopDisks();

  @RegisterExtension
  static final RealCluster CLUSTER = RealCluster.direct(2).outwaitingStalls().on(DISKS);

  @Test
  void acknowledgedWritesSurviveAChangeOfTheEngineAKillAndAPowerCut() throws Exception {
    List<Node> nodes = CLUSTER.nodes();
    List<String> members = CLUSTER.members(nodes.getFirst());
    ColdKeys cold = ColdKeys.write(nodes.getFirst(), "cold", 200);
    try (HttpClients clients = HttpClients.start(CLUSTER)) {
      for (Node node : nodes) {
        changeToRocksDb(clients, node);
      }
      assertThat(clients.troubles()).isEmpty();

      Node leader = CLUSTER.awaitLeader(0, nodes);
      clients.continueWithout(leader);
      RocksStores.awaitFlushes(clients, CLUSTER.without(leader), CLUSTER.shards());
      clients.continueWith(leader);

      for (int round = 0; round < CRASHES_OF_ALL; round++) {
        RocksStores.awaitFlushes(clients, nodes, CLUSTER.shards());
        if (round % 2 == 0) {
          DISKS.cutPower(nodes);
        } else {
          Node.killAtOnce(nodes);
        }
        Node.startAtOnce(nodes);
        CLUSTER.awaitWhole();
        clients.awaitProgress();
      }
      clients.judge();
    }
    cold.check(nodes.getFirst());
    for (Node node : nodes) {
      assertThat(cold.checkReplicaOf(node)).as("failed reads").isZero();
    }
    assertThat(CLUSTER.members(nodes.getFirst())).as("no replica was damaged").isEqualTo(members);
  }

  private static void changeToRocksDb(HttpClients clients, Node node) throws IOException {
    assertThat(RocksStores.tables(node)).isEmpty();
    node.terminate();
    clients.awaitProgress();
    node.set("memdi.keyspaces", RocksStores.KEYSPACES);
    node.set("memdi.raft.snapshot.log-entries", RocksStores.ENTRIES_PER_FLUSH);
    clients.startAgain(node);
    CLUSTER.awaitWhole();
    RocksStores.awaitFlushes(clients, List.of(node), CLUSTER.shards());
  }
}
