package dev.memdi.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Which followers get a new entry at once, and when the others get it. */
class DeferredEntriesTest {
  private final Subject a = Subject.leader("b", "c");

  /** Proposes an entry, and returns the followers that get entries at once. */
  private static List<String> propose(Subject leader, String... asked) {
    leader.tell(
        new Input.Propose(Given.commands("x").bursts(), Subject.ids(asked), true, List.of()));
    return leader.effects(Effect.Send.class).stream()
        .map(send -> send.to().name())
        .distinct()
        .toList();
  }

  @Test
  void theAskedFollowersGetTheEntryAtOnce() {
    assertThat(propose(a, "c")).containsExactly("c");
    assertThat(propose(a, "b", "c")).containsExactly("b", "c");
  }

  @Test
  void withFiveVotersOthersCompleteTheMajority() {
    assertThat(propose(Subject.leader("b", "c", "d", "e"), "e")).containsExactly("b", "e");
  }

  @Test
  void theTimerSendsOneBatchAndAnAcknowledgementSendsNone() {
    a.propose("to all");
    propose(a, "b");
    propose(a, "b");
    a.acknowledged("c", 2);
    assertThat(a.appends("c")).isEmpty();
    a.tell(new Input.SendDeferred());
    assertThat(a.answer("c", Message.Append.class).entries()).hasSize(2);
    assertThat(a.appends("b")).isEmpty();
  }

  @Test
  void aDeadFollowerIsChosenOnlyUntilTheTimer() {
    assertThat(propose(a)).containsExactly("b");
    a.persisted().tell(new Input.SendDeferred());
    a.acknowledged("c");
    assertThat(a.core.commit()).isEqualTo(2);
    assertThat(propose(a)).containsExactly("c");
  }

  private List<String> proposeWhileSaving(String saver, String... asked) {
    a.tell(
        new Input.Propose(
            Given.commands("x").bursts(), Subject.ids(asked), true, Subject.ids(saver)));
    return a.effects(Effect.Send.class).stream().map(send -> send.to().name()).distinct().toList();
  }

  @Test
  void theFreeFollowerIsChosenWhileTheOtherSaves() {
    assertThat(proposeWhileSaving("b")).containsExactly("c");
    assertThat(proposeWhileSaving("b", "b")).containsExactly("b", "c");
  }

  @Test
  void aSavingLeaderCommitsByItsFollowers() {
    assertThat(proposeWhileSaving("a")).containsExactly("b", "c");
    a.acknowledged("b");
    a.acknowledged("c");
    assertThat(a.core.commit()).isEqualTo(2);
  }

  @Test
  void aSavingFollowerIsChosenIfTheFreeOneIsDead() {
    proposeWhileSaving("b");
    a.persisted().tell(new Input.SendDeferred());
    a.acknowledged("b");
    assertThat(proposeWhileSaving("b")).contains("b");
  }

  @Test
  void aSlowFollowerIsNotChosen() {
    long sentAt = a.after(1).now;
    a.propose("to all");
    a.after(1).hear("c", new Message.Appended(1, 2, sentAt));
    a.after(5).hear("b", new Message.Appended(1, 2, sentAt));
    assertThat(propose(a)).containsExactly("c");
  }

  @Test
  void anAskedFollowerThatLacksEntriesDoesNotCompleteTheMajority() {
    a.propose("lost");
    a.hear("b", new Message.Rejected(1, 2, 1, 1, a.now));
    assertThat(propose(a, "b")).contains("c");
  }

  @Test
  void aLargeEntryIsNotDeferred() {
    a.tell(
        new Input.Propose(
            Given.commands("x".repeat(32 << 10)).bursts(), Subject.ids("b"), true, List.of()));
    assertThat(a.appends("c")).hasSize(1);
  }

  @Test
  void aTransferDoesNotWaitForTheTimer() {
    propose(a, "b");
    a.tell(new Input.Transfer(Given.id("c")));
    assertThat(a.answer("c", Message.Append.class).entries()).hasSize(1);
  }

  @Test
  void theTimerOfADeposedLeaderSendsNothing() {
    propose(a, "b");
    a.tell(new Input.TermSeen(9));
    assertThat(a.tell(new Input.SendDeferred()).now()).isEmpty();
  }
}
