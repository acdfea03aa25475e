package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.sim.engine.SimNode;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A shard's preferred leader pauses every few seconds. The others elect a new leader each time, and
 * each transfer back exposes the clients to the next pause.
 */
@Tag("long")
class SlowLeaderTest {
  private static final int PAUSES = 12;
  private static final Duration BETWEEN = Duration.ofSeconds(6);
  private static final Duration PAUSE = Duration.ofMillis(2_500);

  /** The time after which the node may lead again. */
  private static final Duration CALM = Duration.ofMinutes(4);

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("dev.memdi.sim.ScriptedRun#seeds")
  void itLeadsAgainOnlyNowAndThen(long seed) {
    ScriptedRun.run(
        Scenario.threeNodes().ofOneShard().withoutClients(),
        seed,
        it -> {
          SimNode slow = it.world.nodes().getFirst();
          it.await(slow + " leads", () -> leads(it, slow));
          int interrupted = 0;
          for (int i = 0; i < PAUSES; i++) {
            it.world.run(BETWEEN);
            interrupted += leads(it, slow) ? 1 : 0;
            slow.pause();
            it.world.run(PAUSE);
            slow.resume();
          }
          assertThat(interrupted).as("interrupted").isLessThanOrEqualTo(PAUSES / 2);

          it.world.run(CALM);
          assertThat(leads(it, slow)).as("it leads, now that it is well").isTrue();
        });
  }

  private static boolean leads(ScriptedRun it, SimNode node) {
    return it.cluster.leaderOf(0).filter(node::equals).isPresent();
  }
}
