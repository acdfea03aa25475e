package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.leaderless.core.LeaderlessRules;
import dev.memdi.leaderless.core.TestValues;
import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.World;
import dev.memdi.testing.PlantedBug;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the replicas of a leaderless partition under random faults. */
@Execution(ExecutionMode.CONCURRENT)
class LeaderlessSimulationTest {
  private static final Key KEY = Key.utf8("a");

  /** The core's own test breaks the other rules. */
  private static final LeaderlessRules ADOPTS_WHOLE_VECTORS =
      new LeaderlessRules() {
        @Override
        public DotSet learned(DotSet brings, DotSet theirVector) {
          return theirVector;
        }
      };

  static LongStream seeds() {
    return Seeds.fixed(1, 3, 8);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void replicasConvergeAndLoseNothing(long seed) {
    run(seed, LeaderlessRules.SOUND);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  @Tag("long")
  void statesArriveInSlices(long seed) {
    run(
        seed,
        new LeaderlessRun.CompressedVectors() {
          @Override
          public long sentWhole(long bytes) {
            return 700;
          }
        });
  }

  @Test
  void vectorWithOtherRetiredEntriesIsNoticed() {
    LeaderlessRules broken =
        new LeaderlessRun.CompressedVectors() {
          @Override
          public boolean areSameRetired(boolean sameName) {
            return true;
          }
        };
    new PlantedBug("expands a vector with other retired entries", "TableIsItsHistory", 1)
        .assertCaught(20, seed -> run(seed, broken));
  }

  /** Two more nodes join while it continues. */
  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  @Tag("long")
  void nodesThatJoinGetEverything(long seed) {
    try (LeaderlessCluster cluster = new LeaderlessCluster(LeaderlessRun.of(seed).nodes(5))) {
      cluster.run();
    }
  }

  /** Three of five nodes have a replica, and they change. */
  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  @Tag("long")
  void replicasMoveFromNodeToNode(long seed) {
    try (LeaderlessCluster cluster =
        new LeaderlessCluster(LeaderlessRun.of(seed).nodes(5).copies(3))) {
      cluster.run();
    }
  }

  @Test
  void restartedNodeDeletesWhatItHasForgotten() {
    try (LeaderlessCluster cluster = new LeaderlessCluster(LeaderlessRun.of(1))) {
      World world = cluster.world();
      SimNode node = world.nodes().getFirst();
      world.run(Duration.ofSeconds(2));
      cluster.submit(node, Operation.Set.of(KEY, Bytes.EMPTY));
      world.run(Duration.ofSeconds(2));
      assertThat(cluster.checks().states().values())
          .allSatisfy(state -> assertThat(LeaderlessChecks.dots(state, KEY)).hasSize(1));
      cluster.restart(node);
      cluster.submit(node, Operation.Delete.of(KEY));
      world.run(Duration.ofSeconds(5));
      assertThat(cluster.done()).isEqualTo(2);
      assertThat(cluster.checks().states().values())
          .allSatisfy(state -> assertThat(LeaderlessChecks.dots(state, KEY)).isEmpty());
    }
  }

  @Test
  void oneBrokenLinkStopsNobody() {
    try (LeaderlessCluster cluster = new LeaderlessCluster(LeaderlessRun.of(1))) {
      World world = cluster.world();
      world.run(Duration.ofSeconds(2));
      cluster.cutFirstFromLast();
      world.run(Duration.ofSeconds(5));
      for (SimNode node : world.nodes()) {
        cluster.submit(node, Operation.Set.of(Key.utf8(node.name()), Bytes.EMPTY));
      }
      world.run(Duration.ofSeconds(10));
      assertThat(cluster.done()).as("writes that a quorum has").isEqualTo(3);
      assertThat(cluster.checks().states().values())
          .as("the node between passes on what it has")
          .allSatisfy(state -> assertThat(TestValues.count(state.versionVector())).isEqualTo(3));
    }
  }

  /** Of the two nodes that had a write, one forgets it, and the other can't be reached. */
  private static int readWhereAQuorumHasForgotten(LeaderlessRules rules) {
    try (LeaderlessCluster cluster = new LeaderlessCluster(LeaderlessRun.of(2).rules(rules))) {
      World world = cluster.world();
      List<SimNode> nodes = world.nodes();
      world.run(Duration.ofSeconds(2));
      world.network().split(Set.of(nodes.get(2)));
      cluster.submit(nodes.get(0), Operation.Set.of(KEY, Bytes.EMPTY));
      world.run(Duration.ofSeconds(1));
      assertThat(cluster.done()).isEqualTo(1);
      world.network().heal();
      world.network().split(Set.of(nodes.get(0)));
      cluster.restart(nodes.get(1));
      cluster.submit(nodes.get(2), new Operation.Get(KEY));
      world.run(Duration.ofSeconds(5));
      return cluster.done();
    }
  }

  @Test
  void replicaThatHasForgottenCountsInNoReadQuorum() {
    assertThat(readWhereAQuorumHasForgotten(LeaderlessRules.SOUND)).as("no answer").isEqualTo(1);
    LeaderlessRules broken =
        new LeaderlessRules() {
          @Override
          public boolean countsInReadQuorum(boolean complete) {
            return true;
          }
        };
    assertThat(readWhereAQuorumHasForgotten(broken)).as("a wrong answer").isEqualTo(2);
  }

  @Test
  void brokenRuleIsNoticed() {
    new PlantedBug("takes over the sender's whole version vector", "TableIsItsHistory", 0)
        .assertCaught(20, seed -> run(seed, ADOPTS_WHOLE_VECTORS));
  }

  private static void run(long seed, LeaderlessRules rules) {
    try (LeaderlessCluster cluster = new LeaderlessCluster(LeaderlessRun.of(seed).rules(rules))) {
      cluster.run();
    }
  }
}
