package dev.memdi.sim;

import dev.memdi.api.NodeId;
import dev.memdi.sim.engine.World;
import java.time.Duration;
import java.util.List;

/**
 * An operator who periodically removes the replicas of a running node, and cancels that a little
 * later.
 */
final class Removals {
  private final World world;
  private final Cluster cluster;
  private final Scenario scenario;
  private final Coverage coverage;

  Removals(World world, Cluster cluster, Scenario scenario, Coverage coverage) {
    this.scenario = scenario;
    this.world = world;
    this.cluster = cluster;
    this.coverage = coverage;
  }

  /** Begins. The last node is wanted again soon after the trouble. */
  void play() {
    world.schedule(
        between(1_000, 5_000),
        () -> {
          if (world.nanos() < scenario.trouble().toNanos()) {
            // otherwise the leaders may not know of a recent crash yet
            if (cluster.isWhole(Math.min(scenario.nodes(), scenario.replicas()))) {
              NodeId removed = draw();
              cluster.unwant(removed);
              world.schedule(between(200, 4_000), () -> returns(removed));
            }
            play();
          }
        });
  }

  /**
   * The first node's disk rots. Two voters need each other, so it must not be one of them: it is
   * the one that is removed.
   */
  private NodeId draw() {
    List<Cluster.Life> lives = List.copyOf(cluster.lives());
    int drawn = scenario.isOnDisk() ? 0 : world.random().nextInt(lives.size());
    return lives.get(drawn).id();
  }

  private void returns(NodeId removed) {
    boolean holdsNothing = cluster.replicaOn(0, removed.name()).isEmpty();
    if (holdsNothing && cluster.lives().stream().anyMatch(life -> life.id().equals(removed))) {
      coverage.count("removed while it runs");
    }
    cluster.wantAgain(removed);
  }

  private Duration between(int minMillis, int maxMillis) {
    return Duration.ofMillis(minMillis + world.random().nextInt(maxMillis - minMillis));
  }
}
