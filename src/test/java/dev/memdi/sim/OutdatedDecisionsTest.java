package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Condition;
import dev.memdi.api.Durability;
import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.leaderless.core.LeaderlessRules;
import dev.memdi.sim.SequencedCluster.Setup;
import dev.memdi.sim.engine.SimNode;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The decisions in the sequencer last as long as the data of their partition, and no longer. */
class OutdatedDecisionsTest {
  private static final Key LOCK = Key.utf8("the lock");
  private static final Duration AT_REST = Duration.ofSeconds(3);

  private static final LeaderlessRules PLAIN =
      new LeaderlessRules() {
        @Override
        public boolean encryptsDecisions(boolean allCanRead) {
          return false;
        }
      };

  private static Operation lock(String owner) {
    return new Operation.Set(LOCK, Bytes.utf8(owner), Expiry.NEVER, Condition.ABSENT);
  }

  private static SimNode first(SequencedCluster cluster) {
    return cluster.world().nodes().getFirst(); // decides on the conditions of all
  }

  /** Whether Bob gets the lock. Any other failure than a held lock fails the test. */
  private static boolean isFree(SequencedCluster cluster, SimNode node) {
    Outcome outcome = cluster.ask(node, lock("bob"), Ack.QUORUM);
    if (outcome instanceof Outcome.Refused(Refusal.ConditionFailed _)) {
      return false;
    }
    assertThat(outcome).isInstanceOf(Outcome.Done.class);
    return true;
  }

  private static void takeAndRelease(SequencedCluster cluster) {
    cluster.world().run(AT_REST);
    assertThat(cluster.ask(first(cluster), lock("alice"), Ack.ALL))
        .isInstanceOf(Outcome.Done.class);
    assertThat(cluster.ask(first(cluster), Operation.Delete.of(LOCK), Ack.ALL))
        .isInstanceOf(Outcome.Done.class);
  }

  private static void upgradeOneByOne(SequencedCluster cluster) {
    for (SimNode node : cluster.world().nodes().reversed()) {
      cluster.upgrade(node);
      node.kill();
      cluster.start(node);
      cluster.world().run(AT_REST);
    }
  }

  private static boolean isFreeAfterRestart(LeaderlessRules rules, Setup setup) {
    try (SequencedCluster cluster = new SequencedCluster(1, rules, setup)) {
      takeAndRelease(cluster);
      cluster.world().nodes().forEach(cluster::upgrade);
      cluster.restartAll(cluster.world().nodes());
      return isFree(cluster, first(cluster));
    }
  }

  @Test
  void releasedLockIsFreeAfterAllNodesHaveRestarted() {
    assertThat(isFreeAfterRestart(LeaderlessRules.SOUND, Setup.USUAL)).isTrue();
    assertThat(isFreeAfterRestart(PLAIN, Setup.USUAL)).as("it comes back").isFalse();
  }

  @Test
  void releasedLockOfAnEarlierReleaseIsFreeAfterAllNodesHaveRestarted() {
    assertThat(isFreeAfterRestart(LeaderlessRules.SOUND, Setup.EARLIER_RELEASE)).isTrue();
    LeaderlessRules broken =
        new LeaderlessRules() {
          @Override
          public boolean takesPlainDecisions(boolean ofPresentData) {
            return true;
          }
        };
    assertThat(isFreeAfterRestart(broken, Setup.EARLIER_RELEASE)).as("it comes back").isFalse();
  }

  @Test
  void outdatedDecisionStaysAwayAfterARollingUpgrade() {
    try (SequencedCluster cluster =
        new SequencedCluster(1, LeaderlessRules.SOUND, Setup.EARLIER_RELEASE)) {
      takeAndRelease(cluster);
      cluster.restartAll(cluster.world().nodes());
      upgradeOneByOne(cluster);
      assertThat(isFree(cluster, first(cluster))).isTrue();
    }
  }

  private static boolean sequencerSeesData(LeaderlessRules rules, Setup setup) {
    try (SequencedCluster cluster = new SequencedCluster(1, rules, setup)) {
      takeAndRelease(cluster);
      return cluster.sequencer().hasStored("alice") || cluster.sequencer().hasStored("the lock");
    }
  }

  @Test
  void sequencerStoresNoKeysAndValues() {
    assertThat(sequencerSeesData(LeaderlessRules.SOUND, Setup.USUAL)).isFalse();
    assertThat(sequencerSeesData(PLAIN, Setup.USUAL)).isTrue();
  }

