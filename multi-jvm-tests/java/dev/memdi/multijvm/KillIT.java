package dev.memdi.multijvm;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Nodes without disks are killed, and return without data. {@link SmokeIT} has disks. */
@Tag("long")
class KillIT {
  @RegisterExtension static final RealCluster CLUSTER = RealCluster.direct(2);

  @Test
  void aKilledLeaderIsReplacedAndTakenInAgain() throws Exception {
    Node leader = CLUSTER.awaitLeader(0, CLUSTER.nodes());
    killUnderLoad(leader);
  }

  @Test
  void aKilledFollowerIsNotMissedAndTakenInAgain() throws Exception {
    Node leader = CLUSTER.awaitLeader(0, CLUSTER.nodes());
    killUnderLoad(CLUSTER.without(leader).getFirst());
  }

  private static void killUnderLoad(Node node) throws Exception {
    try (HttpClients clients = HttpClients.start(CLUSTER)) {
      clients.goOnWithout(node);
      clients.goOnWith(node);
      clients.judge();
    }
  }
}
