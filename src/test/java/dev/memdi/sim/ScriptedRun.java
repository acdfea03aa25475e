package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Request;
import dev.memdi.linearizability.HistoryRecorder;
import dev.memdi.sim.engine.RunTrace;
import dev.memdi.sim.engine.World;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Runs a scripted sequence of faults that random runs produce too rarely, several times in one run.
 */
final class ScriptedRun {
  private static final Duration WITHIN = Duration.ofSeconds(30);
  private static final int ROUNDS = 3;

  final World world;
  final Cluster cluster;
  private final int voters;

  private ScriptedRun(World world, Cluster cluster, Scenario scenario) {
    this.world = world;
    this.cluster = cluster;
    this.voters = Math.min(scenario.nodes(), scenario.replicas());
  }

  /** One round of faults. It must leave all nodes running and all connections healed. */
  interface Script {
    void run(ScriptedRun scripted);
  }

  static LongStream seeds() {
    return Seeds.fixed(1, 5);
  }

  /**
   * Runs the script, and throws any violation. Returns the number of committed entries of shard 0.
   */
  static long run(Scenario scenario, long seed, Script script) {
    try (World world = new World(seed, RunTrace.ofHash())) {
      Coverage coverage = new Coverage();
      Watchers watchers = new Watchers(world, coverage, scenario.bug().lossRules());
      Cluster cluster = new Cluster(world, scenario, watchers);
      cluster.remind();
      ScriptedRun scripted = new ScriptedRun(world, cluster, scenario);
      scripted.awaitWhole();
      Workload workload =
          new Workload(world, cluster, scenario, HistoryRecorder.plain(world::nanos), coverage);
      for (int round = 0; round < ROUNDS; round++) {
        world.run(Duration.ofSeconds(1));
        scripted.awaitWhole();
        script.run(scripted);
        scripted.awaitWhole();
      }
      workload.stop();
      return watchers.committedCount(0);
    }
  }

  /** Writes that many keys of shard 0 through that node, whatever comes of it. */
  void write(Cluster.Life edge, int keys) {
    IntStream.iterate(0, i -> i + 1)
        .mapToObj(i -> Key.utf8("k" + i))
        .filter(key -> edge.shardOf(key) == 0)
        .limit(keys)
        .forEach(key ->
            edge.router(key)
                .submit(
                    new Request(
                        Operation.Set.of(key, Bytes.utf8("v")),
                        Ack.QUORUM,
                        Consistency.LINEARIZABLE,
                        Duration.ofSeconds(4)),
                    outcome -> {}));
  }

  void await(BooleanSupplier condition) {
    await("it comes to that", condition);
  }

  /** Runs until the condition holds. If it never does, fails with the description {@code what}. */
  void await(String what, BooleanSupplier condition) {
    assertThat(world.runUntil(condition, WITHIN)).as("%s%n%s", what, cluster.describe()).isTrue();
  }

  private void awaitWhole() {
    await(() -> cluster.isWhole(voters));
  }
}
