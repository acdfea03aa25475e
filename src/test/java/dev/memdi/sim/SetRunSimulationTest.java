package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.api.Outcome;
import dev.memdi.store.StoreRules;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs of sets under faults. Each is applied once, and all reads after its answer see it. */
@Tag("long")
class SetRunSimulationTest {

  static LongStream seeds() {
    return Seeds.any(1, 3);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void inMemory(long seed) {
    run(seed, Scenario.threeNodes());
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void onDisk(long seed) {
    run(seed, Scenario.threeNodes().onDisk());
  }

  @Test
  void aRetriedRunThatIsAppliedAgainIsNoticed() {
    StoreRules bent =
        new StoreRules() {
          @Override
          public boolean answersRetriesFromStored(Outcome kept) {
            return false;
          }
        };
    Scenario scenario = Scenario.threeNodes().withoutClients().with(Bug.of("runs repeats", bent));

    assertThatThrownBy(() -> LongStream.rangeClosed(1, 10).forEach(seed -> run(seed, scenario)))
        .hasMessageContaining("was written twice");
  }

  private static void run(long seed, Scenario scenario) {
    try (Simulation simulation = new Simulation(seed, scenario)) {
      simulation.with(SetRunClients::new).run();
    }
  }
}
