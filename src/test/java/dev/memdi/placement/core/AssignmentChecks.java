package dev.memdi.placement.core;

import dev.memdi.placement.core.CatalogNode.State;
import dev.memdi.placement.core.Decision.Reassign;
import dev.memdi.placement.core.ShardAssignment.Reason;
import java.util.ArrayList;
import java.util.List;

/** The checks of each change of an assignment that the catalog takes. */
final class AssignmentChecks {
  private AssignmentChecks() {}

  static void check(PlacementSimulation world, CatalogShard entry, Reassign change) {
    List<String> before = entry.assignment().nodes();
    List<String> after = change.after().nodes();
    if (before.isEmpty()) {
      return;
    }
    List<String> lost = new ArrayList<>(before);
    lost.removeAll(after);
    List<String> won = new ArrayList<>(after);
    won.removeAll(before);
    PlacementCheck.ONE_ASSIGNED_NODE_CHANGES_AT_A_TIME.that(
        lost.size() <= 1 && won.size() <= 1, "%s, and the catalog has %s", change, before);
    PlacementCheck.A_SHARD_KEEPS_ALL_ITS_ASSIGNED_NODES.that(
        after.size() >= Math.min(before.size(), entry.replicas()), "%s", change);
    Reason why = change.after().why();
    for (String node : lost) {
      boolean living = isUp(world, node, 45) && world.catalogNodes.get(node).state() == State.IN;
      // A report from before its replica was complete may still be on its way.
      ModelShard shard = world.shards.get(entry.number());
      boolean voter = shard.voters.contains(node) && world.now - shard.gainedAt > 45_000;
      PlacementCheck.A_LIVING_NODE_IS_NOT_REPLACED.that(
          why != Reason.COPIES || !living || !voter, "%s", change);
    }
    if (change.after().why().isOfLeader()) {
      ModelNode leader = world.nodes.get(change.after().lead());
      PlacementCheck.LEADERSHIP_GOES_TO_LIVING_NODES.that(
          leader.alive || world.now - leader.changedAt < 60_000,
          "shard %d should be led by %s, dead for %d s",
          entry.number(),
          leader.name,
          (world.now - leader.changedAt) / 1_000);
    }
  }

  private static boolean isUp(PlacementSimulation world, String node, int seconds) {
    ModelNode model = world.nodes.get(node);
    return model.alive && world.now - model.changedAt >= 1_000L * seconds;
  }
}
