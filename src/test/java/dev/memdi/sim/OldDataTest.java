package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.raft.core.SafetyRules;
import dev.memdi.raft.core.VoteRequest;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.SimulationFailure;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A node is down for so long that the others have compacted the entries that it lacks. It returns
 * with its old data just after the others have stopped, and one of them returns too. Together they
 * are a majority, and either may ask for votes first.
 */
class OldDataTest {
  private static final Scenario SCENARIO =
      Scenario.threeNodes().ofOneShard().onDisk().withoutClients();

  /** More than any log keeps. */
  private static final int WRITES = 200;

  /** The first candidate is random in each election. */
  private static final int ELECTIONS = 10;

  private static final Bug TRUSTS_OLD_DATA =
      Bug.of(
          "elects a node whatever its log lacks",
          new SafetyRules() {
            @Override
            public boolean isUpToDate(VoteRequest voteRequest, long lastTerm, long lastIndex) {
              return true;
            }
          });

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("dev.memdi.sim.ScriptedRun#seeds")
  @Tag("long")
  void itNeverWins(long seed) {
    assertThat(ScriptedRun.run(SCENARIO, seed, OldDataTest::course)).isGreaterThan(WRITES);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("dev.memdi.sim.ScriptedRun#seeds")
  void itIsNoticedIfItDoes(long seed) {
    assertThatThrownBy(
            () -> ScriptedRun.run(SCENARIO.with(TRUSTS_OLD_DATA), seed, OldDataTest::course))
        .isInstanceOf(SimulationFailure.class)
        .hasMessageContaining("without committed");
  }

  private static void course(ScriptedRun it) {
    SimNode leader = it.cluster.leaderOf(0).orElseThrow();
    List<SimNode> others = it.world.nodes().stream().filter(node -> node != leader).toList();
    SimNode old = others.getFirst();
    SimNode witness = others.getLast();
    old.kill();
    long before = it.cluster.committed(0);
    it.write(it.cluster.life(leader).orElseThrow(), WRITES);
    it.await(() -> it.cluster.committed(0) >= before + WRITES);

    leader.kill();
    it.cluster.start(old);
    for (int i = 0; i < ELECTIONS; i++) {
      witness.kill();
      it.cluster.start(witness);
      it.await(() -> it.cluster.leaderOf(0).isPresent());
    }
    it.cluster.start(leader);
  }
}
