package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.NodeId;
import dev.memdi.raft.core.SafetyRules;
import dev.memdi.raft.core.VoteRequest;
import dev.memdi.sim.engine.Disturbance;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.testing.PlantedBug;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A node loses its disk, and a blank one takes its name and its place in the shard. Later the old
 * disk is found and put back under the same name. Its replica is one that was replaced.
 */
class ReturnedDiskTest {
  private static final Scenario SCENARIO =
      Scenario.threeNodes().ofOneShard().onDisk().withoutClients();

  private static final Scenario FIVE = Scenario.fiveVoters().ofOneShard().onDisk().withoutClients();

  private static final Duration ASKS_FOR_VOTES = Duration.ofSeconds(5);

  private static final Bug TRUSTS_OLD_MEMBERS =
      Bug.of(
          "dismisses a voter that joined under a later leader",
          new SafetyRules() {
            @Override
            public boolean knowsMembershipOf(VoteRequest candidate, long leaderTerm) {
              return true;
            }
          });

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("dev.memdi.sim.ScriptedRun#seeds")
  void itsReplicaIsReplacedByABlankOne(long seed) {
    ScriptedRun.run(SCENARIO, seed, ReturnedDiskTest::course);
  }

  private static void course(ScriptedRun it) {
    SimNode node = follower(it, it.cluster.leaderOf(0).orElseThrow());
    NodeId lost = it.cluster.replicaOn(0, node.name()).orElseThrow();
    node.kill();
    Cluster.Disks old = it.cluster.takeOut(node);
    it.cluster.start(node);
    it.await(
        "a blank replica takes the place", () -> it.cluster.isWhole(3) && !has(it, node, lost));
    NodeId second = it.cluster.replicaOn(0, node.name()).orElseThrow();

    node.kill();
    it.cluster.takeOut(node);
    it.cluster.putIn(node, old);
    it.cluster.start(node);

    it.await(
        "the old replica is replaced too",
        () -> it.cluster.isWhole(3) && !has(it, node, lost) && !has(it, node, second));
  }

  /** A leader was paused since before a voter joined, and that voter's message reaches it first. */
  @ParameterizedTest(name = "seed {0}")
  @MethodSource("dev.memdi.sim.ScriptedRun#seeds")
  @Tag("long")
  void deposedLeaderDismissesNobody(long seed) {
    ScriptedRun.run(FIVE, seed, ReturnedDiskTest::leaderSleeps);
  }

  /** The bug shows only if the leader hears the voter before it steps down. */
  @Test
  void itIsNoticedIfItDoes() {
    new PlantedBug("dismisses a voter that joined later", "the voter keeps its data", 1)
        .assertCaught(
            20,
            seed ->
                ScriptedRun.run(
                    FIVE.with(TRUSTS_OLD_MEMBERS), seed, ReturnedDiskTest::leaderSleeps));
  }

  private static void leaderSleeps(ScriptedRun it) {
    SimNode sleeper = it.cluster.leaderOf(0).orElseThrow();
    Disturbance asleep = it.world.network().split(Set.of(sleeper));
    sleeper.pause();
    it.await(() -> it.cluster.leaderOf(0).filter(leader -> leader != sleeper).isPresent());
    SimNode node = follower(it, sleeper);
    NodeId lost = it.cluster.replicaOn(0, node.name()).orElseThrow();
    node.kill();
    it.cluster.takeOut(node);
    it.cluster.start(node);
    it.await(() -> it.cluster.isWhole(5) && !has(it, node, lost));
    NodeId voter = it.cluster.replicaOn(0, node.name()).orElseThrow();

    asleep.heal();
    Disturbance alone = it.world.network().split(Set.of(sleeper, node));
    it.world.run(ASKS_FOR_VOTES);
    sleeper.resume();
    it.world.run(Duration.ofSeconds(1));
    assertThat(it.cluster.replicaOn(0, node.name())).as("the voter keeps its data").contains(voter);
    alone.heal();
  }

  private static SimNode follower(ScriptedRun it, SimNode other) {
    return it.world.nodes().stream()
        .filter(node -> node != other)
        .filter(node -> it.cluster.leaderOf(0).filter(node::equals).isEmpty())
        .findFirst()
        .orElseThrow();
  }

  private static boolean has(ScriptedRun it, SimNode node, NodeId replica) {
    return it.cluster.replicaOn(0, node.name()).filter(replica::equals).isPresent();
  }
}
