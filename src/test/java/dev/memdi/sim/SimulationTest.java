package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Durability;
import dev.memdi.sim.engine.RunTrace;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Simulated clusters under faults: every seed must pass. A failure names its seed; {@code
 * -Dsim.seed=SEED} runs that one alone, {@code -Dsim.seeds=N} the first N.
 */
@Execution(ExecutionMode.CONCURRENT)
class SimulationTest {
  private static final Coverage COVERAGE = new Coverage();
  private static final int QUICK_SEEDS = 1;
  private static final int NEW_SEEDS = 3;
  private static final int ALL_SEEDS = 120;

  static LongStream seeds() {
    return withNewSeeds(Seeds.fixed(0, ALL_SEEDS));
  }

  static LongStream fewerSeeds() {
    return withNewSeeds(Seeds.fixed(0, ALL_SEEDS).filter(seed -> seed % 3 == 0));
  }

  /** The fixed seeds take all rare paths. The seeds of the build try new schedules. */
  private static LongStream withNewSeeds(LongStream fixed) {
    return LongStream.concat(fixed, Seeds.any(QUICK_SEEDS, NEW_SEEDS)).distinct();
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void threeNodes(long seed) {
    run(seed, Scenario.threeNodes());
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("fewerSeeds")
  @Tag("long")
  void fiveVoters(long seed) {
    run(seed, Scenario.fiveVoters());
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("fewerSeeds")
  @Tag("long")
  void threeVotersAndTwoSpareNodes(long seed) {
    run(seed, Scenario.withSpares());
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("fewerSeeds")
  void threeNodesWithDisks(long seed) {
    run(seed, Scenario.threeNodes().onDisk());
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("fewerSeeds")
  @Tag("long")
  void threeVotersAndTwoSpareNodesWithDisks(long seed) {
    run(seed, Scenario.withSpares().onDisk());
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("fewerSeeds")
  @Tag("long")
  void threeNodesWhoseDisksLagBehind(long seed) {
    run(seed, lagging());
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("fewerSeeds")
  @Tag("long")
  void aKeyspaceInMemoryBesideOneOnDisk(long seed) {
    run(seed, Scenario.threeNodes().onDisk().beside(Durability.MEMORY));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("fewerSeeds")
  @Tag("long")
  void aKeyspaceOnDiskBesideOneWhoseDisksLagBehind(long seed) {
    run(seed, lagging().beside(Durability.SYNC));
  }

  /** Graceful restarts add to the other faults here, so a majority is up for less of the time. */
  private static Scenario lagging() {
    return Scenario.threeNodes().lagging().withTroubleFor(Duration.ofSeconds(40));
  }

  private static void run(long seed, Scenario scenario) {
    try (Simulation simulation = new Simulation(seed, scenario)) {
      Simulation.Report report = simulation.run();
      synchronized (COVERAGE) {
        COVERAGE.addAll(report.coverage());
      }
      assertThat(report.done()).isGreaterThan(50);
    }
  }

  /** Runs that never took the rare paths are not taken for a pass. */
  @AfterAll
  static void theRarePathsWereTaken() {
    if (Seeds.areAll(QUICK_SEEDS, ALL_SEEDS)) {
      for (String path : RARE_PATHS) {
        assertThat(COVERAGE.of(path)).as(path).isPositive();
      }
    }
  }

  private static final List<String> RARE_PATHS =
      List.of(
          "append rejected",
          "balancer deposed",
          "balancer died",
          "stepped down",
          "log compacted",
          "log truncated",
          "write removed",
          "bit rot",
          "log failed",
          "log given up",
          "log set aside",
          "members changed",
          "graceful stop",
          "plan refused",
          "reads by read index",
          "reads dropped",
          "reads past the actors",
          "reads under lease",
          "reads wait for an offer",
          "follower commits",
          "entries deferred",
          "regained",
          "removed while it runs",
          "snapshot installed",
          "step refused",
          "steps done under a watch",
          "steps refused",
          "transfer",
          "write sent through another node");

  @Test
  void oneSeedTwiceIsOneRun() {
    assertThat(trace(7)).isEqualTo(trace(7)).isNotEqualTo(trace(8));
  }

  /** Names of snapshots, times and writers of events, and whatever else is written. */
  @Test
  @Tag("long")
  void oneSeedTwiceLeavesTheSameFilesOnItsDisks() {
    Left once = left(7);
    Left again = left(7);

    assertThat(once.files().keySet()).anyMatch(name -> name.contains(": snapshot-"));
    assertThat(again.files().keySet()).isEqualTo(once.files().keySet());
    assertThat(again.trace()).isEqualTo(once.trace());
    once.files()
        .forEach((name, bytes) -> assertThat(again.files().get(name)).as(name).isEqualTo(bytes));
  }

  private record Left(String trace, Map<String, byte[]> files) {}

  private static Left left(long seed) {
    Scenario scenario = Scenario.threeNodes().onDisk();
    try (Simulation simulation = new Simulation(seed, scenario, RunTrace.ofLines())) {
      simulation.run();
      return new Left(simulation.trace(), simulation.files());
    }
  }

  private static String trace(long seed) {
    try (Simulation simulation = new Simulation(seed, Scenario.threeNodes(), RunTrace.ofLines())) {
      simulation.run();
      return simulation.trace();
    }
  }
}
