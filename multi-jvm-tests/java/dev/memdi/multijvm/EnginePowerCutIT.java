package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * All nodes with RocksDB lose power under load, and their file systems lose all unsynced data.
 *
 * <p>{@code -Dpowerloss.rounds=50} does it more often.
 */
@Tag("long")
class EnginePowerCutIT {
  private static final int ROUNDS = Integer.getInteger("powerloss.rounds", 2);
  private static final LoopDisks DISKS = new LoopDisks();

  @RegisterExtension
  static final RealCluster CLUSTER = RealCluster.direct(2).noticingSilence().on(DISKS).inRocksDb();

  @Test
  void acknowledgedWritesSurviveAPowerCutOfAllNodes() throws Exception {
    List<Node> nodes = CLUSTER.nodes();
    List<String> members = CLUSTER.members(nodes.getFirst());
    ColdKeys cold = ColdKeys.write(nodes.getFirst(), "cold", 200);
    try (HttpClients clients = HttpClients.start(CLUSTER)) {
      for (int round = 0; round < ROUNDS; round++) {
        RocksStores.awaitFlushes(clients, nodes, CLUSTER.shards());
        DISKS.cutPower(nodes);
        Node.startAtOnce(nodes);
        CLUSTER.awaitWhole();
        clients.awaitProgress();
      }
      clients.judge();
    }
    cold.check(nodes.getFirst());
    assertThat(CLUSTER.members(nodes.getFirst())).as("no replica was damaged").isEqualTo(members);
  }
}
