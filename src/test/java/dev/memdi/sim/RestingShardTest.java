package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.NodeId;
import dev.memdi.api.Seats;
import dev.memdi.node.NodeGuardian;
import dev.memdi.sim.engine.SimNode;
import java.time.Duration;
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Leadership moves to the preferred node even if the shard is idle. */
class RestingShardTest {
  private static final Scenario SCENARIO = Scenario.fiveVoters().ofOneShard().withoutClients();
  private static final Duration RESTED = Duration.ofSeconds(20);

  /** The simulator resends its state every 2 seconds, while real nodes get it only once. */
  private static final Duration BEFORE_REMINDED = Duration.ofSeconds(1);

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("dev.memdi.sim.ScriptedRun#seeds")
  void leadershipGoesToTheNodeInTurn(long seed) {
    ScriptedRun.run(SCENARIO, seed, it -> isLedBy(it, it.world.nodes().getFirst()));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("dev.memdi.sim.ScriptedRun#seeds")
  @Tag("long")
  void leadershipGoesToTheAssignedLeader(long seed) {
    ScriptedRun.run(
        SCENARIO,
        seed,
        it -> {
          it.world.run(RESTED);
          SimNode next =
              it.world.nodes().stream()
                  .filter(node -> it.cluster.leaderOf(0).filter(node::equals).isEmpty())
                  .findFirst()
                  .orElseThrow();
          Seats assigned = new Seats(it.cluster.voters(0), next.name());
          it.cluster
              .lives()
              .forEach(life ->
                  life.guardian()
                      .tell(
                          new NodeGuardian.AssignmentsChanged(
                              Map.of(0, assigned), new TreeSet<>())));
          isLedBy(it, next);
        });
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("dev.memdi.sim.ScriptedRun#seeds")
  void replicaGoesThatAnOperatorRemoves(long seed) {
    ScriptedRun.run(
        SCENARIO,
        seed,
        it -> {
          it.world.run(RESTED);
          SimNode leader = it.cluster.leaderOf(0).orElseThrow();
          NodeId removed =
              it.cluster.lives().stream()
                  .map(Cluster.Life::id)
                  .filter(id -> !id.name().equals(leader.name()))
                  .findFirst()
                  .orElseThrow();
          it.cluster.unwant(removed);
          assertThat(
                  it.world.runUntil(
                      () -> !it.cluster.voters(0).contains(removed.name()), BEFORE_REMINDED))
              .as("%s has no replica", removed)
              .isTrue();
          it.cluster.wantAgain(removed);
        });
  }

  private static void isLedBy(ScriptedRun it, SimNode node) {
    it.await(node + " leads", () -> it.cluster.leaderOf(0).filter(node::equals).isPresent());
  }
}
