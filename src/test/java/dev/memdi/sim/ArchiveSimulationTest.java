package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Request;
import dev.memdi.raft.core.SafetyRules;
import dev.memdi.raft.core.log.Log;
import dev.memdi.raft.core.log.LogPosition;
import dev.memdi.recovery.archive.ArchivePolicy;
import dev.memdi.recovery.archive.ArchiveRules;
import dev.memdi.routing.Router;
import dev.memdi.sim.engine.DiskFaultPlan;
import dev.memdi.sim.engine.DiskFaultScript;
import dev.memdi.sim.engine.DiskNemesis;
import dev.memdi.sim.engine.Nemesis;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.invariant.RevisionsOnlyGrow;
import dev.memdi.store.StoreRules;
import dev.memdi.testing.PlantedBug;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * An archiver beside transfers and plain writes. Every listed point must restore, equal the
 * snapshots that were opened for it, and be from one point in time. {@code -Dsim.seed=SEED} runs
 * one seed alone.
 */
@Tag("long")
class ArchiveSimulationTest {
  private static final Scenario SCENARIO = Scenario.threeNodes().ofShards(Bank.SHARDS);

  /** Logs that are long enough for an archiver that keeps up. */
  private static final String ROOMY =
      "memdi.raft.snapshot { memory-log-bytes = 1MiB, log-entries = 100000, chunk-bytes = 2KiB }";

  static LongStream seeds() {
    return Seeds.any(1, 3);
  }

  /** Nodes, disks, the archiver and its store fail. At times a second archiver runs. */
  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void everyListedPointRestoresUnderFaults(long seed) throws IOException {
    List<Scenario> all =
        List.of(SCENARIO, SCENARIO.onDisk(), SCENARIO.onDisk().with(Scenario.Tables.IN_ENGINE));
    Scenario scenario = all.get(Math.floorMod(seed, all.size()));
    try (ArchiveRun run = new ArchiveRun(seed, scenario, "")) {
      Cluster cluster = run.bank.cluster;
      Nemesis nemesis = run.bank.playFaults(scenario);
      DiskNemesis disks =
          new DiskNemesis(run.world, cluster::start)
              .mayLosePower(cluster::mayDie)
              .mayAllLosePower(true);
      if (scenario.isOnDisk()) {
        List<String> names = run.world.nodes().stream().map(SimNode::name).toList();
        disks.play(
            DiskFaultScript.draw(
                DiskFaultPlan.of(scenario.trouble()), names, run.world.random().split()));
      }
      run.play();
      run.store.failsOneIn = 20;
      SimArchiver first = run.startArchiver();
      SimArchiver second = first;
      for (long end = run.now() + scenario.trouble().toMillis(); run.now() < end; ) {
        run.world.run(Duration.ofMillis(run.world.random().nextInt(4_000)));
        run.check();
        run.retain();
        second.kill();
        if (run.world.random().nextBoolean()) {
          first.kill();
        }
        second = first;
        first = run.startArchiver();
      }
      second.kill();
      first.kill();
      nemesis.heal();
      disks.heal();
      run.world.network().heal();
      run.store.failsOneIn = Integer.MAX_VALUE;
      SimArchiver last = run.startArchiver();
      for (int round = 0; round < 5; round++) {
        run.awaitCover(last);
      }
      assertThat(run.check()).isGreaterThanOrEqualTo(5);
    }
  }

  private static void runCalmly(Scenario scenario, ArchiveRules rules) throws IOException {
    try (ArchiveRun run = new ArchiveRun(1, scenario, ROOMY)) {
      run.rules = rules;
      run.bank.slowDownCoordinator();
      run.play();
      SimArchiver archiver = run.startArchiver();
      run.world.run(Duration.ofSeconds(8));
      assertThat(run.check()).isGreaterThan(10);
      run.retain();
      run.retain();
      assertThat(run.check()).isPositive();
      assertThat(archiver.gaps).isZero();
    }
  }

  @Test
  void withoutFaultsThereIsNoGap() throws IOException {
    runCalmly(SCENARIO, ArchiveRules.SOUND);
  }

  @Test
  void revisionsThatAreReadWithoutThePauseAreNoticed() {
    StoreRules bent =
        new StoreRules() {
          @Override
          public boolean pausesForBackups() {
            return false;
          }
        };
    assertThatThrownBy(() -> runCalmly(SCENARIO.with(Bug.of("no pause", bent)), ArchiveRules.SOUND))
        .hasStackTraceContaining("is from one point in time");
  }

