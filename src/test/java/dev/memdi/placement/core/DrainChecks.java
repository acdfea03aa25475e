package dev.memdi.placement.core;

import dev.memdi.placement.core.CatalogNode.State;

/** The checks of a node from which nothing more can move away, as the balancer says. */
final class DrainChecks {
  private static final long SETTLED_MILLIS = 60_000;

  private DrainChecks() {}

  static void check(PlacementSimulation world, String drained, boolean leaves) {
    boolean isToldTheTruth = world.nodes.values().stream().allMatch(node -> node.exaggerates <= 1);
    for (ModelShard shard : world.shards.values()) {
      boolean isHere = shard.voters.contains(drained);
      PlacementCheck.NO_NODE_GOES_WITH_WHAT_COULD_MOVE.that(
          leaves || !isHere, "%s is not empty: it has shard %d", drained, shard.number);
      for (ModelNode other : world.nodes.values()) {
        PlacementCheck.NO_NODE_GOES_WITH_WHAT_COULD_MOVE.that(
            !isHere || !isToldTheTruth || !canTake(world, shard, other),
            "%s goes with shard %d, which %s could take",
            drained,
            shard.number,
            other.name);
      }
    }
  }

  /** Whether a node has been there for long, has much free capacity, and no replica yet. */
  private static boolean canTake(PlacementSimulation world, ModelShard shard, ModelNode node) {
    return node.alive
        && !node.takesNothing
        && world.now - node.changedAt > SETTLED_MILLIS
        && world.catalogNodes.get(node.name).state() == State.IN
        && !shard.voters.contains(node.name)
        && !world.assigned(shard.number).contains(node.name)
        && node.used() + 2 * shard.size < 0.5 * node.capacity.memory();
  }
}
