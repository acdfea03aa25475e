package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.store.StoreRules;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A write that waits for the memory of clients is done once, under all faults. */
@Tag("long")
class LargeAnswersSimulationTest {
  private static final Scenario SCENARIO = Scenario.threeNodes().withoutClients();
  private static final Config SETTINGS =
      ConfigFactory.parseString(
          """
          memdi.node.client-memory = 1MiB
          pekko.remote.artery.advanced.maximum-frame-size = 4MiB
          """);

  static LongStream seeds() {
    return Seeds.any(1, 3, 10);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void writeIsDoneOnce(long seed) {
    run(seed, SCENARIO);
  }

  @Test
  void shardThatForgetsItsRefusalsIsNoticed() {
    StoreRules bent =
        new StoreRules() {
          @Override
          public boolean keepsRefusals() {
            return false;
          }
        };
    Scenario scenario = SCENARIO.with(Bug.of("forgets refusals", bent));

    assertThatThrownBy(() -> LongStream.rangeClosed(1, 30).forEach(seed -> run(seed, scenario)))
        .hasMessageFindingMatch("was done twice|RequestsCommitOnce");
  }

  private static void run(long seed, Scenario scenario) {
    try (Simulation simulation = new Simulation(seed, scenario, SETTINGS)) {
      simulation.with(LargeAnswerClients::new).run();
    }
  }
}
