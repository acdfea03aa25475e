package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.raft.core.SafetyRules;
import dev.memdi.raft.core.VoteRequest;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.SimulationFailure;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * An isolated leader appends more entries than its successor commits. Then the successor is
 * isolated. Of the two remaining nodes, one has the longer log, and the other has entries of a
 * later term.
 */
class LongerLogOfAnEarlierTermTest {
  private static final Scenario SCENARIO =
      Scenario.threeNodes().withoutClients().with(Bug.of("skips no indices", new CountsOn()));
  private static final int WRITES = 50;

  private static final Bug COMPARES_LENGTHS =
      Bug.of(
          "compares the length of logs, not their last terms",
          new CountsOn() {
            @Override
            public boolean isUpToDate(VoteRequest voteRequest, long lastTerm, long lastIndex) {
              return voteRequest.lastIndex() >= lastIndex;
            }
          });

  /**
   * Skips no indices, as in a log of release 0.1.0. With skips, the later log is always the longer
   * one.
   */
  private static class CountsOn implements SafetyRules {
    @Override
    public long termSkipsTo(long floor, long lastIndex, long silentMillis, boolean lossy) {
      return lastIndex + 1;
    }
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("dev.memdi.sim.ScriptedRun#seeds")
  void replicaWithTheLaterTermLeads(long seed) {
    assertThat(ScriptedRun.run(SCENARIO, seed, LongerLogOfAnEarlierTermTest::course)).isPositive();
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("dev.memdi.sim.ScriptedRun#seeds")
  void electionOfTheLongerLogIsCaught(long seed) {
    assertThatThrownBy(() ->
            ScriptedRun.run(
                SCENARIO.with(COMPARES_LENGTHS), seed, LongerLogOfAnEarlierTermTest::course))
        .isInstanceOf(SimulationFailure.class)
        .hasMessageContaining("without committed");
  }

  private static void course(ScriptedRun it) {
    SimNode first = it.cluster.leaderOf(0).orElseThrow();
    it.world.network().split(Set.of(first));
    Cluster.Life cutOff = it.cluster.life(first).orElseThrow();
    it.write(cutOff, WRITES);

    it.await(() -> it.cluster.leaderOf(0).filter(leader -> leader != first).isPresent());
    SimNode second = it.cluster.leaderOf(0).orElseThrow();
    it.world.run(Duration.ofMillis(200)); // in which it commits that it leads
    it.world.network().heal();
    it.world.network().split(Set.of(second));
    it.await(() -> it.cluster.leaderOf(0).filter(leader -> leader != second).isPresent());
    it.world.network().heal();
  }
}
