package dev.memdi.sim;

import dev.memdi.api.Durability;
import dev.memdi.sim.TransactionClients.Checked;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Reshards while all kinds of clients work. {@code -Dsim.seed=SEED} runs one seed alone. */
@Tag("long")
class ReshardingSimulationTest {
  private static final Scenario THREE = Scenario.threeNodes();

  /** The seed modulo their number selects one. */
  private static final List<Scenario> SCENARIOS =
      List.of(
          THREE,
          THREE.onDisk(),
          Scenario.withSpares(),
          THREE.onDisk().with(Scenario.Tables.IN_ENGINE),
          THREE.lagging().with(Scenario.Tables.MIXED),
          Scenario.withSpares().onDisk(),
          THREE.ofOneShard().beside(Durability.SYNC));

  static LongStream seeds() {
    return Seeds.any(2, 4);
  }

  static Scenario scenarioOf(long seed) {
    return SCENARIOS.get(Math.floorMod(seed, SCENARIOS.size()));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void invariantsHoldUnderAllFaults(long seed) {
    // With the same first seed, InterruptedReshardingTest has the three scenarios before these.
    try (Simulation simulation = Simulation.withReshardings(seed, scenarioOf(seed + 3))) {
      var _ = simulation.withTransactions(Checked.ALL).run();
    }
  }
}
