package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.NodeId;
import dev.memdi.sim.engine.SimNode;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** In memory, one of three voters dies, and an operator removes another one at the same moment. */
@Tag("long")
class RemovalAfterDeathTest {
  @ParameterizedTest(name = "seed {0}")
  @MethodSource("dev.memdi.sim.ScriptedRun#seeds")
  void leaderKeepsTheVoterThatItNeeds(long seed) {
    Scenario scenario = Scenario.threeNodes().ofOneShard();
    assertThat(ScriptedRun.run(scenario, seed, RemovalAfterDeathTest::course)).isPositive();
  }

  private static void course(ScriptedRun it) {
    SimNode leader = it.cluster.leaderOf(0).orElseThrow();
    List<SimNode> followers = it.world.nodes().stream().filter(node -> node != leader).toList();
    NodeId removed = it.cluster.life(followers.getLast()).orElseThrow().id();

    followers.getFirst().kill();
    it.cluster.unwant(removed);
    it.world.run(Duration.ofSeconds(1));

    assertThat(it.cluster.voters(0)).contains(removed.name());
    it.cluster.wantAgain(removed);
    it.world.run(Duration.ofMillis(200));
    it.cluster.start(followers.getFirst());
  }
}
