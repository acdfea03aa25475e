package dev.memdi.placement.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.placement.core.CatalogNode.State;
import dev.memdi.placement.core.Decision.Cause;
import dev.memdi.placement.core.Decision.Hold;
import dev.memdi.placement.core.Decision.Reassign;
import dev.memdi.placement.core.ShardAssignment.Reason;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When the balancer moves replicas and leaders, and when it holds. */
class PlacementPlanTest extends PlannedCluster {
  @Test
  void primaryKeepsTheFirstShardWhenAFourthNodeGetsItsShare() {
    nodes("a", "b", "c", "d");
    for (int shard = 0; shard < 4; shard++) {
      shard(shard, true, "a", "b", "c");
    }
    assertMove(next(), 0, Reason.SPACE, "b", "c", "d");

    shards.put(0, new CatalogShard(0, 3, true, shards.get(0).assignment(), "a"));
    assertMove(next(), 0, Reason.SPACE, "a", "c", "d");
  }

  @Test
  void shardWithoutAssignmentAdoptsItsVoters() {
    nodes("a", "b", "c");
    shard(0, true, "a", "b", "c");
    shards.put(0, new CatalogShard(0, 3, true, ShardAssignment.undecided(0), ""));

    assertMove(next(), 0, Reason.ADOPTED, "a", "b", "c");
  }

  @Test
  void voterOnANodeThatIsGoneIsNotAssigned() {
    nodes("a", "b", "c", "d");
    shard(0, true, "a", "b", "c");
    shards.put(0, new CatalogShard(0, 3, true, ShardAssignment.undecided(0), ""));
    nodes.remove("c");

    assertMove(next(), 0, Reason.ADOPTED, "a", "b");
  }

  @Test
  void shardIsNotAdoptedBeforeTheCatalogHasTheNodesThatReport() {
    nodes("a", "b", "c", "d");
    shard(0, true, "a", "b", "c");
    shards.put(0, new CatalogShard(0, 3, true, ShardAssignment.undecided(0), ""));
    PlacementReports reports = reports();
    nodes.remove("c");

    assertHolds(PlacementPlan.next(catalog(), reports, NOW), Cause.BALANCED);
  }

  @Test
  void replicasInOneZoneAreSpread() {
    node("a", "1", State.IN, 0);
    node("b", "1", State.IN, 0);
    node("c", "2", State.IN, 0);
    node("d", "3", State.IN, 0);
    shard(0, true, "a", "b", "c");

    Reassign change = (Reassign) next();

    assertThat(change.after().why()).isEqualTo(Reason.ZONES);
    assertThat(change.after().nodes()).contains("c", "d");
  }

  @Test
  void nearlyFullNodeIsRelievedBeforeSpaceIsBalanced() {
    nodes("a", "b", "c", "d");
    for (int i = 0; i < 9; i++) {
      shard(i, true, "a", "b", "c");
    }

    assertThat(((Reassign) next()).after().why()).isEqualTo(Reason.FULL);

    allAssignmentsChanged(Reason.FULL, 1); // its other nodes still refuse writes
    assertThat(((Reassign) next()).after().why()).isEqualTo(Reason.FULL);
  }

  /**
   * Six nodes with eight shards of 1 MiB, whose leaders are 2, 2, 1, 1, 1, 1; and three new nodes.
   */
  private void nineNodesWithSmallShards(long load, boolean isLoadSteady) {
    nodes("a", "b", "c", "d", "e", "f", "g", "h", "i");
    for (int i = 0; i < 8; i++) {
      shard(i, true, i % 2 == 0 ? new String[] {"a", "b", "c"} : new String[] {"d", "e", "f"});
      List<String> voters = shards.get(i).assignment().nodes();
      told.put(i, new ShardReport(i, 1, space(1 << 20), load, voters, voters, 0, isLoadSteady));
    }
  }

  @Test
  void smallShardsMoveOnlyUnderASteadyLoad() {
    nineNodesWithSmallShards(SpaceBalance.BUSY - 1, true);
    assertHolds(next(), Cause.BALANCED);
    nineNodesWithSmallShards(SpaceBalance.BUSY, false);
    assertHolds(next(), Cause.BALANCED);
  }

