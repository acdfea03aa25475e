package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * The process test of every build: three nodes with disks are killed under load, and the history is
 * checked. It needs only a JDK. All other process tests are long.
 */
class SmokeIT {
  @RegisterExtension
  static final RealCluster CLUSTER = RealCluster.direct(2).noticingSilence().on(new PlainDisks());

  @Test
  void noAcknowledgedWriteIsLostWhenTheLeaderAFollowerAndAllNodesAreKilled() throws Exception {
    Node witness = CLUSTER.nodes().getFirst();
    List<String> members = CLUSTER.members(witness);
    try (HttpClients clients = HttpClients.start(CLUSTER)) {
      Node leader = CLUSTER.awaitLeader(0, CLUSTER.nodes());
      clients.goOnWithout(leader);
      clients.goOnWith(leader);
      assertThat(CLUSTER.members(leader)).as("after the leader's return").isEqualTo(members);

      // The follower returns with the others, which saves the start of a JVM.
      Node follower = CLUSTER.without(CLUSTER.awaitLeader(0, CLUSTER.nodes())).getFirst();
      clients.goOnWithout(follower);
      CLUSTER.killAndStart(CLUSTER.nodes());
      clients.awaitProgress();
      clients.judge();
    }
    assertThat(CLUSTER.members(witness)).as("after the return of all").isEqualTo(members);
  }
}
