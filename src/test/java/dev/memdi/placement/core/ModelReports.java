package dev.memdi.placement.core;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The reports of a {@link PlacementSimulation}: sent every 10 seconds, late, lost and wrong. */
final class ModelReports {
  private static final int INTERVAL_SECONDS = 10;

  /** Up to how many seconds a report takes. */
  int delay = 1;

  /** How many of 100 get lost. */
  int lost;

  /** By which part the reported sizes vary. */
  double noise = 0.01;

  /** How long a node that returns keeps replicas that are assigned to others. */
  long leftoverMillis = 300_000;

  private final PlacementSimulation world;
  private final Map<Long, List<PlacementReport>> onTheWay = new HashMap<>();

  ModelReports(PlacementSimulation world) {
    this.world = world;
  }

  /** Sends the reports of a second, and returns those that arrive in it. */
  List<PlacementReport> second() {
    for (ModelNode node : world.nodes.values()) {
      if (node.alive && (world.now / 1_000 + node.number * 7L) % INTERVAL_SECONDS == 0) {
        dismissLeftovers(node);
        if (world.random.nextInt(100) >= lost) {
          send(node);
        }
      }
    }
    return Optional.ofNullable(onTheWay.remove(world.now)).orElse(List.of());
  }

  private void send(ModelNode node) {
    List<ShardReport> leads = new ArrayList<>();
    for (int shard : node.leads) {
      double noisy = node.exaggerates * (1 + noise * (2 * world.random.nextDouble() - 1));
      leads.add(
          world.shards.get(shard).report(world.nodes, world.assigned(shard), noisy, world.now));
    }
    long at = world.now + 1_000L * world.random.nextInt(delay);
    onTheWay
        .computeIfAbsent(at, time -> new ArrayList<>())
        .add(new PlacementReport(node.name, node.space(), leads));
  }

  /** A node that returned learns some time later that it is unassigned. */
  private void dismissLeftovers(ModelNode node) {
    if (node.hasLeftovers && world.now - node.changedAt > leftoverMillis) {
      node.hasLeftovers = false;
      node.held
          .keySet()
          .removeIf(shard -> {
            ModelShard one = world.shards.get(shard);
            return !one.voters.contains(node.name)
                && one.learner.filter(node.name::equals).isEmpty();
          });
    }
  }
}
