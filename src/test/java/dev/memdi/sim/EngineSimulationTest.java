package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.sim.Scenario.Tables;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Simulated clusters whose tables are in a storage engine, under all faults. {@code
 * -Dsim.seed=SEED} runs one seed alone, {@code -Dsim.seeds=N} the first N.
 */
@Execution(ExecutionMode.CONCURRENT)
class EngineSimulationTest {
  private static final Coverage COVERAGE = new Coverage();
  private static final int QUICK_SEEDS = 1;
  private static final int ALL_SEEDS = 6;

  static LongStream seeds() {
    return Seeds.fixed(QUICK_SEEDS, ALL_SEEDS);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void threeNodes(long seed) {
    run(seed, Scenario.threeNodes().onDisk().with(Tables.IN_ENGINE));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void threeNodesWhoseDisksLagBehind(long seed) {
    run(seed, Scenario.threeNodes().lagging().with(Tables.IN_ENGINE));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void replicasMoveBetweenNodesThatDifferInEngine(long seed) {
    run(seed, Scenario.withSpares().onDisk().with(Tables.MIXED));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void nodesChangeFromMemoryToAnEngine(long seed) {
    run(seed, Scenario.threeNodes().onDisk().with(Tables.MOVING_TO_ENGINE));
  }

  private static void run(long seed, Scenario scenario) {
    try (Simulation simulation = new Simulation(seed, scenario)) {
      Simulation.Report report = simulation.withFieldWriters().run();
      synchronized (COVERAGE) {
        COVERAGE.addAll(report.coverage());
      }
      assertThat(report.done()).isGreaterThan(50);
    }
  }

  @AfterAll
  static void theRarePathsWereTaken() {
    for (String path : List.of("flush", "snapshot installed")) {
      assertThat(COVERAGE.of(path)).as(path).isPositive();
    }
  }
}
