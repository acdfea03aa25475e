package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.sim.engine.RunTrace;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.World;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A quarantined log is deleted even if its replica never recovers, because all replicas of its
 * shards are on other nodes.
 */
@Tag("long")
class SpareWithDamagedLogTest {
  private static final Duration WITHIN = Duration.ofSeconds(30);
  private static final Duration AT_ONCE = Duration.ofMillis(200);
  private static final int TRIES = 30;

  /**
   * Of five nodes, n1 starts after three others have become the initial voters. So n5 is
   * unassigned. While n4 restarts empty, its replicas are assigned to n1, the first by name.
   */
  @ParameterizedTest
  @ValueSource(strings = {"n5", "n4"})
  void itIsDeleted(String damaged) {
    Scenario scenario = Scenario.withSpares().onDisk();
    try (World world = new World(1, RunTrace.ofHash())) {
      Watchers watchers = new Watchers(world, new Coverage(), scenario.bug().lossRules());
      Cluster cluster = new Cluster(world, scenario, watchers);
      SimNode late = world.node("n1");
      late.kill();
      cluster.remind();
      await(world, () -> cluster.isWhole(scenario.replicas()), "the bootstrap");
      cluster.start(late);
      SimNode node = world.node(damaged);
      restart(world, cluster, node);
      for (int i = 0;
          i < TRIES && !hasQuarantinedLog(node);
          i++) { // not all that rots is read again
        world.run(Duration.ofSeconds(3));
        node.disks().rot();
        restart(world, cluster, node);
        world.runUntil(() -> hasQuarantinedLog(node), AT_ONCE);
      }
      assertThat(hasQuarantinedLog(node)).as("set aside").isTrue();

      await(world, () -> !hasQuarantinedLog(node), "deleted");

      for (int shard = 0; shard < cluster.shards(); shard++) {
        assertThat(cluster.replicaOn(shard, damaged)).as("shard %d", shard).isEmpty();
      }
    }
  }

  private static void restart(World world, Cluster cluster, SimNode node) {
    node.kill();
    cluster.start(node);
  }

  private static boolean hasQuarantinedLog(SimNode node) {
    return node.disks().all().stream()
        .flatMap(disk -> disk.names().stream())
        .anyMatch(name -> name.startsWith("damaged-"));
  }

  private static void await(World world, java.util.function.BooleanSupplier what, String how) {
    assertThat(world.runUntil(what, WITHIN)).as(how).isTrue();
  }
}
