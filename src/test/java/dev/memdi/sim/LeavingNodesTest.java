package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Durability;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Result;
import dev.memdi.leaderless.core.LeaderlessRules;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.testing.PlantedBug;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Quorums of a leaderless keyspace with five nodes where three are expected, while nodes leave. */
class LeavingNodesTest {
  private static final Key KEY = Key.utf8("a");
  private static final Operation GET = new Operation.Get(KEY);
  private static final LeaderlessDisks SYNC = new LeaderlessDisks(Durability.SYNC);
  private static final Duration AT_REST = Duration.ofSeconds(5);

  private static final LeaderlessRules SHRINKS_AT_ONCE =
      new LeaderlessRules() {
        @Override
        public int countedReplicas(int before, int now) {
          return now;
        }
      };

  private static final LeaderlessRules FORGETS_ABSENT_NODES =
      new LeaderlessRules() {
        @Override
        public int absentReplicas(int awayWithDisks) {
          return 0;
        }
      };

  private static final LeaderlessRules FORGETS_AT_A_RESTART =
      new LeaderlessRules() {
        @Override
        public int replicasBeforeRestart(int inLog) {
          return 0;
        }
      };

  static LongStream seeds() {
    return Seeds.fixed(1, 4);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  @Tag("long")
  void quorumsMeetWhileNodesLeaveAndJoin(long seed) {
    LeaderlessDisks disks = seed % 4 < 2 ? LeaderlessDisks.NONE : SYNC;
    try (LeaderlessCluster cluster =
        new LeaderlessCluster(LeaderlessRun.of(seed).nodes(5).on(disks))) {
      cluster.letDeadNodesLeave();
      cluster.run();
    }
  }

  /** Only the first three nodes have a write when the story begins. */
  private static void play(
      LeaderlessRules rules, LeaderlessDisks disks, Consumer<LeaderlessCluster> story) {
    LeaderlessRun run = LeaderlessRun.of(2).nodes(5).on(disks).rules(rules);
    try (LeaderlessCluster cluster = new LeaderlessCluster(run)) {
      cluster.world().run(Duration.ofSeconds(15));
      cluster.letDeadNodesLeave();
      cluster.world().network().split(Set.copyOf(nodes(cluster, 0, 3)));
      cluster.ask(node(cluster, 0), Operation.Set.of(KEY, Bytes.utf8("v")), Ack.QUORUM);
      story.accept(cluster);
    }
  }

  private static void assertNeeded(
      LeaderlessRules broken, LeaderlessDisks disks, Consumer<LeaderlessCluster> story) {
    play(LeaderlessRules.SOUND, disks, story);
    new PlantedBug("a quorum is too small", "QuorumsMeet", 0)
        .assertCaught(0, _ -> play(broken, disks, story));
  }

  private static List<SimNode> nodes(LeaderlessCluster cluster, int from, int to) {
    return cluster.world().nodes().subList(from, to);
  }

  private static SimNode node(LeaderlessCluster cluster, int index) {
    return cluster.world().nodes().get(index);
  }

  /** The last node finds the write, or refuses the read. */
  private static Optional<Result> read(LeaderlessCluster cluster) {
    cluster.world().run(AT_REST);
    Optional<Result> read = cluster.attempt(node(cluster, 4), GET, Ack.QUORUM);
    assertThat(read.filter(Result.Missing.class::isInstance)).as("QuorumsMeet").isEmpty();
    return read;
  }

  /** The third node is the only one with the write, and the others can't reach it at first. */
  private static void readWhileQuorumShrinks(LeaderlessCluster cluster) {
    cluster.world().run(Duration.ofSeconds(1));
    cluster.split(Set.of(node(cluster, 2)));
    read(cluster);
    cluster.heal();
    assertThat(read(cluster)).isPresent();
    assertThat(cluster.ask(node(cluster, 4), Operation.Set.of(KEY, Bytes.EMPTY), Ack.ALL))
        .isInstanceOf(Result.Written.class);
    cluster.split(Set.of(node(cluster, 2)));
    assertThat(read(cluster)).as("two nodes are a quorum").isPresent();
  }

  @Test
  void quorumShrinksOnlyWhenTheRemainingNodesHaveAllWrites() {
    assertNeeded(
        SHRINKS_AT_ONCE,
        LeaderlessDisks.NONE,
        cluster -> {
          nodes(cluster, 0, 2).forEach(SimNode::kill);
          readWhileQuorumShrinks(cluster);
        });
  }

  @Test
  void quorumShrinksInTheSameWayWhenNodesWithDisksAreRemoved() {
    assertNeeded(
        SHRINKS_AT_ONCE,
        SYNC,
        cluster -> {
          nodes(cluster, 0, 2).forEach(SimNode::kill);
          nodes(cluster, 0, 2).forEach(cluster::remove);
          readWhileQuorumShrinks(cluster);
        });
  }

  @Test
  void nodesThatAreAwayWithTheirDisksStillCount() {
    assertNeeded(
        FORGETS_ABSENT_NODES,
        SYNC,
        cluster -> {
          nodes(cluster, 0, 3).forEach(SimNode::kill);
          read(cluster);
          cluster.world().network().heal();
          cluster.start(node(cluster, 0));
          assertThat(read(cluster)).isPresent();
        });
  }

  @Test
  void deletedIncrementsDoNotComeBackWithANodeThatWasAway() {
    try (LeaderlessCluster cluster = new LeaderlessCluster(LeaderlessRun.of(2).on(SYNC))) {
      SimNode away = node(cluster, 2);
      cluster.world().run(AT_REST);
      cluster.letDeadNodesLeave();
      cluster.ask(away, new Operation.Increment(KEY, 10), Ack.ALL);
      cluster.split(Set.of(away));
      cluster.ask(away, new Operation.Increment(KEY, 1), Ack.ONE);
      cluster.world().run(AT_REST);
      away.kill();
      cluster.heal();
      cluster.world().run(AT_REST);
      cluster.ask(node(cluster, 0), Operation.Delete.of(KEY), Ack.QUORUM);
      cluster.world().run(AT_REST);
      cluster.start(away);
      cluster.world().run(AT_REST.multipliedBy(2));
      assertThat(cluster.checks().states().values())
          .extracting(state -> LeaderlessChecks.sum(state, KEY))
          .containsExactly(1L, 1L, 1L);
    }
  }

  @Test
  void restartedNodesCountAsManyAsBeforeWithoutACatalog() {
    assertNeeded(
        FORGETS_AT_A_RESTART,
        SYNC,
        cluster -> {
          cluster.loseCatalog();
          cluster.world().nodes().forEach(SimNode::kill);
          cluster.world().network().heal();
          nodes(cluster, 3, 5).forEach(cluster::start);
          read(cluster);
          cluster.start(node(cluster, 0));
          assertThat(read(cluster)).isPresent();
        });
  }
}
