package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.sim.engine.SimNode;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** On busy machines, all followers of a leader may pause for more than a second. */
class SlowFollowersTest {
  private static final Duration PAUSE = Duration.ofMillis(1_400);

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("dev.memdi.sim.ScriptedRun#seeds")
  void theirLeaderWaitsForThem(long seed) {
    ScriptedRun.run(
        Scenario.threeNodes().ofOneShard().withoutClients(),
        seed,
        it -> {
          SimNode leader = it.cluster.leaderOf(0).orElseThrow();
          List<SimNode> followers =
              it.world.nodes().stream().filter(node -> node != leader).toList();
          followers.forEach(SimNode::pause);
          it.world.run(PAUSE);
          assertThat(it.cluster.leaderOf(0)).contains(leader);
          followers.forEach(SimNode::resume);
        });
  }
}