  @Test
  void busySmallShardsSpreadTheirReplicasAndLeadersOverNewNodes() {
    nineNodesWithSmallShards(SpaceBalance.BUSY, true);
    int moves = 0;
    for (; next() instanceof Reassign move; moves++) {
      assertThat(moves).isLessThan(8);
      int shard = move.shard();
      List<String> voters = move.after().nodes();
      shards.put(shard, new CatalogShard(shard, 3, true, move.after(), ""));
      told.put(
          shard,
          new ShardReport(shard, 1, space(1 << 20), SpaceBalance.BUSY, voters, voters, 0, true));
    }

    List<ShardAssignment> all = shards.values().stream().map(CatalogShard::assignment).toList();
    assertThat(all.stream().map(ShardAssignment::lead)).doesNotHaveDuplicates();
    assertThat(nodes.keySet())
        .allSatisfy(node ->
            assertThat(all).filteredOn(it -> it.nodes().contains(node)).hasSizeBetween(2, 3));
  }

  @Test
  void reshardingDelaysMovesForSpaceButNoDrain() {
    nodes("a", "b", "c", "d");
    for (int i = 0; i < 3; i++) {
      shard(i, true, "a", "b", "c");
    }
    assertThat(((Reassign) next()).after().why()).isEqualTo(Reason.SPACE);
    assertHolds(duringResharding(List.of(), true), Cause.MOVING);
    assertHolds(duringResharding(List.of(0, 1), false), Cause.BALANCED);

    node("a", "", State.DRAINING, 0);
    assertThat(((Reassign) duringResharding(List.of(0, 1, 2), true)).after().why())
        .isEqualTo(Reason.DRAIN);
  }

  private Decision duringResharding(List<Integer> retired, boolean isCopying) {
    return PlacementPlan.next(
        new PlacementCatalog(settings, catalog().nodes(), catalog().shards(), retired, isCopying),
        reports(),
        NOW);
  }

  @Test
  void nodeThatStaysNearlyFullIsReportedWithTheReason() {
    nodes("a", "b", "c");
    for (int i = 0; i < 9; i++) {
      shard(i, true, "a", "b", "c");
    }
    assertObstacle("every other node that could take it has a replica already or is away");

    nodes.put("d", new CatalogNode("d", "", new Space(SIZE, 0), State.IN, 0, 0));
    assertObstacle("no other node has enough capacity");
  }

  @Test
  void replicaInAnEngineMovesOnlyToADiskWithSpace() {
    inEngine = true;
    nodes("a", "b", "c");
    for (int i = 0; i < 9; i++) {
      shard(i, true, "a", "b", "c");
    }
    nodes.put("d", new CatalogNode("d", "", new Space(100 * SIZE, SIZE), State.IN, 0, 0));
    assertObstacle("no other node has enough capacity");

    nodes.put("e", new CatalogNode("e", "", new Space(1, 10 * SIZE), State.IN, 0, 0));
    assertThat(((Reassign) next()).after().nodes()).contains("e").doesNotContain("d");
  }

  private void assertObstacle(String reason) {
    Hold hold = (Hold) next();
    assertThat(hold.detail()).isEqualTo("not all replicas can be where they should be");
    assertThat(hold.obstacles())
        .extracting(Obstacle::toString)
        .containsExactly(
            "a stays nearly full: " + reason,
            "b stays nearly full: " + reason,
            "c stays nearly full: " + reason);
  }

  @Test
  void shardRestsForTenMinutesAfterAMove() {
    nodes("a", "b", "c", "d");
    for (int i = 0; i < 4; i++) {
      shard(i, true, "a", "b", "c");
    }
    assertMove(next(), 0, Reason.SPACE, "b", "c", "d");

    allAssignmentsChanged(Reason.SPACE, 599);
    assertHolds(next(), Cause.BALANCED);
  }

