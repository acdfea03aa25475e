package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Condition;
import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Sickness;
import dev.memdi.leaderless.core.LeaderlessRules;
import dev.memdi.linearizability.Linearizability;
import dev.memdi.linearizability.Verdict;
import dev.memdi.sim.engine.SimNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Conditional writes at all nodes of a keyspace without leaders, while nodes fail. */
class SequencerSimulationTest {
  private static final LeaderlessRules FORGETS_DECISIONS =
      new LeaderlessRules() {
        @Override
        public boolean mayForgetDecision(boolean heldByQuorum) {
          return true;
        }
      };

  static LongStream seeds() {
    return Seeds.fixed(1, 8);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void conditionalWritesAreLinearizable(long seed) {
    run(seed, LeaderlessRules.SOUND).orFail();
  }

  @Test
  void lockOfANodeThatStopsIsNotHandedOutAgain() {
    lockOfANodeThatStops(LeaderlessRules.SOUND).orFail();
    assertThat(lockOfANodeThatStops(FORGETS_DECISIONS)).isInstanceOf(Verdict.Violation.class);
  }

  private static Operation lock(int key, String owner) {
    return new Operation.Set(
        SequencedCluster.KEYS.get(key), Bytes.utf8(owner), Expiry.NEVER, Condition.ABSENT);
  }

  /**
   * A node takes a lock, can't replicate it, and makes another write at once. Then it stops, and
   * other nodes want the lock.
   */
  private static Verdict lockOfANodeThatStops(LeaderlessRules rules) {
    try (SequencedCluster cluster = new SequencedCluster(1, rules)) {
      SimNode first = cluster.world().nodes().getFirst(); // decides on the conditions of all
      cluster.world().run(Duration.ofSeconds(3));
      cluster
          .sequencer()
          .whenDecided(node -> {
            cluster.world().network().mute(node);
            cluster.world().schedule(Duration.ofMillis(10), cluster.world().network()::heal);
          });
      cluster.submit(first, 1, lock(0, "1"));
      cluster.world().run(Duration.ofMillis(20));
      cluster.sequencer().whenDecided(cluster::stop);
      cluster.submit(first, 1, lock(1, "1"));
      cluster.world().run(Duration.ofSeconds(10));
      cluster.sequencer().whenDecided(node -> {});
      cluster.submit(first, 2, lock(0, "2"));
      cluster.world().run(Duration.ofSeconds(10));
      Verdict verdict = Linearizability.check(cluster.history());
      assertThat(cluster.done()).as("answers, except to the node that stopped").isEqualTo(2);
      return verdict;
    }
  }

  private static Verdict run(long seed, LeaderlessRules rules) {
    try (SequencedCluster cluster = new SequencedCluster(seed, rules)) {
      Verdict verdict = Linearizability.check(cluster.run());
      assertThat(cluster.done()).isGreaterThan(30);
      return verdict;
    }
  }

  /** The first node would coordinate them for this partition. */
  @Test
  void conditionalWritesGoAroundAStarvedNode() {
    try (SequencedCluster cluster = new SequencedCluster(1, LeaderlessRules.SOUND)) {
      List<SimNode> nodes = cluster.world().nodes();
      cluster.world().run(Duration.ofSeconds(2));
      cluster.spread(Map.of(nodes.getFirst().name(), Sickness.STARVED));
      nodes.getFirst().pause();

      Operation lock =
          new Operation.Set(Key.utf8("a"), Bytes.EMPTY, Expiry.NEVER, new Condition.Absent());
      assertThat(cluster.ask(nodes.getLast(), lock, Ack.QUORUM)).isInstanceOf(Outcome.Done.class);
    }
  }
}
