package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.linearizability.HistoryRecorder;
import dev.memdi.raft.Replicator;
import dev.memdi.raft.core.DurableChange;
import dev.memdi.raft.core.Input;
import dev.memdi.raft.core.Message;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.SafetyRules;
import dev.memdi.raft.core.StepResult;
import dev.memdi.sim.engine.FaultKind;
import dev.memdi.sim.engine.FaultPlan;
import dev.memdi.sim.engine.FaultScript;
import dev.memdi.sim.engine.Nemesis;
import dev.memdi.sim.engine.RunTrace;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.WithheldMessages;
import dev.memdi.sim.engine.World;
import dev.memdi.sim.invariant.Invariant;
import dev.memdi.testing.PlantedBug;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import org.apache.pekko.persistence.SaveSnapshotSuccess;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Replicas take turns to save their snapshots, which take seconds here. */
class SaveTurnsSimulationTest {
  private static final int LOG_ENTRIES = 300;

  /** The documented bound, and the entries that arrive while the store captures a snapshot. */
  private static final int MAX_ENTRIES = LOG_ENTRIES * 3 / 2 + 30;

  private static final Scenario ONE_SHARD = Scenario.threeNodes().ofOneShard();

  private static class AnySize implements SafetyRules {
    @Override
    public long minTableBytesForTurns() {
      return 0;
    }
  }

