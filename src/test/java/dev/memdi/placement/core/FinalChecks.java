package dev.memdi.placement.core;

import dev.memdi.placement.core.CatalogNode.State;
import dev.memdi.placement.core.Decision.Hold;
import dev.memdi.placement.core.ShardAssignment.Reason;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The checks of a cluster that has come to rest. */
final class FinalChecks {
  private FinalChecks() {}

  static void check(PlacementSimulation world) {
    Hold hold = (Hold) world.balancer.last;
    List<ModelNode> emptiest =
        world.nodes.values().stream()
            .sorted(Comparator.comparingDouble(node -> fill(node, 0)))
            .limit(20)
            .toList();
    for (ModelShard shard : world.shards.values()) {
      List<String> assigned = world.assigned(shard.number);
      for (String assignee : assigned.isEmpty() ? shard.voters : assigned) {
        State state = world.catalogNodes.get(assignee).state();
        boolean leaving = state.givesReplicasAway();
        boolean explained =
            hold.obstacles().stream()
                .anyMatch(o -> o.shard() == shard.number && o.node().equals(assignee));
        PlacementCheck.A_DRAIN_ENDS_OR_GIVES_ITS_REASONS.that(
            !leaving || explained, "shard %d is still on %s: %s", shard.number, assignee, hold);
      }
      // A receiver that died leaves the move open if no other node can take the replica.
      boolean carriedOut =
          assigned.isEmpty() || (shard.learner.isEmpty() && assigned.containsAll(shard.voters));
      PlacementCheck.EACH_MOVE_ENDS.that(
          carriedOut || hold.obstacles().stream().anyMatch(o -> o.shard() == shard.number),
          "shard %d has the voters %s and the learner %s: %s",
          shard.number,
          shard.voters,
          shard.learner,
          hold);
      if (maySpread(world, shard)) {
        isSpread(world, shard, emptiest, hold);
        isBalanced(world, shard, emptiest, hold);
      }
    }
  }

  /** Whether nothing keeps the balancer from moving a shard. */
  private static boolean maySpread(PlacementSimulation world, ModelShard shard) {
    boolean waits = world.catalogShards.get(shard.number).assignment().why() == Reason.STALLED;
    return !waits
        && world.assigned(shard.number).stream().allMatch(assignee -> isIn(world, assignee));
  }

  /**
   * No zone has a majority of a shard's replicas while a node that has free capacity could change
   * that.
   */
  private static void isSpread(
      PlacementSimulation world, ModelShard shard, List<ModelNode> emptiest, Hold hold) {
    List<String> assigned = world.assigned(shard.number);
    Map<String, Long> zones =
        assigned.stream()
            .collect(
                Collectors.groupingBy(assignee -> zone(world, assignee), Collectors.counting()));
    long max = zones.values().stream().mapToLong(Long::longValue).max().orElse(0);
    for (ModelNode node : emptiest) {
      boolean helps = zones.getOrDefault(zone(world, node.name), 0L) + 1 < max;
      boolean canTake = isIn(world, node.name) && !assigned.contains(node.name);
      PlacementCheck.NO_ZONE_HAS_A_MAJORITY_AT_REST.that(
          2 * max <= assigned.size() || !helps || !canTake || fill(node, shard.size) > 0.75,
          "shard %d has %s, and could go to %s: %s",
          shard.number,
          zones,
          node.name,
          hold);
    }
  }

  /**
   * No replica could go to one of the emptiest nodes, in its own zone, that would stay clearly
   * emptier.
   */
  private static void isBalanced(
      PlacementSimulation world, ModelShard shard, List<ModelNode> emptiest, Hold hold) {
    List<String> assigned = world.assigned(shard.number);
    for (String giver : assigned) {
      double before = fill(world.nodes.get(giver), 0);
      for (ModelNode receiver : emptiest) {
        boolean sameZone = zone(world, giver).equals(zone(world, receiver.name));
        if (!assigned.contains(receiver.name) && isIn(world, receiver.name) && sameZone) {
          double after = fill(receiver, shard.size + (40L << 20));
          PlacementCheck.EACH_RUN_ENDS_BALANCED.that(
              before - after < 0.06 * before || after > 0.75,
              "shard %d could go from %s (%.3f) to %s (%.3f): %s",
              shard.number,
              giver,
              before,
              receiver.name,
              after,
              hold);
        }
      }
    }
  }

  private static boolean isIn(PlacementSimulation world, String node) {
    return world.nodes.get(node).alive && world.catalogNodes.get(node).state() == State.IN;
  }

  private static String zone(PlacementSimulation world, String node) {
    return world.catalogNodes.get(node).zone();
  }

  private static double fill(ModelNode node, long more) {
    return (double) (node.used() + more) / node.capacity.memory();
  }

  /** The fullest and the emptiest node, as parts of the mean. */
  static Map.Entry<Double, Double> spread(PlacementSimulation world) {
    double mean = world.nodes.values().stream().mapToLong(ModelNode::used).average().orElseThrow();
    long max = world.nodes.values().stream().mapToLong(ModelNode::used).max().orElseThrow();
    long min = world.nodes.values().stream().mapToLong(ModelNode::used).min().orElseThrow();
    return Map.entry(max / mean, min / mean);
  }
}
