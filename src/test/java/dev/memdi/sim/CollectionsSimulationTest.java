package dev.memdi.sim;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Hashes under faults: none of their fields is lost, and replicas stay equal. {@code
 * -Dsim.seed=SEED} runs one seed alone.
 */
class CollectionsSimulationTest {

  static LongStream seeds() {
    return Seeds.fixed(1, 3, 12);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void inMemory(long seed) {
    run(seed, Scenario.threeNodes());
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  @Tag("long")
  void onDisk(long seed) {
    run(seed, Scenario.threeNodes().onDisk());
  }

  private static void run(long seed, Scenario scenario) {
    try (Simulation simulation = new Simulation(seed, scenario)) {
      var _ = simulation.withFieldWriters().run();
    }
  }
}
