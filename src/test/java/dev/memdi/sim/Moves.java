package dev.memdi.sim;

import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.World;
import java.time.Duration;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** From time to time, an operator moves a replica of some shard to a node that has none. */
final class Moves {
  private final World world;
  private final Cluster cluster;
  private final Scenario scenario;
  private final Coverage coverage;
  private final Balancers balancers;

  Moves(World world, Cluster cluster, Scenario scenario, Coverage coverage, Balancers balancers) {
    this.world = world;
    this.cluster = cluster;
    this.scenario = scenario;
    this.coverage = coverage;
    this.balancers = balancers;
  }

  void play() {
    world.schedule(
        Duration.ofMillis(1_000 + world.random().nextInt(6_000)),
        () -> {
          if (world.nanos() < scenario.trouble().toNanos()) {
            move(world.random().nextInt(cluster.shards()));
            play();
          }
        });
  }

  private void move(int shard) {
    SortedSet<String> assigned = new TreeSet<>(cluster.voters(shard));
    List<String> others =
        world.nodes().stream().map(SimNode::name).filter(name -> !assigned.contains(name)).toList();
    if (assigned.size() != scenario.replicas()) {
      return; // the last move has not ended, or there is no leader
    }
    coverage.count("replica moves");
    assigned.remove(List.copyOf(assigned).get(world.random().nextInt(assigned.size())));
    assigned.add(others.get(world.random().nextInt(others.size())));
    balancers.move(shard, assigned);
  }
}
