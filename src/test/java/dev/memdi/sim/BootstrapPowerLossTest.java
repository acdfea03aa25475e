package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.durable.Inspection;
import dev.memdi.durable.disk.Disk;
import dev.memdi.durable.journal.InspectionFinding;
import dev.memdi.raft.core.DurableState;
import dev.memdi.raft.core.SafetyRules;
import dev.memdi.sim.engine.RunTrace;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.SimulationFailure;
import dev.memdi.sim.engine.World;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * All nodes lose power at any moment of their shards' bootstrap, so all, some or none of the
 * initial voters have it on disk. The shards must still start when the power is back.
 */
class BootstrapPowerLossTest {
  private static final Path DATA = Path.of("/data");
  private static final Duration WITHIN = Duration.ofSeconds(30);
  private static final int NODES = 3;
  private static final int QUICK_SEEDS = 6;
  private static final int ALL_SEEDS = 60;
  private static int cutShort;

  static LongStream seeds() {
    return Seeds.fixed(QUICK_SEEDS, ALL_SEEDS);
  }

  @AfterAll
  static void someWereCutShort() {
    if (Seeds.areAll(QUICK_SEEDS, ALL_SEEDS)) {
      assertThat(cutShort).as("shards of which a minority of disks knew").isGreaterThan(5);
    }
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  @Tag("long")
  void shardsBootstrapWhenThePowerIsBack(long seed) throws IOException {
    Scenario scenario = Scenario.threeNodes().onDisk();
    try (World world = new World(seed, RunTrace.ofHash())) {
      Watchers watchers = new Watchers(world, new Coverage(), scenario.bug().lossRules());
      Cluster cluster = new Cluster(world, scenario, watchers);
      cluster.remind();
      assertThat(world.runUntil(() -> world.nodes().stream().anyMatch(this::isWritten), WITHIN))
          .isTrue();
      world.run(Duration.ofNanos(world.random().nextLong(8_000_000)));
      world.nodes().forEach(SimNode::kill);
      for (Set<String> logs : logsOfShards(world).values()) {
        cutShort += logs.size() <= NODES / 2 ? 1 : 0;
      }

      world.nodes().forEach(cluster::start);

      assertThat(world.runUntil(() -> cluster.isWhole(NODES), WITHIN))
          .as("whole again: %n%s", cluster.describe())
          .isTrue();
    }
  }

  /** The remaining node has data, which proves that the shard has existed. */
  @Test
  void shardDoesNotBootstrapAgainAfterAMajorityLosesItsDisks() {
    assertThat(bootstrapsAgainWithEmptiedDisks(Bug.NONE)).isFalse();
  }

  @Test
  void rollbackOfABootstrapAfterAVoteIsCaught() {
    Bug bug =
        Bug.of(
            "rolls back its bootstrap although it has voted",
            new SafetyRules() {
              @Override
              public boolean mayRollBackBootstrap(DurableState state) {
                return true;
              }
            });

    assertThatThrownBy(() -> bootstrapsAgainWithEmptiedDisks(bug))
        .isInstanceOf(SimulationFailure.class)
        .hasMessageContaining("OneLeaderPerTerm");
  }

  private static boolean bootstrapsAgainWithEmptiedDisks(Bug bug) {
    Scenario scenario = Scenario.threeNodes().onDisk().with(bug);
    try (World world = new World(1, RunTrace.ofHash())) {
      Watchers watchers = new Watchers(world, new Coverage(), bug.lossRules());
      Cluster cluster = new Cluster(world, scenario, watchers);
      cluster.remind();
      assertThat(world.runUntil(() -> cluster.isWhole(NODES), WITHIN)).isTrue();
      world.run(Duration.ofSeconds(1));
      world.nodes().forEach(SimNode::kill);
      world.nodes().stream().skip(1).forEach(node -> node.disks().at(DATA).empty());

      world.nodes().forEach(cluster::start);

      return world.runUntil(() -> cluster.isWhole(NODES), WITHIN);
    }
  }

  private boolean isWritten(SimNode node) {
    return !node.disks().at(DATA).names().isEmpty();
  }

  /** Returns the logs on all disks, by shard. */
  private static Map<String, Set<String>> logsOfShards(World world) throws IOException {
    Map<String, Set<String>> logs = new TreeMap<>();
    for (SimNode node : world.nodes()) {
      try (Disk disk = node.disks().at(DATA).open()) {
        Inspection.inspect(
            disk,
            false,
            finding -> {
              if (finding instanceof InspectionFinding.Events events) {
                String shard = events.id().substring(events.id().lastIndexOf('/'));
                logs.computeIfAbsent(shard, _ -> new TreeSet<>()).add(events.id());
              }
            });
      }
    }
    return logs;
  }
}
