package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.raft.core.DurableChange;
import dev.memdi.raft.core.DurableState;
import dev.memdi.raft.core.SafetyRules;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.SimulationFailure;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A follower stops gracefully and restarts. Later it loses power, and with it entries that only it
 * had acknowledged to the leader. The leader is isolated, and the third node needs a vote.
 */
@Tag("long")
class StaleGracefulStopTest {
  private static final Scenario SCENARIO = Scenario.threeNodes().ofOneShard().lagging();
  private static final Duration CATCH_UP = Duration.ofMillis(500);
  private static final Duration WRITES = Duration.ofMillis(500);
  private static final Duration LONG_ENOUGH_TO_BE_ELECTED = Duration.ofSeconds(3);

  private static final Bug TRUSTS_ANY_STOP =
      Bug.of(
          "mistakes an earlier graceful stop for its last stop",
          new SafetyRules() {
            @Override
            public boolean mustPersist(DurableChange change) {
              return !(change instanceof DurableChange.Exposed);
            }

            @Override
            public DurableState kept(
                DurableState state) { // otherwise a snapshot would hide the bug
              return new DurableState(
                  state.created(),
                  state.discarded(),
                  state.term(),
                  state.vote(),
                  state.log(),
                  false);
            }
          });

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("dev.memdi.sim.ScriptedRun#seeds")
  void noReplicaWithAShorterLogIsElected(long seed) {
    assertThat(ScriptedRun.run(SCENARIO, seed, StaleGracefulStopTest::course)).isGreaterThan(50);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("dev.memdi.sim.ScriptedRun#seeds")
  void itIsNoticedIfItDoes(long seed) {
    assertThatThrownBy(() ->
            ScriptedRun.run(SCENARIO.with(TRUSTS_ANY_STOP), seed, StaleGracefulStopTest::course))
        .isInstanceOf(SimulationFailure.class)
        .message()
        .containsAnyOf("and had acknowledged", "without committed");
  }

  private static void course(ScriptedRun it) {
    SimNode first = it.cluster.leaderOf(0).orElseThrow();
    SimNode forgets =
        it.world.nodes().stream().filter(node -> node != first).findAny().orElseThrow();
    it.cluster.stop(forgets, () -> {});
    it.await(() -> !forgets.alive());
    it.cluster.start(forgets);
    it.await(() -> it.cluster.isWhole(3));
    it.world.run(CATCH_UP);

    SimNode leader = it.cluster.leaderOf(0).orElseThrow();
    List<SimNode> others =
        it.world.nodes().stream().filter(node -> node != leader && node != forgets).toList();
    it.world.network().split(Set.of(others.getFirst()));
    forgets.disks().troubles().extraDelay(Duration.ofSeconds(10));
    it.write(it.cluster.life(leader).orElseThrow(), 3); // all clients may wait for the third node
    it.world.run(WRITES);
    forgets.kill();
    forgets.disks().troubles().extraDelay(Duration.ZERO);
    it.world.network().heal();
    it.world.network().split(Set.of(leader));
    it.cluster.start(forgets);
    it.world.run(LONG_ENOUGH_TO_BE_ELECTED);
    it.world.network().heal();
  }
}