  @Test
  void aPointThatIsStoredBeforeItsEntriesIsNoticed() {
    ArchiveRules bent =
        new ArchiveRules() {
          @Override
          public boolean hasEntriesFor(long pointIndex, long followedIndex) {
            return true;
          }
        };
    assertCaught(
        new PlantedBug("a point precedes its entries", "every listed point restores", 0),
        seed -> runWithOneBase(seed, bent));
  }

  /** A point with a base of its own needs no entries. */
  private static void runWithOneBase(long seed, ArchiveRules rules) throws IOException {
    try (ArchiveRun run = new ArchiveRun(seed, SCENARIO, ROOMY)) {
      run.rules = rules;
      run.policy = new ArchivePolicy(Duration.ofMillis(400), Duration.ofHours(1), 600, 1 << 30);
      run.play();
      var _ = run.startArchiver();
      run.world.run(Duration.ofSeconds(8));
      assertThat(run.check()).isGreaterThan(10);
    }
  }

  private static void assertCaught(PlantedBug bug, ThrowingConsumer<Long> run) {
    bug.assertCaught(10, run::accept);
  }

  @Test
  void aBaseThatIsNewerThanItsPointIsNoticed() {
    ArchiveRules bent =
        new ArchiveRules() {
          @Override
          public Optional<Long> baseFor(long point, NavigableSet<Long> bases) {
            return Optional.of(bases.last());
          }
        };
    assertThatThrownBy(() -> runCalmly(SCENARIO, bent))
        .hasMessageContaining("every listed point restores");
  }

  @Test
  void retentionThatDeletesANeededBaseIsNoticed() {
    ArchiveRules bent =
        new ArchiveRules() {
          @Override
          public long firstKept(long base) {
            return base + 1;
          }
        };
    assertThatThrownBy(() -> runCalmly(SCENARIO, bent))
        .hasMessageContaining("retention keeps all points");
  }

  /** A node hears no answers of one leader, so it retries its writes across a base. */
  private static void retryWrites(Scenario scenario) throws IOException {
    try (ArchiveRun run = new ArchiveRun(1, scenario, ROOMY)) {
      Cluster cluster = run.bank.cluster;
      List<SimNode> leaders =
          IntStream.range(0, 3).mapToObj(n -> cluster.leaderOf(n).orElseThrow()).toList();
      run.onlyAt = cluster.life(leaders.get(0));
      var cut = run.world.network().cutOneWay(leaders.get(1), leaders.get(2));
      Router deaf = cluster.life(leaders.get(2)).orElseThrow().routers().byDefault();
      for (int key = 0; key < 10; key++) {
        var increment = new Operation.Increment(Key.utf8("#count" + key), 1);
        deaf.submit(
            new Request(increment, Ack.QUORUM, Consistency.LINEARIZABLE, Duration.ofSeconds(9)),
            _ -> {});
      }
      run.world.run(Duration.ofMillis(50));
      SimArchiver archiver = run.startArchiver();
      run.awaitCover(archiver);
      run.world.run(Duration.ofSeconds(2));
      cut.heal();
      run.awaitCover(archiver);
      assertThat(run.check()).isGreaterThan(1);
    }
  }

  @Test
  void aWriteThatIsRetriedAfterABaseCountsOnce() throws IOException {
    retryWrites(SCENARIO);
  }

  @Test
  void aBaseWithoutSessionsIsNoticed() {
    StoreRules bent =
        new StoreRules() {
          @Override
          public boolean snapshotsIncludeSessions() {
            return false;
          }
        };
    assertThatThrownBy(() -> retryWrites(SCENARIO.with(Bug.of("no sessions", bent))))
        .hasMessageContaining("a restored point equals its snapshots");
  }

  /** The archiver asks a leader that was cut off with a write that will be replaced. */
  private static void deposeLeader(Scenario scenario) throws IOException {
    try (ArchiveRun run = new ArchiveRun(1, scenario, ROOMY)) {
      SimNode leader = run.bank.cluster.leaderOf(0).orElseThrow();
      run.onlyAt = run.bank.cluster.life(leader);
      run.play();
      SimArchiver archiver = run.startArchiver();
      run.awaitCover(archiver);
      var cut = run.world.network().split(List.of(leader));
      for (int key = 0; key < 30; key++) {
        run.bank.submit(Operation.Set.of(Key.utf8("#lost" + key), Bytes.utf8("1")), () -> {});
      }
      run.world.run(Duration.ofSeconds(4));
      cut.heal();
      run.awaitCover(archiver);
      run.check();
      assertThat(archiver.gaps).as("gaps, though the archive has only committed entries").isZero();
    }
  }