  static LongStream seeds() {
    return Seeds.any(1, 4, 40);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  @Tag("long")
  void allSaveInTurnsBeforeAndAfterFaults(long seed) {
    Scenario scenario = seed % 2 == 0 ? Scenario.fiveVoters() : Scenario.threeNodes();
    try (var run = new Run(seed, scenario, new AnySize())) {
      run.awaitSavesOfAll();
      run.injectFaults();
      run.awaitSavesOfAll();
    }
  }

  @Test
  void turnOutlastsAChangeOfLeader() {
    try (var run = new Run(1, ONE_SHARD, new AnySize())) {
      run.awaitFirstSaver();
      SimNode leader = run.cluster.leaderOf(0).orElseThrow();
      run.cluster.transferLeadership(run.cluster.life(leader).orElseThrow(), 0, Optional.empty());
      run.awaitSavesOfAll();
      assertThat(run.avoided).as("proposals that knew of a save").isPositive();
    }
  }

  @Test
  void nobodyWaitsForASaverThatHasFallenSilent() {
    try (var run = new Run(1, ONE_SHARD, new AnySize())) {
      run.awaitFirstSaver().pause();
      run.isHealthy = false;
      run.workload.stop(); // so that no log becomes overdue
      assertThat(run.world.runUntil(() -> run.begun > 1, Duration.ofSeconds(5))).isTrue();
    }
  }

  @Test
  void logsStayBoundedBesideASaveThatNeverEnds() {
    saveForEver(1, new AnySize());
  }

  private static void saveForEver(long seed, SafetyRules rules) {
    try (var run = new Run(seed, ONE_SHARD, rules)) {
      run.saveTime = Duration.ofDays(1);
      run.isHealthy = false;
      run.await(() -> run.begun == 3);
    }
  }

  @Test
  void smallTablesCostNoMessage() {
    try (var run = new Run(1, ONE_SHARD, SafetyRules.RAFT)) {
      run.isHealthy = false;
      WithheldMessages claims = run.withholdClaims("n");
      run.awaitSavesOfAll();
      assertThat(claims.hasAny()).isFalse();
    }
  }

  @Test
  @Tag("long")
  void checksCatchPlantedBugs() {
    var oneTooMany =
        new AnySize() {
          @Override
          public boolean leavesMajorityFree(long nodesAhead, int voters) {
            return voters - nodesAhead > voters / 2;
          }
        };
    new PlantedBug("does not count itself as busy", "a majority is free", 1)
        .assertCaught(
            3,
            seed -> {
              try (var run = new Run(seed, ONE_SHARD, oneTooMany)) {
                run.awaitSavesOfAll();
              }
            });
    var patient =
        new AnySize() {
          @Override
          public long overdueAt(long limit) {
            return Long.MAX_VALUE;
          }
        };
    new PlantedBug("waits for its turn for ever", "the log is bounded", 1)
        .assertCaught(3, seed -> saveForEver(seed, patient));
  }

  /** A cluster under load, and the checks of its saves. Replicas are named node/shard. */
  private static final class Run implements Invariant, AutoCloseable {
    final World world;
    final Cluster cluster;
    final Workload workload;
    private final Scenario scenario;
    private final Set<String> saving = new TreeSet<>();
    private final Set<String> saved = new TreeSet<>();
    private final Map<String, Integer> entries = new TreeMap<>(); // since the last save began
    Duration saveTime = Duration.ofMillis(700);
    boolean isHealthy = true;
    int begun;
    int avoided;

    Run(long seed, Scenario of, SafetyRules rules) {
      scenario =
          new Scenario(
                  of.nodes(),
                  of.replicas(),
                  of.shards(),
                  1,
                  of.trouble(),
                  of.durability(),
                  of.beside(),
                  Bug.of("turns", rules))
              .onDisk();
      world = new World(seed, RunTrace.ofHash());
      var coverage = new Coverage();
      var watchers = new Watchers(world, coverage, scenario.bug().lossRules());
      var limit = ConfigFactory.parseString("memdi.raft.snapshot.log-entries = " + LOG_ENTRIES);
      cluster = new Cluster(world, scenario, watchers, false, limit);
      cluster.checkAlso(this);
      cluster.onDeath(life -> forget(life.id().name() + "/"));
      cluster.remind();
      await(() -> cluster.isWhole(scenario.replicas()));
      workload =
          new Workload(world, cluster, scenario, HistoryRecorder.plain(world::nanos), coverage);
    }

    void await(BooleanSupplier condition) {
      assertThat(world.runUntil(condition, Duration.ofMinutes(5)))
          .as(() -> "saved: %s, entries: %s".formatted(saved, entries))
          .isTrue();
    }

    SimNode awaitFirstSaver() {
      await(() -> !saving.isEmpty());
      return world.node(savingNodes().getFirst());
    }

    void awaitSavesOfAll() {
      saved.clear();
      await(() -> saved.size() == scenario.replicas() * scenario.shards());
    }

    WithheldMessages withholdClaims(String toNodes) {
      return world.withhold((node, _, message) ->
          node.name().startsWith(toNodes)
              && message instanceof Replicator.FromPeer it
              && it.message() instanceof Message.SaveClaim);
    }

    /** The faults begin with a turn, while other replicas wait. */
    void injectFaults() {
      SimNode saver = awaitFirstSaver();
      isHealthy = false;
      Duration length = Duration.ofSeconds(10);
      var nemesis = new Nemesis(world, cluster::start).target(() -> Optional.of(saver));
      nemesis.play(
          FaultScript.draw(
              FaultPlan.of(length)
                  .without(FaultKind.CLOCK_STEP)
                  .lasting(Duration.ofMillis(10), Duration.ofSeconds(4)),
              world.nodes().stream().map(SimNode::name).toList(),
              world.random().split()));
      saver.disks().troubles().failForces(0.1);
      world.run(length);
      saver.disks().troubles().failForces(0);
      nemesis.heal();
      await(() -> cluster.isWhole(scenario.replicas()));
      world.run(Duration.ofSeconds(5)); // replicas install the snapshots of their leaders
      await(saving::isEmpty);
      isHealthy = true;
    }

    private List<String> savingNodes() {
      return saving.stream().map(it -> it.substring(0, it.indexOf('/'))).distinct().toList();
    }

    private void forget(String replicas) {
      saving.removeIf(it -> it.startsWith(replicas));
      entries.keySet().removeIf(it -> it.startsWith(replicas));
    }

    @Override
    public void suspended(int shard, String node, Throwable cause) {
      forget(node + "/" + shard);
    }

    @Override
    public void saving(int shard, String node, boolean isSaving) {
      String replica = node + "/" + shard;
      if (!isSaving) {
        if (saving.remove(replica)) {
          saved.add(replica);
        }
        return;
      }
      begun++;
      saving.add(replica);
      entries.remove(replica);
      WithheldMessages end =
          world.withhold(
              (at, _, message) -> at.name().equals(node) && message instanceof SaveSnapshotSuccess);
      int incarnation = world.node(node).incarnation();
      world.schedule(
          saveTime,
          () -> {
            end.passLaterOnes();
            if (world.node(node).alive() && world.node(node).incarnation() == incarnation) {
              end.heal();
            }
          });
      Invariant.require(
          !isHealthy || savingNodes().size() <= scenario.replicas() / 2,
          "a majority is free, but these save: %s",
          saving);
    }

    @Override
    public void stepped(int shard, RaftCore before, Input input, StepResult step, Replicas all) {
      avoided += input instanceof Input.Propose it && !it.saving().isEmpty() ? 1 : 0;
      String replica = before.self().name() + "/" + shard;
      for (DurableChange change : step.persist()) {
        if (change instanceof DurableChange.EntriesAppended appended) {
          int count = entries.merge(replica, appended.entries().size(), Integer::sum);
          Invariant.require(
              count <= MAX_ENTRIES || saving.contains(replica),
              "the log is bounded, but %s has %d entries",
              replica,
              count);
        }
      }
    }

    @Override
    public void close() {
      world.close();
    }
  }
}
