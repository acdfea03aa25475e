package dev.memdi.admin;

import static dev.memdi.admin.Reports.id;
import static dev.memdi.admin.Reports.view;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.api.Sickness;
import dev.memdi.api.Status;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RemovalPlanTest {
  private final RemovalPlan plan = new RemovalPlan();

  /** A replica's identity is not that of its node's process if it outlived an earlier one. */
  private static NodeId replicaOn(String name) {
    return new NodeId(name, 1L << 40);
  }

  private static Status.Replica leader(int shard) {
    List<Status.Peer> voters =
        Stream.of("a", "b", "c")
            .map(name -> new Status.Peer(replicaOn(name), true, Optional.empty()))
            .toList();
    return new Status.Replica(
        shard,
        Status.Role.LEADER,
        Status.Recall.COMPLETE,
        1,
        Optional.empty(),
        Optional.of(replicaOn("a")),
        1,
        1,
        1,
        0,
        voters);
  }

  private Optional<String> objection(ClusterView view) {
    Status.Node node = Reports.node("a", leader(0), leader(1));
    return plan.objection(id("c"), view, new ClusterReport(2, view, Map.of(node.id(), node)));
  }

  @Test
  void votersAnswerIfTheirNodesAreReachable() {
    assertThat(objection(view("a", "b", "c"))).isEmpty();
    assertThat(objection(view("a", "c")))
        .contains("shard 0 needs c: too few of its other voters answer");
  }

  @Test
  void sickVoterCountsOnlyIfTheRemovedNodeIsDown() {
    Map<String, Sickness> sick = Map.of("b", Sickness.SLOW_DISK);

    assertThat(objection(view("a", "b", "c").withSick(sick)))
        .contains("shard 0 needs c: too few of its other voters answer and are not sick");
    assertThat(objection(view("a", "b").withSick(sick))).isEmpty();
    assertThat(objection(view("a", "b", "c").withSick(Map.of("c", Sickness.HUNG_DISK)))).isEmpty();
  }

  @Test
  void shardKeepsAVoterThatNobodyWantsOut() {
    plan.begin(id("a"));
    plan.begin(id("b"));

    assertThat(objection(view("a", "b", "c", "d")))
        .contains("shard 0 would have no voter left without c");
  }
}
