package dev.memdi.multijvm;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Kills one leader after the other, in a cluster whose nodes have restarted one by one, all at
 * once, and one of them late.
 *
 * <p>{@code -Dfailovers=50} kills more leaders.
 */
@Tag("long")
class RepeatedFailoverIT {
  private static final int FAILOVERS = Integer.getInteger("failovers", 10);

  @RegisterExtension
  static final RealCluster CLUSTER = RealCluster.direct(8).noticingSilence().on(new PlainDisks());

  @Test
  void everyDeadLeaderIsReplacedHoweverTheNodesWereStarted() throws Exception {
    List<Node> nodes = CLUSTER.nodes();
    for (Node node : nodes) {
      CLUSTER.killAndStart(List.of(node));
    }
    Node.killAtOnce(nodes);
    Node late = nodes.getLast();
    Node.startAtOnce(CLUSTER.without(late));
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

  private static void awaitLeaders(List<Node> among) {
    for (int shard = 0; shard < CLUSTER.shards(); shard++) {
      CLUSTER.awaitLeader(shard, among);
    }
  }
}
