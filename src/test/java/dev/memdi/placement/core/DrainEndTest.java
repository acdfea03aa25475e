package dev.memdi.placement.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.placement.core.CatalogNode.State;
import dev.memdi.placement.core.Decision.Cause;
import dev.memdi.placement.core.Decision.Drained;
import dev.memdi.placement.core.ShardAssignment.Reason;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When a node is empty, and when one that an operator removes may leave. */
class DrainEndTest extends PlannedCluster {
  private void leaving(String node) {
    node(node, "", State.LEAVING, NOW - 30_000);
  }

  @Test
  void removedNodeGoesWhenItsReplicasAreElsewhere() {
    nodes("b", "c", "d");
    leaving("a");
    shard(0, true, "a", "b", "c");
    assertMove(next(), 0, Reason.DRAIN, "b", "c", "d");

    shard(0, true, "b", "c", "d");
    tell(0, List.of("a", "b", "c", "d"), 0);
    assertHolds(next(), Cause.BALANCED);

    tell(0, List.of("b", "c", "d"), 0);
    assertThat(next()).isEqualTo(new Drained("a"));
  }

  @Test
  void removedNodeGoesWithReplicasThatHaveNoOtherPlace() {
    nodes("b", "c");
    leaving("a");
    shard(0, true, "a", "b", "c");
    assertThat(next()).isEqualTo(new Drained("a"));

    node("a", "", State.DRAINING, NOW);
    assertHolds(next(), Cause.BLOCKED);
  }

  @Test
  void removedNodeStaysWithTheOnlyReplica() {
    leaving("a");
    node("b", "", State.DRAINED, NOW);
    shard(0, true, "a");
    shards.put(0, new CatalogShard(0, 1, true, shards.get(0).assignment(), ""));

    assertHolds(next(), Cause.BLOCKED);
  }

  @Test
  void removedNodeWaitsForOneThatRestarts() {
    nodes("b", "c");
    leaving("a");
    shard(0, true, "a", "b", "c");
    node("d", "", State.RESTARTING, NOW - 119_000);
    silence("d", 119);
    assertHolds(next(), Cause.BLOCKED);

    node("d", "", State.RESTARTING, NOW - 120_000);
    assertThat(next()).isEqualTo(new Drained("a"));
  }

  @Test
  void removedNodeWaitsForOneThatHasJustJoined() {
    nodes("b", "c");
    leaving("a");
    shard(0, true, "a", "b", "c");
    nodes.put("d", new CatalogNode("d", "", Space.NONE, State.IN, NOW - 29_000, 0));
    assertThat(next()).as("nobody knows yet how much room d has").isInstanceOf(Decision.Hold.class);

    nodes.put("d", new CatalogNode("d", "", new Space(1, 0), State.IN, NOW - 30_000, 0));
    assertThat(next()).as("d has no room").isEqualTo(new Drained("a"));
  }

  @Test
  void removedNodeWaitsForThreeReportIntervals() {
    Duration patience = Duration.ofMinutes(1);
    settings = new PlacementSettings(patience, patience, true, Duration.ofSeconds(2));
    nodes("b", "c");
    shard(0, true, "a", "b", "c");
    node("a", "", State.LEAVING, NOW - 5_999);
    assertThat(next()).isInstanceOf(Decision.Hold.class);

    node("a", "", State.LEAVING, NOW - 6_000);
    nodes.put("d", new CatalogNode("d", "", new Space(1, 0), State.IN, NOW - 5_999, 0));
    assertThat(next()).as("d is new").isInstanceOf(Decision.Hold.class);

    nodes.put("d", new CatalogNode("d", "", new Space(1, 0), State.IN, NOW - 6_000, 0));
    assertThat(next()).as("d has no room").isEqualTo(new Drained("a"));

    silence("d", 5);
    assertThat(new Situation(PlacementRules.SOUND, catalog(), reports(), NOW).answers("d"))
        .isTrue();
    silence("d", 6);
    assertThat(new Situation(PlacementRules.SOUND, catalog(), reports(), NOW).answers("d"))
        .isFalse();
  }

  @Test
  void removedNodeWaitsForOneThatTheCatalogDoesNotHaveYet() {
    nodes("b", "c");
    node("a", "", State.LEAVING, NOW - 29_000);
    shard(0, true, "a", "b", "c");

    assertThat(next()).isInstanceOf(Decision.Hold.class);
  }

  @Test
  void nodeIsNotEmptyWhileAShardHasNoLeaderToSaySo() {
    nodes("b", "c", "d");
    node("a", "", State.DRAINING, NOW);
    shard(0, true, "b", "c", "d");
    told.clear();
    assertThat(next()).isNotInstanceOf(Drained.class);

    tell(0, List.of("b", "c", "d"), 0);
    assertThat(next()).isEqualTo(new Drained("a"));
  }

  @Test
  void nodeIsCalledEmptyOnce() {
    nodes("b", "c", "d");
    node("a", "", State.DRAINED, NOW);
    shard(0, true, "b", "c", "d");

    assertHolds(next(), Cause.BALANCED);
  }
}
