package dev.memdi.placement.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.api.Reach;
import dev.memdi.api.Sickness;
import dev.memdi.placement.core.PrimaryRecord.Reason;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Node c decides, and a is the primary. */
class PrimaryPlanTest {
  private static final NodeId A = new NodeId("a", 1);
  private static final NodeId B = new NodeId("b", 1);
  private static final NodeId C = new NodeId("c", 1);

  private final PrimaryPlan plan = new PrimaryPlan(C);
  private List<ClusterView.Node> nodes = List.of(node(A), node(B), node(C));
  private long now;

  PrimaryPlanTest() {
    plan.learn(new PrimaryRecord("a", true, Reason.FIRST, 1), now);
    sees(Reach.WHOLE);
    pass(PrimaryPlan.RETURN_MILLIS);
  }

  private static ClusterView.Node node(NodeId id) {
    return node(id, true, true, false);
  }

  private static ClusterView.Node node(NodeId id, boolean port, boolean data, boolean leaving) {
    Optional<String> resp = port ? Optional.of(id.name() + ":6379") : Optional.empty();
    return new ClusterView.Node(
        id,
        "",
        Optional.empty(),
        resp,
        true,
        leaving,
        Long.MAX_VALUE,
        leaving,
        8,
        data,
        Long.MAX_VALUE);
  }

  private void sees(Reach reach) {
    plan.viewChanged(new ClusterView(nodes, reach));
    plan.advanceTo(now);
  }

  private void sees(ClusterView.Node... others) {
    nodes = List.of(others);
    sees(Reach.WHOLE);
  }

  private static Reach silent(NodeId... nodes) {
    return new Reach(List.of(nodes), List.of());
  }

  private static Reach broken(NodeId one, NodeId other) {
    return new Reach(List.of(), List.of(Reach.BrokenLink.between(one, other)));
  }

  private void pass(long millis) {
    now += millis;
    plan.advanceTo(now);
  }

  /** Writes the next record, and returns its node and reason. */
  private String decides() {
    PrimaryRecord next = plan.next(true, plan.current().node());
    plan.learn(new PrimaryRecord(next.node(), next.gathers(), next.why(), next.age() + 1), now);
    plan.advanceTo(now);
    return next.node() + " " + next.why();
  }

  @Test
  void primaryStaysWhileOtherNodesFail() {
    sees(silent(B));
    assertThat(decides()).isEqualTo("a FIRST");
    sees(broken(B, C));
    pass(PrimaryPlan.RETURN_MILLIS);
    assertThat(decides()).isEqualTo("a FIRST");
    assertThat(plan.isSettled()).isTrue();
  }

  @Test
  void crashedPrimaryDoesNotTakeItsPlaceBack() {
    plan.crashed(A);
    assertThat(decides()).isEqualTo("b CRASH");
    pass(1);
    sees(node(new NodeId("a", 2)), node(B), node(C));
    assertThat(decides()).isEqualTo("b CRASH");
    assertThat(plan.handOver(true, "b", Optional.empty()).map(PrimaryRecord::node))
        .as("the node that has just returned comes last")
        .hasValue("c");
  }

  @Test
  void primaryThatStopsOrDrainsIsReplacedIfAnotherNodeCanTakeOver() {
    sees(node(A, true, true, true), node(B), node(C));
    assertThat(decides()).isEqualTo("b STOP");
    plan.drainingChanged(new TreeSet<>(List.of("b", "c")));
    assertThat(decides()).isEqualTo("b STOP");
    plan.drainingChanged(new TreeSet<>(List.of("b")));
    assertThat(decides()).isEqualTo("c DRAIN");
  }

  private void areSick(String... names) {
    Map<String, Sickness> sick = new TreeMap<>();
    List.of(names).forEach(name -> sick.put(name, Sickness.STARVED));
    plan.viewChanged(new ClusterView(nodes).withSick(sick));
    plan.advanceTo(now);
  }

  @Test
  void sickPrimaryIsReplacedOnlyByASoundNodeAndDoesNotReturn() {
    areSick("a", "b", "c");
    assertThat(decides()).isEqualTo("a FIRST");
    assertThat(plan.handOver(true, "a", Optional.empty())).isEmpty();

    areSick("a", "b");
    assertThat(decides()).isEqualTo("c SICK");
    assertThat(plan.handOver(true, "c", Optional.of("b"))).isEmpty();

    areSick();
    assertThat(decides()).isEqualTo("c SICK");
  }

