package dev.memdi.leaderless.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.ClusterView;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.api.NodeId;
import dev.memdi.api.Siblings;
import dev.memdi.api.ViewNodes;
import dev.memdi.leaderless.core.LeaderlessRules;
import dev.memdi.leaderless.core.PartitionPlan;
import dev.memdi.leaderless.message.UnansweredWrites;
import java.util.List;
import org.junit.jupiter.api.Test;

class PartitionNodesTest {
  private static ClusterView view(boolean reachesSecond) {
    return new ClusterView(List.of(node("n1", true), node("n2", reachesSecond), node("n3", true)));
  }

  private static ClusterView.Node node(String name, boolean reachable) {
    return ViewNodes.of(new NodeId(name, 1), name, reachable, false);
  }

  @Test
  void nodeThatHasJustDiedIsAskedLast() {
    PartitionPlan plan =
        new PartitionPlan("carts", 0, 1, 3, LeaderlessKeyspace.EVERYWHERE, Siblings.HIDDEN, false);
    PartitionNodes nodes =
        new PartitionNodes(
            new NodeId("n1", 0),
            plan,
            (address, message) -> {},
            new UnansweredWrites(plan.partitions(), Long.MAX_VALUE),
            LeaderlessRules.SOUND,
            1 << 20,
            false);
    nodes.changed(view(true));
    nodes.onMessageFrom("n2", 0);
    assertThat(nodes.best(List.of("n2", "n3"))).contains("n2");
    assertThat(nodes.areAtRest()).isTrue();
    nodes.changed(view(false));
    nodes.review(1);
    assertThat(nodes.reachable()).as("it has answered a moment ago").contains("n2");
    assertThat(nodes.best(List.of("n2", "n3"))).contains("n3");
    assertThat(nodes.best(List.of("n2"))).contains("n2");
    assertThat(nodes.areAtRest()).as("this node finds out more").isFalse();
  }
}
