package dev.memdi.placement.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.placement.core.CatalogNode.State;
import dev.memdi.placement.core.Decision.Cause;
import dev.memdi.placement.core.Decision.Reassign;
import dev.memdi.placement.core.ShardAssignment.Reason;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which node gets the replica of one that is dead or leaving. */
class ReplacementsTest extends PlannedCluster {
  @Test
  void deadNodeIsReplacedAfterHalfAMinuteWhereDataAreInMemory() {
    nodes("a", "b", "c", "d");
    shard(0, true, "a", "b", "c");
    shard(1, false, "a", "b", "c");

    silence("c", 29);
    assertHolds(next(), Cause.BALANCED);

    silence("c", 30);
    assertMove(next(), 1, Reason.COPIES, "a", "b", "d");
  }

  @Test
  void deadNodeIsReplacedAfterTenMinutesWhereDataAreOnDisk() {
    nodes("a", "b", "c", "d");
    shard(0, true, "a", "b", "c");

    silence("c", 599);
    assertHolds(next(), Cause.BALANCED);

    silence("c", 600);
    assertMove(next(), 0, Reason.COPIES, "a", "b", "d");
  }

  @Test
  void sickNodeGetsNoReplica() {
    nodes("a", "b", "c", "d", "e");
    shard(0, true, "a", "b", "c");
    silence("c", 600);

    sick.add("d");
    assertMove(next(), 0, Reason.COPIES, "a", "b", "e");
    sick.add("e");
    assertHolds(next(), Cause.BLOCKED);
    assertThat(obstacles()).containsExactly(new Obstacle(0, "c", Obstacle.Cause.SICK));
  }

  @Test
  void sickNodeRelievesNoOther() {
    nodes("a", "b", "c", "d");
    for (int i = 0; i < 3; i++) {
      shard(i, true, "a", "b", "c");
    }
    assertThat(next()).isInstanceOf(Decision.Reassign.class);

    sick.add("d");
    assertHolds(next(), Cause.BALANCED);
  }

  @Test
  void nodeThatTheShardsLeaderHearsIsNotReplaced() {
    nodes("a", "b", "c", "d");
    shard(0, false, "a", "b", "c");
    silent.put("c", 3_600L);

    assertHolds(next(), Cause.BALANCED);
  }

  @Test
  void restartingNodeStaysAssignedForTwoMinutesInMemory() {
    nodes("a", "b", "d");
    node("c", "", State.RESTARTING, NOW - 119_000);
    shard(0, false, "a", "b", "c");
    silence("c", 119);
    assertHolds(next(), Cause.BALANCED);

    node("c", "", State.RESTARTING, NOW - 120_000);
    assertMove(next(), 0, Reason.COPIES, "a", "b", "d");
  }

  /** Which happens when another node joins or leaves. */
  @Test
  void deadNodeIsReplacedInTimeAlthoughItHasBeenMarkedAsDown() {
    nodes("a", "b", "d");
    shard(0, true, "a", "b", "c");
    markedAsDown("c", 599);
    assertHolds(next(), Cause.BALANCED);

    markedAsDown("c", 600);
    assertMove(next(), 0, Reason.COPIES, "a", "b", "d");
  }

  /** No balancer has noted that it was silent. */
  @Test
  void deadNodeThatWasMarkedAsDownAtOnceIsNotTakenForOneThatRestarts() {
    nodes("a", "b", "d");
    node("c", "", State.DOWN, NOW - 40_000);
    shard(0, false, "a", "b", "c");
    silence("c", 45);

    assertMove(next(), 0, Reason.COPIES, "a", "b", "d");
  }

  @Test
  void nextBalancerCountsTheSilenceThatTheCatalogKnows() {
    nodes("a", "b", "d");
    shard(0, true, "a", "b", "c");
    markedAsDown("c", 600);
    PlacementReports earlier = reports();
    PlacementReports reports = PlacementReports.startingAt(NOW - 40_000);
    for (String node : List.of("a", "b", "d")) {
      List<PlacementReport> last = List.of(earlier.nodes().get(node).last());
      reports = reports.with(last, NOW - 10_000).with(last, NOW);
    }

    assertMove(PlacementPlan.next(catalog(), reports, NOW), 0, Reason.COPIES, "a", "b", "d");
  }

  private void markedAsDown(String node, long silentSeconds) {
    long silentSince = NOW - 1_000 * silentSeconds;
    Space capacity = new Space(10 * SIZE, 0);
    nodes.put(node, new CatalogNode(node, "", capacity, State.DOWN, NOW - 1_000, silentSince));
    silence(node, silentSeconds);
  }

