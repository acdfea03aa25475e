package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.store.StoreRules;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Pipelines over three shards under faults. Their commands take effect in order. */
@Tag("long")
class PipelineSimulationTest {
  private static final Scenario QUIET = Scenario.threeNodes().ofShards(3).withoutClients();

  /** The seed modulo their number selects one. */
  private static final List<Scenario> SCENARIOS =
      List.of(
          QUIET,
          QUIET.onDisk(),
          Scenario.withSpares().ofShards(3).withoutClients(),
          Scenario.threeNodes().ofShards(3).onDisk().with(Scenario.Tables.IN_ENGINE));

  static LongStream seeds() {
    return Seeds.any(SCENARIOS.size(), 2 * SCENARIOS.size());
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void takeEffectInOrder(long seed) {
    run(seed, SCENARIOS.get(Math.floorMod(seed, SCENARIOS.size())), true);
  }

  @Test
  void shardsThatExecuteTheirPartsSideBySideAreNoticed() {
    assertCaught(QUIET, false);
  }

  @Test
  void setsThatLockNoKeysAreNoticed() {
    StoreRules bent =
        new StoreRules() {
          @Override
          public boolean locksBlindSets() {
            return false;
          }
        };
    assertCaught(QUIET.with(Bug.of("blind sets lock no keys", bent)), true);
  }

  private static void assertCaught(Scenario scenario, boolean ordered) {
    assertThatThrownBy(
            () -> LongStream.rangeClosed(1, 10).forEach(seed -> run(seed, scenario, ordered)))
        .hasStackTraceContaining("a pipeline took effect out of order");
  }

  private static void run(long seed, Scenario scenario, boolean ordered) {
    try (Simulation simulation = new Simulation(seed, scenario)) {
      simulation.with((world, cluster) -> new PipelineClients(world, cluster, ordered)).run();
    }
  }
}