  @Test
  void aChangeOfLeaderCausesNoGap() throws IOException {
    deposeLeader(SCENARIO);
  }

  @Test
  void uncommittedEntriesThatAreServedAreNoticed() {
    SafetyRules bent =
        new SafetyRules() {
          @Override
          public long endForReaders(Log log, long commit) {
            return log.lastIndex();
          }
        };
    assertThatThrownBy(() -> deposeLeader(SCENARIO.with(Bug.of("serves all entries", bent))))
        .hasMessageContaining("only committed entries");
  }

  /** The log in memory keeps a few dozen entries here, and far more are written in the pause. */
  @ParameterizedTest
  @CsvSource({"5, 0", "40, 1"})
  void leadersKeepTheEntriesOfAnArchiverThatRestartsSoon(int seconds, int gaps) throws IOException {
    try (ArchiveRun run = new ArchiveRun(1, SCENARIO, "")) {
      BooleanSupplier balanced =
          () ->
              IntStream.range(0, Bank.SHARDS)
                  .allMatch(shard ->
                      run.bank
                          .cluster
                          .leaderOf(shard)
                          .equals(Optional.of(run.world.nodes().get(shard))));
      assertThat(run.world.runUntil(balanced, Duration.ofMinutes(1)))
          .as("the leaders are where they stay, since a new one would not know the archiver")
          .isTrue();
      SimArchiver first = run.startArchiver();
      run.awaitCover(first);
      assertThat(run.world.runUntil(() -> first.logReads > 0, Duration.ofSeconds(10)))
          .as("the leaders know the archiver")
          .isTrue();
      first.kill();
      for (int write = 0; write < 400; write++) {
        run.bank.submit(new Operation.Increment(Key.utf8("#count"), 1), () -> {});
        run.world.run(Duration.ofMillis(10));
      }
      run.world.run(Duration.ofSeconds(seconds));
      SimArchiver second = run.startArchiver();
      run.awaitCover(second);
      assertThat(run.check()).isEqualTo(2);
      assertThat(second.gaps).isEqualTo(gaps);
    }
  }

  /** All nodes lose power, and with it entries that are in the archive. */
  private static void acceptLoss(Scenario scenario) throws IOException {
    try (ArchiveRun run =
        new ArchiveRun(
            1,
            scenario,
            ROOMY + "\nmemdi.cluster.on-majority-loss = continue\nmemdi.raft.flush.after = 1s")) {
      run.bank.watchers.checkOnly(new RevisionsOnlyGrow());
      run.checksTransactions = false; // a loss may tear them
      run.play();
      SimArchiver archiver = run.startArchiver();
      for (int failures = 0; failures < 3; failures++) {
        run.awaitCover(archiver);
        run.world.nodes().forEach(SimNode::kill);
        run.world.nodes().forEach(run.bank.cluster::start);
      }
      run.awaitCover(archiver);
      run.check();
      assertThat(archiver.gaps).isPositive();
    }
  }

  @Test
  void anAcceptedLossBeginsANewChain() throws IOException {
    acceptLoss(SCENARIO.lagging());
  }

  @Test
  void aLeaderThatComparesOnlyTheIndexIsNoticed() {
    SafetyRules bent =
        new SafetyRules() {
          @Override
          public boolean continuesAt(Log log, LogPosition position) {
            return log.holds(position.index());
          }
        };
    assertThatThrownBy(
            () -> acceptLoss(SCENARIO.lagging().with(Bug.of("compares the index", bent))))
        .hasMessageContaining("a restored point equals its snapshots");
  }

  private static void runTwoArchivers(long seed, boolean overwrites) throws IOException {
    try (ArchiveRun run = new ArchiveRun(seed, SCENARIO, ROOMY)) {
      run.store.overwrites = overwrites;
      run.play();
      SimArchiver first = run.startArchiver();
      run.awaitCover(first);
      SimArchiver second = run.startArchiver();
      run.world.run(Duration.ofSeconds(6));
      assertThat(run.check()).isGreaterThan(3);
      assertThat(List.of(first.isAlive(), second.isAlive())).containsExactlyInAnyOrder(true, false);
    }
  }

  @Test
  void oneOfTwoArchiversStops() throws IOException {
    runTwoArchivers(1, false);
  }

  @Test
  void anObjectThatIsOverwrittenIsNoticed() {
    assertCaught(
        new PlantedBug("an object is overwritten", "does not continue the segment before it", 1),
        seed -> runTwoArchivers(seed, true));
  }
}
