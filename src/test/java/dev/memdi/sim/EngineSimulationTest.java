package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.cluster.admission.AdmissionRules;
import dev.memdi.sim.Scenario.Tables;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Simulated clusters whose tables are in a storage engine, under all faults. The seed modulo five
 * selects the scenario. {@code -Dsim.seed=SEED} runs one seed alone, {@code -Dsim.seeds=N} the
 * first N.
 */
@Execution(ExecutionMode.CONCURRENT)
class EngineSimulationTest {
  private static final Coverage COVERAGE = new Coverage();
  private static final int QUICK_SEEDS = 1;
  private static final int ALL_SEEDS = 25;

  private static final List<String> RARE_PATHS =
      List.of(
          "backup checked",
          "changed to an engine",
          "engine failed",
          "engine fails to read",
          "engine fails to sync",
          "engine fails to write",
          "entries from disk",
          "graceful stop",
          "power cut after a transfer",
          "power cut in a flush",
          "power cut in a new store",
          "replica moves",
          "store given up",
          "transfer into memory");

  static LongStream seeds() {
    return Seeds.fixed(QUICK_SEEDS, ALL_SEEDS);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void nothingIsLostAndNothingIsLeftOver(long seed) {
    try (Simulation simulation = simulation(seed)) {
      Simulation.Report report = simulation.run();
      synchronized (COVERAGE) {
        COVERAGE.addAll(report.coverage());
      }
      assertThat(report.done()).isGreaterThan(50);
    }
  }

  private static Simulation simulation(long seed) {
    Scenario three = Scenario.threeNodes().onDisk().with(Tables.IN_ENGINE);
    return switch (Math.floorMod(seed, 5)) {
      case 1 -> withHashes(seed, three);
      case 2 -> withHashes(seed, three.lagging());
      case 3 -> withHashes(seed, Scenario.withSpares().onDisk().with(Tables.MIXED));
      case 4 -> withHashes(seed, three.with(Tables.MOVING_TO_ENGINE));
      default -> Simulation.withMixedUpDisks(seed, three.ofOneShard(), AdmissionRules.SOUND);
    };
  }

  private static Simulation withHashes(long seed, Scenario scenario) {
    return new Simulation(seed, scenario).withFieldWriters();
  }

  /** Runs that never took the rare paths are not taken for a pass. */
  @AfterAll
  static void theRarePathsWereTaken() {
    if (Seeds.areAll(QUICK_SEEDS, QUICK_SEEDS)) {
      List.of("flush", "transfer into an engine", "recovery from an engine")
          .forEach(path -> assertThat(COVERAGE.of(path)).as(path).isPositive());
    }
    if (Seeds.areAll(QUICK_SEEDS, ALL_SEEDS)) {
      RARE_PATHS.forEach(path -> assertThat(COVERAGE.of(path)).as(path).isPositive());
    }
  }
}