  @Test
  void replicaMovesThoughItsShardHasJustChangedItsLeader() {
    nodes("a", "b", "c", "d");
    for (int i = 0; i < 4; i++) {
      shard(i, true, "a", "b", "c");
    }
    allAssignmentsChanged(Reason.LEADERS, 1);

    assertMove(next(), 0, Reason.SPACE, "b", "c", "d");
  }

  private void allAssignmentsChanged(Reason why, long secondsAgo) {
    shards.replaceAll((number, shard) -> {
      ShardAssignment assigned = shard.assignment();
      long since = NOW - 1_000 * secondsAgo;
      return new CatalogShard(
          number,
          3,
          true,
          new ShardAssignment(assigned.nodes(), assigned.lead(), assigned.was(), why, since),
          "");
    });
  }

  @Test
  void nodeTakesNoReplicasInItsFirstHalfMinute() {
    nodes("a", "b", "c");
    node("d", "", State.IN, NOW - 29_000);
    for (int i = 0; i < 4; i++) {
      shard(i, true, "a", "b", "c");
    }

    assertHolds(next(), Cause.BALANCED);
  }

  @Test
  void nothingMovesForSpaceIfBalancingIsOff() {
    settings =
        new PlacementSettings(
            settings.replaceInMemoryAfter(),
            settings.replaceOnDiskAfter(),
            false,
            settings.reportInterval());
    nodes("a", "b", "c", "d");
    for (int i = 0; i < 4; i++) {
      shard(i, false, "a", "b", "c");
    }
    assertHolds(next(), Cause.BALANCED);

    silence("c", 30);
    assertMove(next(), 0, Reason.COPIES, "a", "b", "d");
  }

  @Test
  void newBalancerWaitsForTwoReportsOfEachNode() {
    nodes("a", "b", "c", "d");
    shard(0, false, "a", "b", "c");
    PlacementReports first =
        PlacementReports.startingAt(NOW - 15_000)
            .with(List.of(new PlacementReport("a", Space.NONE, List.of())), NOW - 5_000);

    Decision decision = PlacementPlan.next(catalog(), first, NOW);

    assertHolds(decision, Cause.BLIND);
    assertThat(((Hold) decision).detail()).isEqualTo("a has sent 1 of 2 reports to this balancer");
  }

  @Test
  void nothingMovesWhenAThirdOfTheNodesFallsSilentAtOnce() {
    nodes("a", "b", "c", "d", "e", "f");
    shard(0, false, "a", "b", "c");
    shard(1, false, "d", "e", "f");
    silence("c", 45);
    silence("d", 90);

    Decision decision = next();

    assertHolds(decision, Cause.PANIC);
    assertThat(((Hold) decision).detail()).isEqualTo("2 of 6 nodes fell silent within a minute");

    node("d", "", State.REPLACED, NOW - 1_000_000);
    assertThat(next()).as("an operator says that d is gone").isInstanceOf(Reassign.class);
  }

  @Test
  void aNewBalancerKnowsWhichNodesLeftLongAgo() {
    nodes("a", "b", "c");
    node("d", "", State.RESTARTING, NOW - 3_600_000);
    node("e", "", State.RESTARTING, NOW - 100_000);
    shard(0, false, "a", "b", "d");
    shard(1, false, "a", "c", "e");
    PlacementReports heard = PlacementReports.startingAt(NOW - 60_000);
    for (String node : List.of("a", "b", "c")) {
      PlacementReport report = new PlacementReport(node, Space.NONE, List.of());
      heard = heard.with(List.of(report), NOW - 10_000).with(List.of(report), NOW);
    }

    Decision decision = PlacementPlan.next(catalog(), heard, NOW);

    assertThat(decision).isInstanceOf(Hold.class);
    assertThat(((Hold) decision).cause()).isNotEqualTo(Cause.PANIC);
  }

  @Test
  void leadersAreSpreadByLoad() {
    nodes("a", "b", "c");
    for (int i = 0; i < 9; i += 3) {
      shard(i, true, "a", "b", "c");
    }

    Reassign change = (Reassign) next();

    assertThat(change.after().why().isOfLeader()).isTrue();
    assertThat(change.after().lead()).isNotEqualTo("a");
    assertThat(change.after().nodes()).isEqualTo(change.before().nodes());
  }
}
