package dev.memdi.raft.core;

import static dev.memdi.raft.core.SafetyRules.RAFT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.raft.core.log.Entry;
import dev.memdi.raft.core.log.Log;
import dev.memdi.raft.core.log.LogPosition;
import dev.memdi.raft.core.log.Payload;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The rules that only the actors apply, so that no step of a core shows them. */
class SafetyRulesTest {
  private static boolean isForced(Payload second) {
    return RAFT.mustForce(
        new DurableChange.EntriesAppended(List.of(Given.entry(1, 1), new Entry(1, 2, 2, second))));
  }

  @Test
  void membershipChangesAndSkipsAreFsyncedEvenWhereWritesAreNot() {
    assertThat(isForced(new Payload.Reconfigure(Given.voters("a")))).isTrue();
    assertThat(isForced(new Payload.Skip(5))).isTrue();
    assertThat(isForced(Given.commands("x"))).isFalse();
  }

  @Test
  void messageIsMeantForOneIncarnation() {
    assertThat(RAFT.isMeantFor(Given.id("a"), Given.id("a"))).isTrue();
    assertThat(RAFT.isMeantFor(Given.id("a"), Given.id("a2"))).isFalse();
  }

  @Test
  void directReadsAndScansDoNotPassOffersThatMayChangeTheirResult() {
    assertThat(RAFT.mayReadBesideOffers(true)).isFalse();
    assertThat(RAFT.mayReadBesideOffers(false)).isTrue();
    assertThat(RAFT.scansAwaitOffers()).isTrue();
  }

  @Test
  void onlyANodeWithDataHoldsAReplica() {
    assertThat(RAFT.mayHoldReplica(true)).isTrue();
    assertThat(RAFT.mayHoldReplica(false)).isFalse();
  }

  @Test
  void readerOfTheLogContinuesOnlyItsOwnHistoryAndOnlyUpToTheCommitIndex() {
    Log log = Subject.follower(2, 1, 2, 2).core.log();

    assertThat(RAFT.continuesAt(log, new LogPosition(0, 2, 2))).isTrue();
    assertThat(RAFT.continuesAt(log, new LogPosition(0, 2, 1))).isFalse();
    assertThat(RAFT.endForReaders(log, 2)).isEqualTo(2);
  }
}
