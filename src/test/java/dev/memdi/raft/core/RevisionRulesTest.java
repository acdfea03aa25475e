package dev.memdi.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Revision;
import dev.memdi.raft.core.log.Entry;
import dev.memdi.raft.core.log.Payload;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * A leader skips indices, so that a condition on a lost write's revision matches no later write.
 */
class RevisionRulesTest {
  /** The end of a new leader's log, which had two entries and then none for that long. */
  private static long firstOfTerm(long floor, long silentMillis) {
    Subject a = Subject.follower(1, 1);
    List<Entry> last = List.of(new Entry(1, 2, 5_000, Payload.NO_OP));
    a.hear("b", new Message.Append(1, 1, 1, last, 0, 0, 5_000, 0));
    a.after(silentMillis).tell(new Input.BeginTerm(1, false));
    a.tell(new Input.BecomeLeader(2, Subject.ids("c"), List.of(), floor));
    return a.core.log().lastIndex();
  }

  @Test
  void termSkipsToTheFloor() {
    assertThat(firstOfTerm(9_000_000, 200)).isEqualTo(9_000_000);
    assertThat(firstOfTerm(Long.MAX_VALUE, 200)).isEqualTo(Revision.HIGHEST_FLOOR.index());
  }

  @Test
  void termSkipsWhatItsPredecessorMayHaveAppendedIfTheWallClockIsBehind() {
    assertThat(firstOfTerm(1, 200)).isEqualTo(2 + 200 * RevisionRules.PER_MILLI);
  }

  @Test
  void termAlsoSkipsUnflushedEntriesAfterAnAcceptedLoss() {
    assertThat(SafetyRules.RAFT.termSkipsTo(1, 2, 200, true))
        .isEqualTo(2 + 200 * RevisionRules.PER_MILLI + RevisionRules.MAX_UNFLUSHED);
  }

  @Test
  void leaderSkipsToAnIndexThatItsLogHasNotReached() {
    Subject leader = Subject.leader("b", "c");

    leader.tell(new Input.SkipTo(100));
    assertThat(leader.core.log().lastIndex()).isEqualTo(100);
    assertThat(leader.tell(new Input.SkipTo(100)).persist()).isEmpty();
    leader.tell(new Input.SkipTo(101));
    assertThat(leader.core.log().lastIndex()).isEqualTo(101);
  }

  @Test
  void neitherAFollowerNorALeaderDuringATransferSkips() {
    Subject leader = Subject.leader("b", "c");
    leader.tell(new Input.Transfer(Given.id("b")));

    assertThat(leader.tell(new Input.SkipTo(100)).persist()).isEmpty();
    assertThat(Subject.follower(1).tell(new Input.SkipTo(100)).persist()).isEmpty();
  }
}
