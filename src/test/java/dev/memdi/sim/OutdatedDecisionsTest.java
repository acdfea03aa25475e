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

/** The decisions in the sequencer last as long as the data of their partition, and no longer. */
class OutdatedDecisionsTest {
  private static final Key LOCK = Key.utf8("the lock");
  private static final Duration AT_REST = Duration.ofSeconds(3);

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

  private static boolean isFreeAfterRestart(LeaderlessRules rules, boolean wasPlain) {
    try (SequencedCluster cluster = new SequencedCluster(1, rules)) {
      cluster.sequencer().storePlain(wasPlain);
      takeAndRelease(cluster);
      cluster.sequencer().storePlain(false);
      cluster.restartAll(cluster.world().nodes());
      return isFree(cluster, first(cluster));
    }
  }

  @Test
  void releasedLockIsFreeAfterAllNodesHaveRestarted() {
    assertThat(isFreeAfterRestart(LeaderlessRules.SOUND, /* wasPlain= */ false)).isTrue();
  }

  @Test
  void releasedLockOfAnEarlierReleaseIsFreeAfterAllNodesHaveRestarted() {
    assertThat(isFreeAfterRestart(LeaderlessRules.SOUND, /* wasPlain= */ true)).isTrue();
    LeaderlessRules broken =
        new LeaderlessRules() {
          @Override
          public boolean takesPlainDecisions(boolean ofPresentData) {
            return true;
          }
        };
    assertThat(isFreeAfterRestart(broken, /* wasPlain= */ true)).as("it comes back").isFalse();
  }

  private static boolean sequencerSeesData(boolean isPlain) {
    try (SequencedCluster cluster = new SequencedCluster(1, LeaderlessRules.SOUND)) {
      cluster.sequencer().storePlain(isPlain);
      takeAndRelease(cluster);
      return cluster.sequencer().hasStored("alice") || cluster.sequencer().hasStored("the lock");
    }
  }

  @Test
  void sequencerStoresNoKeysAndValues() {
    assertThat(sequencerSeesData(/* isPlain= */ false)).isFalse();
    assertThat(sequencerSeesData(/* isPlain= */ true)).isTrue();
  }

  /** The first node grants the lock with {@code ack=one}, and no other node hears of that. */
  private static Outcome takeAlone(SequencedCluster cluster) {
    cluster.sequencer().whenDecided(cluster.world().network()::mute);
    Outcome outcome = cluster.ask(first(cluster), lock("alice"), Ack.ONE);
    cluster.sequencer().whenDecided(_ -> {});
    cluster.world().run(AT_REST); // its messages are lost
    return outcome;
  }

  /** Only the sequencer has the lock, without encryption, when its node restarts. */
  private static boolean isFreeAfterUpgrade(LeaderlessRules rules) {
    try (SequencedCluster cluster = new SequencedCluster(1, rules)) {
      takeAndRelease(cluster); // so the partition has data
      cluster.sequencer().storePlain(true);
      assertThat(takeAlone(cluster)).isInstanceOf(Outcome.Done.class);
      cluster.sequencer().storePlain(false);
      first(cluster).kill();
      cluster.world().network().heal();
      cluster.start(first(cluster));
      cluster.world().run(AT_REST);
      return isFree(cluster, first(cluster));
    }
  }

  @Test
  void lockOfAnEarlierReleaseIsHeldAfterAnUpgrade() {
    assertThat(isFreeAfterUpgrade(LeaderlessRules.SOUND)).isFalse();
    LeaderlessRules broken =
        new LeaderlessRules() {
          @Override
          public boolean takesPlainDecisions(boolean ofPresentData) {
            return false;
          }
        };
    assertThat(isFreeAfterUpgrade(broken)).as("it is granted twice").isTrue();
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
    Setup setup = new Setup(new LeaderlessDisks(Durability.SYNC), false);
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
