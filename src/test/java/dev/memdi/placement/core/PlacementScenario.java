package dev.memdi.placement.core;

import java.util.ArrayList;
import java.util.List;

/** Clusters to begin a run with. */
final class PlacementScenario {
  static final long GIB = 1L << 30;

  private PlacementScenario() {}

  /** Nodes of {@code zones} zones, with shards of three replicas whose sizes differ by 20 %. */
  static PlacementSimulation cluster(
      long seed, PlacementBug bug, int nodes, int zones, int shards, long size, boolean onDisk) {
    return cluster(seed, bug, nodes, zones, shards, size, onDisk, 0.375);
  }

  /** Returns this scenario with nodes whose data takes the fraction {@code fill}. */
  static PlacementSimulation cluster(
      long seed,
      PlacementBug bug,
      int nodes,
      int zones,
      int shards,
      long size,
      boolean onDisk,
      double fill) {
    PlacementSimulation world = new PlacementSimulation(seed, bug);
    long capacity = (long) (size * ((shards * 3 + nodes - 1) / nodes) / fill);
    for (int i = 0; i < nodes; i++) {
      world.addNode(node(i), "zone-" + i % zones, capacity);
    }
    for (int i = 0; i < shards; i++) {
      List<String> voters = new ArrayList<>();
      for (int j = 0; j < 3; j++) {
        voters.add(node((3 * i + j) % nodes));
      }
      long own = (long) (size * (0.8 + 0.4 * world.random.nextDouble()));
      world.addShard(i, voters, own, onDisk);
    }
    return world;
  }

  /** Adds empty nodes of the same capacity. */
  static void join(PlacementSimulation world, int nodes, int zones) {
    for (int i = 0; i < nodes; i++) {
      int next = world.nodes.size();
      long capacity = world.nodes.get(node(0)).capacity.memory();
      world.addNode(node(next), "zone-" + next % zones, capacity);
    }
  }

  static String node(int number) {
    return "n%04d".formatted(number);
  }
}