  @Test
  void decisionsStayReadableWhileANodeHasAnEarlierRelease() {
    try (SequencedCluster cluster =
        new SequencedCluster(1, LeaderlessRules.SOUND, Setup.EARLIER_RELEASE)) {
      cluster.world().nodes().subList(0, 2).forEach(cluster::upgrade);
      cluster.restartAll(cluster.world().nodes());
      takeAndRelease(cluster);
      assertThat(cluster.sequencer().hasStored("alice")).isTrue();
    }
  }

  /** The first node grants the lock with {@code ack=one}, and no other node hears of that. */
  private static Outcome takeAlone(SequencedCluster cluster) {
    cluster.sequencer().whenDecided(cluster.world().network()::mute);
    Outcome outcome = cluster.ask(first(cluster), lock("alice"), Ack.ONE);
    cluster.sequencer().whenDecided(_ -> {});
    cluster.world().run(AT_REST); // its messages are lost
    return outcome;
  }

  /** Only the sequencer has the lock when its node is upgraded, as the last one. */
  private static boolean isFreeAfterUpgrade(LeaderlessRules rules, boolean hasOtherKeys) {
    try (SequencedCluster cluster = new SequencedCluster(1, rules, Setup.EARLIER_RELEASE)) {
      cluster.world().nodes().subList(1, 3).forEach(cluster::upgrade);
      cluster.restartAll(cluster.world().nodes());
      if (hasOtherKeys) {
        cluster.ask(first(cluster), Operation.Set.of(Key.utf8("other"), Bytes.EMPTY), Ack.ALL);
      }
      assertThat(takeAlone(cluster)).isInstanceOf(Outcome.Done.class);
      cluster.upgrade(first(cluster));
      first(cluster).kill();
      cluster.world().network().heal();
      cluster.start(first(cluster));
      cluster.world().run(AT_REST);
      if (hasOtherKeys) { // then no process has met the one that granted the lock
        upgradeOneByOne(cluster);
      }
      return isFree(cluster, first(cluster));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void lockOfAnEarlierReleaseIsHeldAfterARollingUpgrade(boolean hasOtherKeys) {
    assertThat(isFreeAfterUpgrade(LeaderlessRules.SOUND, hasOtherKeys)).isFalse();
    LeaderlessRules broken =
        new LeaderlessRules() {
          @Override
          public boolean takesPlainDecisions(boolean ofPresentData) {
            return false;
          }
        };
    assertThat(isFreeAfterUpgrade(broken, hasOtherKeys)).as("it is granted twice").isTrue();
  }

  /** The first node is cut off when it has read its keys, and before it creates its secret. */
  private static boolean isGrantedTwiceWithANewSecret(LeaderlessRules rules) {
    try (SequencedCluster cluster = new SequencedCluster(1, rules)) {
      cluster.world().run(AT_REST);
      cluster.sequencer().whenSecretIsDrawn(cluster.world().network()::mute);
      Outcome alice = cluster.ask(first(cluster), lock("alice"), Ack.ONE);
      cluster.sequencer().whenSecretIsDrawn(_ -> {});
      cluster.world().run(AT_REST);
      first(cluster).kill();
      cluster.world().network().heal();
      cluster.start(first(cluster));
      cluster.world().run(AT_REST);
      return isFree(cluster, first(cluster)) && alice instanceof Outcome.Done;
    }
  }

  @Test
  void secretIsNotUsedBeforeAQuorumHasIt() {
    assertThat(isGrantedTwiceWithANewSecret(LeaderlessRules.SOUND)).isFalse();
    LeaderlessRules broken =
        new LeaderlessRules() {
          @Override
          public boolean mayUseSecret(boolean heldByQuorum) {
            return true;
          }
        };
    assertThat(isGrantedTwiceWithANewSecret(broken)).isTrue();
  }

  private static boolean isGrantedTwiceWithASequencerInMemory(LeaderlessRules rules) {
    Setup setup = new Setup(new LeaderlessDisks(Durability.SYNC), false, true);
    try (SequencedCluster cluster = new SequencedCluster(1, rules, setup)) {
      cluster.world().run(AT_REST);
      Outcome alice = takeAlone(cluster);
      List<SimNode> others = cluster.world().nodes().subList(1, 3);
      cluster.restartAll(others);
      return isFree(cluster, others.getFirst()) && alice instanceof Outcome.Done;
    }
  }

  @Test
  void lockOnDiskDoesNotDependOnASequencerInMemory() {
    assertThat(isGrantedTwiceWithASequencerInMemory(LeaderlessRules.SOUND)).isFalse();
    LeaderlessRules broken =
        new LeaderlessRules() {
          @Override
          public boolean waitsForQuorum(boolean outlivesSequencer) {
            return false;
          }
        };
    assertThat(isGrantedTwiceWithASequencerInMemory(broken)).isTrue();
  }
}
