package dev.memdi.placement.core;

import java.util.Map;
import java.util.TreeMap;

/**
 * The checks of leaders in a cluster that has come to rest, if every node is alive. Loads are parts
 * of the mean load of a node.
 */
final class LeaderChecks {
  private static final long IDLE_LOAD = 100;

  private LeaderChecks() {}

  static void check(PlacementSimulation world) {
    Map<String, Double> loads = new TreeMap<>();
    world.nodes.keySet().forEach(node -> loads.put(node, 0.0));
    double mean =
        world.shards.values().stream().mapToLong(LeaderChecks::load).sum() / (double) loads.size();
    for (ModelShard shard : world.shards.values()) {
      loads.merge(shard.leader.orElseThrow(), load(shard) / mean, Double::sum);
    }
    for (ModelShard shard : world.shards.values()) {
      String leader = shard.leader.orElseThrow();
      double own = load(shard) / mean;
      for (String other : world.assigned(shard.number)) {
        double more = loads.get(leader) - loads.get(other) - own;
        PlacementCheck.NO_NODE_LEADS_TOO_MUCH.that(
            more < 0.25, "shard %d stays on %s: %s", shard.number, leader, loads);
      }
    }
  }

  private static long load(ModelShard shard) {
    return IDLE_LOAD + shard.load;
  }
}