  @Test
  void replacedNodeIsUnassignedAtOnce() {
    nodes("a", "b", "d");
    node("c", "", State.REPLACED, NOW);
    shard(0, true, "a", "b", "c");
    silence("c", 40);

    assertMove(next(), 0, Reason.COPIES, "a", "b", "d");
  }

  @Test
  void deadReceiverIsFollowedByTheNodeThatStillHasTheReplica() {
    nodes("a", "b", "c", "d", "e");
    shard(0, false, "a", "b", "d");
    tell(0, List.of("a", "b", "c"), 60);
    silent.put("d", 60L);

    assertMove(next(), 0, Reason.COPIES, "a", "b", "c");
  }

  @Test
  void moveThatGetsNoFurtherIsCancelledAndNotTriedAgain() {
    nodes("a", "b", "c", "d");
    shard(0, true, "a", "b", "d");
    tell(0, List.of("a", "b", "c"), 599);
    assertHolds(next(), Cause.MOVING);

    tell(0, List.of("a", "b", "c"), 600);
    Decision back = next();
    assertMove(back, 0, Reason.STALLED, "a", "b", "c");

    ShardAssignment after = ((Reassign) back).after();
    ShardAssignment longAgo =
        new ShardAssignment(after.nodes(), after.lead(), after.was(), after.why(), NOW - 3_599_000);
    shards.put(0, new CatalogShard(0, 3, true, longAgo, ""));
    tell(0, List.of("a", "b", "c"), 0);
    assertHolds(next(), Cause.BALANCED);

    node("c", "", State.DRAINING, NOW);
    assertThat(obstacles()).containsExactly(new Obstacle(0, "c", Obstacle.Cause.STALLED));
  }

  @Test
  void shardWithTheFewestReplicasComesFirst() {
    nodes("a", "b", "c", "d", "e", "f", "g", "h");
    shard(0, false, "a", "b", "c");
    shard(1, false, "c", "d", "e");
    tell(1, List.of("d", "e"), 0);
    silence("c", 100);
    told.put(
        1,
        new ShardReport(
            1,
            1,
            new Space(SIZE, 0),
            0,
            List.of("c", "d", "e"),
            List.of("d"),
            0,
            /* isLoadSteady= */ false));

    assertThat(((Reassign) next()).shard()).isEqualTo(1);
  }

  @Test
  void newReplicaGoesToTheZoneWithoutAReplica() {
    node("a", "1", State.IN, 0);
    node("b", "2", State.IN, 0);
    node("c", "3", State.IN, 0);
    node("d", "1", State.IN, 0);
    node("e", "3", State.IN, 0);
    shard(0, false, "a", "b", "c");
    silence("c", 60);

    assertMove(next(), 0, Reason.COPIES, "a", "b", "e");
  }

  @Test
  void drainThatCannotEndIsExplainedAtOnce() {
    nodes("b", "c", "d");
    node("a", "", State.DRAINING, NOW);
    for (int i = 0; i < 10; i++) {
      shard(i, true, "a", "b", "c");
    }
    // 80 % of d are 8 replicas, and it must stay below that.
    List<Obstacle> obstacles = obstacles();

    assertThat(obstacles)
        .containsExactly(
            new Obstacle(7, "a", Obstacle.Cause.NO_ROOM),
            new Obstacle(8, "a", Obstacle.Cause.NO_ROOM),
            new Obstacle(9, "a", Obstacle.Cause.NO_ROOM));
    assertThat(obstacles.getFirst())
        .hasToString("shard 7 keeps its replica on a: no other node has enough capacity");
    assertMove(next(), 0, Reason.DRAIN, "b", "c", "d");
  }

  @Test
  void twoDrainingNodesShareTheOnlySpare() {
    nodes("a", "d");
    node("b", "", State.DRAINING, NOW);
    node("c", "", State.DRAINING, NOW);
    shard(0, true, "a", "b", "c");

    assertThat(obstacles()).containsExactly(new Obstacle(0, "c", Obstacle.Cause.NO_OTHER_NODE));
  }

  @Test
  void drainOfAShardWithTooFewVotersForAnAssignmentIsExplained() {
    nodes("b", "c");
    node("a", "", State.DRAINING, NOW);
    shard(0, true, "a", "b", "c");
    shards.put(0, new CatalogShard(0, 5, true, ShardAssignment.undecided(0), ""));

    assertThat(obstacles()).containsExactly(new Obstacle(0, "a", Obstacle.Cause.NO_OTHER_NODE));
    assertHolds(next(), Cause.BLOCKED);

    nodes("d");
    assertThat(obstacles()).as("d can take it").isEmpty();
  }
}