  @Test
  void sickNodeSucceedsNoPrimaryWhileASoundOneCan() {
    areSick("b");
    assertThat(plan.handOver(true, "a", Optional.empty()).map(PrimaryRecord::node)).hasValue("c");
    plan.crashed(A);
    assertThat(decides()).isEqualTo("c CRASH");
  }

  @Test
  void endsOfABrokenLinkAreNotThePrimaryEvenOnRequest() {
    sees(broken(A, B));
    assertThat(decides()).isEqualTo("c LINK");
    assertThat(plan.handOver(true, "c", Optional.empty())).isEmpty();
  }

  @Test
  void primaryStaysWhileAReturningNodeReachesAnotherNodeFirst() {
    sees(silent(B));
    pass(60_000);
    sees(broken(A, B));
    assertThat(decides()).isEqualTo("a FIRST");
    assertThat(plan.avoided()).isEmpty();

    sees(Reach.WHOLE);
    assertThat(plan.isSettled()).isTrue();
  }

  @Test
  void linkToARestartedNodeReplacesThePrimaryOnlyIfItStaysBroken() {
    NodeId restarted = new NodeId("b", 2);
    sees(node(A), node(restarted), node(C));
    sees(broken(A, restarted));
    pass(PrimaryPlan.RETURN_MILLIS - 1);
    assertThat(decides()).isEqualTo("a FIRST");
    assertThat(plan.isSettled()).isFalse();

    pass(1);
    assertThat(plan.avoided()).containsExactly("a", "b");
    assertThat(decides()).isEqualTo("c LINK");
  }

  @Test
  void nodeThatHasJustStartedExcusesOnlyItsOwnLinks() {
    PrimaryPlan started = new PrimaryPlan(C);
    started.viewChanged(new ClusterView(nodes, broken(A, B)));
    started.advanceTo(now);
    assertThat(started.avoided()).containsExactly("a", "b");

    started.viewChanged(new ClusterView(nodes, broken(A, C)));
    assertThat(started.avoided()).isEmpty();
  }

  @Test
  void returningNodeExcusesOnlyItsOwnLinks() {
    sees(node(A), node(B), node(C), node(new NodeId("d", 1)));
    sees(broken(A, B));
    assertThat(decides()).isEqualTo("c LINK");
  }

  @Test
  void successorHasNoBrokenLinkEvenToAReturningNode() {
    NodeId added = new NodeId("d", 1);
    sees(node(A), node(B), node(C), node(added));
    sees(broken(B, added));
    plan.crashed(A);
    assertThat(decides()).isEqualTo("c CRASH");
  }

  @Test
  void secondSuspicionWithinAMinuteMustLastLonger() {
    sees(silent(A));
    assertThat(decides()).isEqualTo("b SILENCE");
    pass(PrimaryPlan.RECENT_MILLIS / 2);
    sees(silent(B));
    pass(PrimaryPlan.PATIENCE_MILLIS - 1);
    assertThat(decides()).isEqualTo("b SILENCE");
    assertThat(plan.isSettled()).isFalse();
    pass(1);
    assertThat(decides()).isEqualTo("c SILENCE");
  }

  @Test
  void nodeThatIsCutOffNeitherChoosesNorNamesItself() {
    sees(silent(A, B));
    pass(PrimaryPlan.ABANDONED_MILLIS);
    assertThat(decides()).isEqualTo("a FIRST");
    assertThat(plan.isAbandoned()).isFalse();
  }

  @Test
  void primaryIsAbandonedIfTheCatalogNamesNoSuccessor() {
    sees(silent(A));
    pass(PrimaryPlan.ABANDONED_MILLIS - 1);
    assertThat(plan.isAbandoned()).isFalse();
    pass(1);
    assertThat(plan.isAbandoned()).isTrue();
  }

  @Test
  void redisPortCountsBeforeDataButLeadersGatherOnlyWithData() {
    sees(node(A, false, true, false), node(B, true, false, false), node(C, false, true, false));
    assertThat(decides()).isEqualTo("b PORT");
    assertThat(plan.current().gathers()).isFalse();

    sees(node(A, true, false, false), node(C));
    assertThat(decides()).isEqualTo("c STOP");
    assertThat(plan.current().gathers()).isTrue();
  }

  @Test
  void olderRecordIsIgnored() {
    assertThat(plan.learn(new PrimaryRecord("b", true, Reason.CRASH, 1), now)).isFalse();
    assertThat(plan.current().node()).isEqualTo("a");
  }
}
