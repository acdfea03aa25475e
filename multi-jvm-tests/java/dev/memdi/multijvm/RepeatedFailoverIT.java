package dev.memdi.multijvm;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Kills one leader after the other, in a cluster whose nodes have restarted one by one, all at
 * once, and one of them late.
 */
@Tag("long")
class RepeatedFailoverIT {
  private static final int FAILOVERS = 10;

  @RegisterExtension static final RealCluster CLUSTER = RealCluster.direct(8).on(new PlainDisks());

  @Test
  void everyDeadLeaderIsReplacedHoweverTheNodesWereStarted() throws Exception {
    List<Node> nodes = CLUSTER.nodes();
    for (Node node : nodes) {
      restart(node);
    }
    Node.killAtOnce(nodes);
    Node late = nodes.getLast();
    for (Node node : CLUSTER.without(late)) {
      node.start();
    }
    awaitLeaders(CLUSTER.without(late));
    late.start();
    CLUSTER.awaitWhole();

    for (int failover = 0; failover < FAILOVERS; failover++) {
      Node leader = CLUSTER.awaitLeader(failover % CLUSTER.shards(), nodes);
      leader.kill();
      awaitLeaders(CLUSTER.without(leader));
      leader.start();
      CLUSTER.awaitWhole();
    }
  }

  private static void restart(Node node) throws IOException {
    node.kill();
    node.start();
    CLUSTER.awaitWhole();
  }

  private static void awaitLeaders(List<Node> among) {
    for (int shard = 0; shard < CLUSTER.shards(); shard++) {
      CLUSTER.awaitLeader(shard, among);
    }
  }
}
