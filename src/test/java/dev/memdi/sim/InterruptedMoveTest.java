package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.api.Seats;
import dev.memdi.node.NodeGuardian;
import dev.memdi.raft.core.SafetyRules;
import dev.memdi.sim.engine.SimNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A replica moves to another node, and one of the nodes that take part dies. */
class InterruptedMoveTest {
  private static final Scenario SCENARIO = Scenario.withSpares().ofOneShard().withoutClients();
  private static final Duration DEATH_IS_KNOWN = Duration.ofSeconds(6);
  private static final Duration WATCHED = Duration.ofSeconds(10);

  private static final Bug HAS_TWO_PLANS =
      Bug.of(
          "takes out the learner that it has added for another reason",
          new SafetyRules() {
            @Override
            public boolean mayAddAnyNode(boolean hasAssignment) {
              return true;
            }
          });

  /** Announces a move to some nodes. In production, the catalog announces it to all. */
  private interface Announcement {
    void tell(ScriptedRun it, SortedSet<String> assigned);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("dev.memdi.sim.ScriptedRun#seeds")
  void theNextLeaderEndsTheMove(long seed) {
    ScriptedRun.run(
        SCENARIO, seed, it -> leaderDies(it, (_, assigned) -> it.cluster.assign(0, assigned)));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("dev.memdi.sim.ScriptedRun#seeds")
  void itIsNoticedIfTheLeaderAloneKnewOfTheMove(long seed) {
    assertThatThrownBy(() ->
            ScriptedRun.run(
                SCENARIO, seed, it -> leaderDies(it, InterruptedMoveTest::tellTheLeader)))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("the move ends");
  }

  private static void leaderDies(ScriptedRun it, Announcement announcement) {
    SimNode leader = it.cluster.leaderOf(0).orElseThrow();
    SortedSet<String> assigned = new TreeSet<>(it.cluster.voters(0));
    String giver =
        assigned.stream().filter(name -> !name.equals(leader.name())).findFirst().orElseThrow();
    String receiver = spares(it).getFirst();
    assigned.remove(giver);
    assigned.add(receiver);

    announcement.tell(it, assigned);
    it.await(() -> it.cluster.replicaOn(0, receiver).isPresent());
    leader.kill();
    it.world.run(DEATH_IS_KNOWN);
    it.cluster.start(leader);

    it.await("the move ends", () -> it.cluster.voters(0).equals(assigned));
  }

  private static void tellTheLeader(ScriptedRun it, SortedSet<String> assigned) {
    it.cluster
        .leaderOf(0)
        .flatMap(it.cluster::life)
        .orElseThrow()
        .guardian()
        .tell(new NodeGuardian.AssignmentsChanged(Map.of(0, new Seats(assigned)), new TreeSet<>()));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("dev.memdi.sim.ScriptedRun#seeds")
  @Tag("long")
  void membersStayAsTheyAreWhileTheReceiverIsDown(long seed) {
    ScriptedRun.run(SCENARIO, seed, InterruptedMoveTest::receiverDies);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("dev.memdi.sim.ScriptedRun#seeds")
  @Tag("long")
  void itIsNoticedIfOnePlanRemovesWhatTheOtherAdds(long seed) {
    assertThatThrownBy(() ->
            ScriptedRun.run(SCENARIO.with(HAS_TWO_PLANS), seed, InterruptedMoveTest::receiverDies))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("the members come to rest");
  }

  /** The source restarts without its data, so a replica is missing until the receiver is back. */
  private static void receiverDies(ScriptedRun it) {
    SortedSet<String> assigned = new TreeSet<>(it.cluster.voters(0));
    SimNode giver =
        it.world.nodes().stream()
            .filter(node -> assigned.contains(node.name()))
            .filter(node -> it.cluster.leaderOf(0).filter(node::equals).isEmpty())
            .findFirst()
            .orElseThrow();
    SimNode receiver = it.world.node(spares(it).getFirst());
    assigned.remove(giver.name());
    assigned.add(receiver.name());

    receiver.kill();
    it.world.run(DEATH_IS_KNOWN);
    it.cluster.assign(0, assigned);
    giver.kill();
    it.cluster.start(giver);
    it.await(() -> it.cluster.voters(0).size() < assigned.size());
    it.world.run(DEATH_IS_KNOWN);
    long changedAt = it.cluster.membersChangedAt(0);
    it.world.run(WATCHED);
    assertThat(it.cluster.membersChangedAt(0)).as("the members come to rest").isEqualTo(changedAt);

    it.cluster.start(receiver);
    it.await("the move ends", () -> it.cluster.voters(0).equals(assigned));
  }

  private static List<String> spares(ScriptedRun it) {
    return it.world.nodes().stream()
        .map(SimNode::name)
        .filter(name -> !it.cluster.voters(0).contains(name))
        .toList();
  }
}
