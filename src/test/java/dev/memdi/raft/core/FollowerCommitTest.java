package dev.memdi.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.raft.core.log.MembershipChange;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When a leader makes an offer, and what a follower commits by it. */
class FollowerCommitTest {
  private static final Parameters IN_MEMORY = Given.inMemory(Given.PARAMETERS);

  private static void forward(Subject leader, String asked) {
    leader.tell(
        new Input.Propose(Given.commands("x").bursts(), Subject.ids(asked), false, List.of()));
  }

  private static Message.Append append(long term, long offer, long... entryTerms) {
    return new Message.Append(term, 0, 0, Given.entries(1, entryTerms), 0, 0, 0, offer);
  }

  @Test
  void inMemoryTheOfferGoesWithTheEntryToTheAskedFollowerOnly() {
    Subject a = Subject.leader("b", "c").with(IN_MEMORY);
    forward(a, "b");
    assertThat(a.answer("b", Message.Append.class).offer()).isEqualTo(2);
    assertThat(a.sent("b", Message.Offer.class)).isEmpty();
    assertThat(a.answer("c", Message.Append.class).offer()).isZero();
    assertThat(a.core.commit()).isEqualTo(1);
  }

  @Test
  void onDiskTheOfferFollowsTheLeadersFsync() {
    Subject a = Subject.leader("b", "c");
    forward(a, "b");
    assertThat(a.core.offered()).isZero();
    a.propose("not forwarded");
    assertThat(a.persisted().answer("b", Message.Offer.class).index()).isEqualTo(2);
  }

  @Test
  void withFiveVotersTheOfferWaitsForAThirdCopy() {
    Subject a = Subject.leader("b", "c", "d", "e").with(IN_MEMORY);
    forward(a, "b");
    assertThat(a.core.offered()).isZero();
    a.acknowledged("c");
    assertThat(a.answer("b", Message.Offer.class).index()).isEqualTo(2);
  }

  @Test
  void aLearnerGetsNoOfferAndItsPromotionRaisesTheMajority() {
    Subject a = Subject.leader("b", "c").with(IN_MEMORY);
    a.tell(new Input.Change(new MembershipChange.AddLearner(Given.peer("d"))));
    a.acknowledged("b");
    a.acknowledged("d");
    forward(a, "d");
    a.tell(new Input.Change(new MembershipChange.Promote(Given.id("d"))));
    forward(a, "b");
    assertThat(a.core.configuration().voterCount()).isEqualTo(4);
    assertThat(a.core.offered()).isZero();
  }

  @Test
  void theLeaderAnswersUnlessTheFollowerHasBothTheOfferAndTheEntry() {
    Subject a = Subject.leader("b", "c").with(IN_MEMORY);
    forward(a, "b");
    a.acknowledged("c");
    assertThat(a.core.commitsByItself(Given.id("b"), 2)).isFalse();
    assertThat(a.core.commitsByItself(Given.id("c"), 2)).isFalse();
    a.acknowledged("b");
    assertThat(a.core.commitsByItself(Given.id("b"), 2)).isTrue();
  }

  @Test
  void aReadWaitsOnlyForEarlierOffersThatConflict() {
    Subject a = Subject.leader("b", "c").with(IN_MEMORY);
    forward(a, "b");
    assertThat(a.tell(Inputs.read(1)).now()).isEmpty();
    a.tell(new Input.Read(2, Long.MIN_VALUE, false));
    assertThat(a.effect(Effect.ServeReads.class).tokens()).containsExactly(2L);
    forward(a, "b");
    assertThat(a.acknowledged("b", 2).now())
        .containsSubsequence(new Effect.Commit(2), new Effect.ServeReads(List.of(1L)));
  }

  @Test
  void aDeposedLeaderDropsTheReadsThatWaitForAnOffer() {
    Subject a = Subject.leader("b", "c").with(IN_MEMORY);
    forward(a, "b");
    a.tell(Inputs.read(1));
    a.tell(new Input.TermSeen(9));
    assertThat(a.effect(Effect.DropReads.class).tokens()).containsExactly(1L);
  }

  @Test
  void aFollowerCommitsWhatIsBothOfferedAndStored() {
    Subject a = Subject.follower(1);
    a.hear("b", append(1, 2, 1, 1, 1));
    assertThat(a.core.commit()).isZero();
    a.tell(new Input.Persisted(1, 1, 1));
    assertThat(a.core.commit()).isEqualTo(1);
    assertThat(a.persisted().core.commit()).isEqualTo(2);
  }

  @Test
  void anOfferThatOvertakesItsEntriesCommitsNoneOfAnotherLeader() {
    Subject a = Subject.follower(2, 1, 1).with(IN_MEMORY);
    a.hear("b", new Message.Offer(2, 2));
    a.hear("b", append(2, 0));
    assertThat(a.core.commit()).isZero();
    a.hear("b", append(2, 0, 1, 2));
    assertThat(a.core.commit()).isEqualTo(2);
  }

  @Test
  void anOfferCountsOnlyInItsTerm() {
    Subject a = Subject.follower(1).with(IN_MEMORY);
    a.hear("b", new Message.Offer(1, 2));
    a.hear("c", append(2, 0, 2, 2));
    a.hear("b", new Message.Offer(1, 2));
    a.hear("b", new Message.Offer(3, 2));
    assertThat(a.core.commit()).isZero();
  }

  @Test
  void aFollowerWhoseLogHasShrunkStillAsksForItsFsyncs() {
    Subject a = Subject.follower(2, 1, 1, 1, 1).persisted();
    assertThat(a.core.countsOn(4)).isFalse();
    a.hear("b", append(2, 3, 1, 2, 2));
    assertThat(a.core.countsOn(3)).isTrue();
    assertThat(a.persisted().core.commit()).isEqualTo(3);
    assertThat(a.core.countsOn(3)).isFalse();
  }

  @Test
  void inMemoryAHeartbeatIsAnsweredOnce() {
    Subject a = Subject.follower(1).with(IN_MEMORY);
    a.hear("b", append(1, 2, 1));
    a.persisted(); // as the driver does while an offer is open
    a.hear("b", append(1, 0, 1, 1));
    a.hear("b", append(1, 0));
    assertThat(a.sent("b", Message.Appended.class)).hasSize(1);
  }
}
