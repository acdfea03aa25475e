package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.api.NodeId;
import dev.memdi.raft.core.SafetyRules;
import dev.memdi.sim.engine.Disturbance;
import dev.memdi.sim.engine.LinkProfile;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.SimulationFailure;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The leader dies while messages take long, so that several others ask for votes before they hear
 * of each other.
 */
class SplitVoteTest {
  private static final Scenario SCENARIO = Scenario.fiveVoters().withoutClients();

  private static final LinkProfile SLOW =
      LinkProfile.PERFECT.withDelay(Duration.ofMillis(100), Duration.ofMillis(200));

  private static final Bug VOTES_TWICE =
      Bug.of(
          "votes twice in a term",
          new SafetyRules() {
            @Override
            public boolean mayVoteFor(NodeId candidate, Optional<NodeId> alreadyVotedFor) {
              return true;
            }
          });

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("dev.memdi.sim.ScriptedRun#seeds")
  void someoneIsElectedInTheEnd(long seed) {
    assertThat(ScriptedRun.run(SCENARIO, seed, SplitVoteTest::course)).isPositive();
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("dev.memdi.sim.ScriptedRun#seeds")
  void itIsNoticedIfTheyVoteForEachOtherToo(long seed) {
    assertThatThrownBy(
            () -> ScriptedRun.run(SCENARIO.with(VOTES_TWICE), seed, SplitVoteTest::course))
        .isInstanceOf(SimulationFailure.class)
        .hasMessageContaining(" votes for ");
  }

  private static void course(ScriptedRun it) {
    SimNode leader = it.cluster.leaderOf(0).orElseThrow();
    Disturbance delay = it.world.network().worsen(SLOW);
    leader.kill();
    it.await(() -> it.cluster.leaderOf(0).isPresent());
    delay.heal();
    it.cluster.start(leader);
  }
}
