package dev.memdi.placement.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.placement.core.CatalogNode.State;
import dev.memdi.placement.core.Decision.Cause;
import dev.memdi.placement.core.Decision.Hold;
import dev.memdi.placement.core.ShardAssignment.Reason;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How replicas are spread over zones, and what is said if they can't be. */
class ZonesTest extends PlannedCluster {
  private void zone(String zone, String... names) {
    for (String name : names) {
      node(name, zone, State.IN, 0);
    }
  }

  @Test
  void zoneMoveFollowsAnotherWithoutRest() {
    zone("1", "a", "b", "c");
    zone("2", "d");
    zone("3", "e");
    shard(0, true, "b", "c", "d");
    changed(Reason.ZONES);
    assertMove(next(), 0, Reason.ZONES, "c", "d", "e");

    changed(Reason.SPACE);
    assertHolds(next(), Cause.BALANCED);
  }

  private void changed(Reason why) {
    ShardAssignment assigned = shards.get(0).assignment();
    ShardAssignment after =
        new ShardAssignment(assigned.nodes(), assigned.lead(), List.of(), why, NOW - 1_000);
    shards.put(0, new CatalogShard(0, 3, true, after, ""));
  }

  @Test
  void fullNodeIsNotRelievedByAMajorityInOneZone() {
    zone("1", "a");
    zone("2", "d");
    large("b", "2");
    large("c", "3");
    for (int i = 0; i < 9; i++) {
      shard(i, true, "a", "b", "c");
    }
    Decision decision = next();
    assertHolds(decision, Cause.BLOCKED);
    assertThat(((Hold) decision).obstacles())
        .hasToString("[a stays nearly full: one zone would get the majority of a shard's replicas]")
        .isEqualTo(obstacles());

    large("c", "2");
    assertMove(next(), 0, Reason.FULL, "b", "c", "d");
  }

  private void large(String name, String zone) {
    nodes.put(name, new CatalogNode(name, zone, new Space(100 * SIZE, 0), State.IN, 0, 0));
  }

  @Test
  void replicasStayTogetherInAZoneIfNoOtherHasSpaceAndThatIsSaid() {
    zone("1", "a", "b");
    zone("2", "c");
    nodes.put("d", new CatalogNode("d", "3", new Space(SIZE, 0), State.IN, 0, 0));
    shard(0, true, "a", "b", "c");

    Decision decision = next();

    assertHolds(decision, Cause.BLOCKED);
    assertThat(((Hold) decision).obstacles())
        .hasToString("[shard 0 keeps its replica on a: no other zone has enough capacity]")
        .isEqualTo(obstacles());
  }
}
