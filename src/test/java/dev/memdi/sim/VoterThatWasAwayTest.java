package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.api.NodeId;
import dev.memdi.raft.core.ReplicaIdentity;
import dev.memdi.raft.core.SafetyRules;
import dev.memdi.sim.engine.Disturbance;
import dev.memdi.sim.engine.LinkProfile;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.SimulationFailure;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Two of five voters get their invitations late. Meanwhile a third voter is isolated, and the two
 * are removed. Then their invitations arrive, and the third voter still treats them as members. If
 * they accepted that, the three would be a majority.
 */
@Tag("long")
class VoterThatWasAwayTest {
  private static final Scenario SCENARIO = Scenario.fiveVoters().ofOneShard().withoutClients();
  private static final Duration LONG_ENOUGH_TO_BE_INVITED = Duration.ofSeconds(8);
  private static final Duration LONG_ENOUGH_TO_BE_ELECTED = Duration.ofSeconds(10);

  private static final LinkProfile LATE =
      LinkProfile.PERFECT.withDelay(Duration.ofSeconds(15), Duration.ofSeconds(15));

  private static final Bug REVIVES_THE_REMOVED =
      Bug.of(
          "accepts messages for its removed predecessor",
          new SafetyRules() {
            @Override
            public boolean isMeantFor(NodeId to, NodeId self) {
              return ReplicaIdentity.isOf(to, self);
            }
          });

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("dev.memdi.sim.ScriptedRun#seeds")
  void removedReplicasElectNobody(long seed) {
    assertThat(ScriptedRun.run(SCENARIO, seed, VoterThatWasAwayTest::course)).isPositive();
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("dev.memdi.sim.ScriptedRun#seeds")
  void itIsNoticedIfTheyDo(long seed) {
    assertThatThrownBy(() ->
            ScriptedRun.run(SCENARIO.with(REVIVES_THE_REMOVED), seed, VoterThatWasAwayTest::course))
        .isInstanceOf(SimulationFailure.class)
        .hasMessageContaining("and was in term");
  }

  private static void course(ScriptedRun it) {
    SimNode first = it.world.nodes().getFirst(); // leadership may go to it at any time
    List<SimNode> removed =
        it.world.nodes().stream()
            .filter(node -> node != first && !leads(it, node))
            .limit(2)
            .toList();
    it.world.network().profile(LinkProfile.LAN.withReordering()); // later messages overtake them
    Disturbance delay = it.world.network().worsen((_, to) -> removed.contains(to), LATE);
    it.world.run(LONG_ENOUGH_TO_BE_INVITED);
    delay.heal();

    SimNode away =
        it.world.nodes().stream()
            .filter(node -> !removed.contains(node) && !leads(it, node))
            .findFirst()
            .orElseThrow();
    it.world.network().split(Set.of(away));
    removed.forEach(node -> it.cluster.unwant(process(it, node)));
    it.await(() -> removed.stream().noneMatch(node -> hasReplica(it, node)));
    it.world.run(Duration.ofNanos(LATE.maxDelayNanos()));

    it.world.network().heal();
    it.world.network().split(Set.of(away, removed.getFirst(), removed.getLast()));
    it.world.run(LONG_ENOUGH_TO_BE_ELECTED);
    it.world.network().heal();
    removed.forEach(node -> it.cluster.wantAgain(process(it, node)));
  }

  private static boolean leads(ScriptedRun it, SimNode node) {
    return it.cluster.leaderOf(0).filter(node::equals).isPresent();
  }

  private static NodeId process(ScriptedRun it, SimNode node) {
    return it.cluster.life(node).orElseThrow().id();
  }

  private static boolean hasReplica(ScriptedRun it, SimNode node) {
    return it.cluster.replicaOn(0, node.name()).isPresent();
  }
}
