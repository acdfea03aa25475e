package dev.memdi.admin;

import static dev.memdi.admin.Reports.follower;
import static dev.memdi.admin.Reports.id;
import static dev.memdi.admin.Reports.leader;
import static dev.memdi.admin.Reports.node;
import static dev.memdi.admin.Reports.unborn;
import static dev.memdi.admin.Reports.view;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Keyspace;
import dev.memdi.api.NodeId;
import dev.memdi.api.Status;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ClusterReportTest {
  /** Of shard 0 alone. */
  private static ClusterReport clusterReport(Status.Node... nodes) {
    TreeMap<NodeId, Status.Node> reports = new TreeMap<>();
    for (Status.Node node : nodes) {
      reports.put(node.id(), node);
    }
    return new ClusterReport(1, view("a", "b", "c"), reports);
  }

  @Test
  void leaderWithTheHighestTermWins() {
    Status.Shard shard =
        clusterReport(node("a", leader(0, 3, "a", "b", "c")), node("b", leader(0, 4, "b", "c")))
            .shard(0);

    assertThat(shard.leader()).contains(id("b"));
    assertThat(shard.term()).isEqualTo(4);
    assertThat(shard.commitIndex()).isEqualTo(40);
    assertThat(shard.replicas()).hasSize(2);
  }

  @Test
  void withoutALeaderTheHighestTermTells() {
    Status.Shard shard =
        clusterReport(node("a", follower(0, 3, "c", "a", "b", "c")), node("b", unborn(0))).shard(0);

    assertThat(shard.leader()).isEmpty();
    assertThat(shard.term()).isEqualTo(3);
    assertThat(shard.replicas()).hasSize(3);
  }

  @Test
  void aShardHasANodeUntilAMajorityOfItsVotersKnowsOtherwise() {
    Status.Node leads = node("a", leader(0, 3, "a", "b"));
    Status.Node lags = node("b", follower(0, 3, "a", "a", "b", "c"));
    Status.Node knows = node("b", follower(0, 3, "a", "a", "b"));
    Status.Node out = node("c", follower(0, 3, "a", "a", "b", "c")); // it need not know

    assertThat(clusterReport(node("a", leader(0, 3, "a", "b", "c"))).shardsWith(id("c")))
        .containsExactly(0);
    assertThat(clusterReport(leads, lags, out).shardsWith(id("c"))).containsExactly(0);
    assertThat(clusterReport(leads, knows, out).shardsWith(id("c"))).isEmpty();
  }

  @Test
  void aShardWithoutALeaderMayHaveAnyoneUnlessItIsUninitialised() {
    Status.Node blank = node("a", unborn(0));

    assertThat(clusterReport(blank, node("b", unborn(0))).shardsWith(id("c"))).containsExactly(0);
    assertThat(clusterReport(blank, node("b", unborn(0)), node("c", unborn(0))).shardsWith(id("c")))
        .isEmpty();
  }

  @Test
  void aKeyspaceServesWhenItIsLedAndAllNodesKnowIt() {
    Keyspace cache = Reports.TWO_KEYSPACES.keyspaces().of(2).orElseThrow();
    Status.Node leads = node("a", leader(0, 3, "a", "b"), leader(2, 1, "a", "b"));
    Status.Node follows = node("b", follower(0, 3, "a", "a", "b"), follower(2, 1, "a", "a", "b"));
    Status.Node late = node("c", unborn(0));
    Status.Node spare = node("c", unborn(0), unborn(2));

    assertThat(clusterReport(leads, follows, late).isServing(cache)).isFalse();
    assertThat(clusterReport(leads, follows, spare).isServing(cache)).isTrue();
    assertThat(clusterReport(node("a", unborn(0), unborn(2)), spare).isServing(cache)).isFalse();
  }
}
