package dev.memdi.raft.environment;

import static dev.memdi.raft.environment.GroupCommit.BUSY_WRITES;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class GroupCommitTest {
  private static final Duration LINGER = Duration.ofMillis(5);

  private final ManualScheduler scheduler = new ManualScheduler();
  private GroupCommit groups = new GroupCommit(LINGER, scheduler);
  private final Leader a = new Leader();
  private final Leader b = new Leader();
  private final Leader c = new Leader();

  /** Does what a replica's batcher does. */
  private final class Leader {
    final GroupCommit.Member member = groups.join(() -> admitted = true);
    boolean admitted;
    int waiting;
    Duration waitingSince = Duration.ZERO;
    long lastIndex;
    int entries;

    void write(int count) {
      waitingSince = waiting == 0 ? scheduler.now() : waitingSince;
      waiting += count;
      flush();
    }

    void flush() {
      admitted = false;
      if (waiting > 0 && member.mayPropose(waiting)) {
        lastIndex += waiting;
        waiting = 0;
        entries++;
        member.proposed(lastIndex);
      }
    }

    void commit() {
      member.committed(lastIndex, true);
    }

    /** It returns the writes that wait. */
    void loseLeadership() {
      waiting = 0;
      member.committed(0, false);
    }

    Duration waited() {
      return waiting == 0 ? Duration.ZERO : scheduler.now().minus(waitingSince);
    }
  }

  @Test
  void writesOfOneTurnGoOutTogether() {
    a.write(BUSY_WRITES);
    b.write(1);

    assertThat(List.of(a.entries, b.entries)).containsOnly(1);
  }

  @Test
  void writesLingerUntilAllShardsHaveCommittedAndTheTurnHasEnded() {
    a.write(BUSY_WRITES);
    b.write(1);
    endTurn();

    a.write(1);
    c.write(1);
    a.commit();
    endTurn();
    assertThat(a.waiting + c.waiting).isEqualTo(2);

    b.commit();
    a.write(1); // a coordinator's next message
    assertThat(a.waiting + c.waiting).isEqualTo(3);

    endTurn();
    assertThat(List.of(a.entries, c.entries, a.waiting + c.waiting)).containsExactly(2, 1, 0);
  }

  @Test
  void fewWritesDoNotLinger() {
    for (int i = 0; i < BUSY_WRITES; i++) {
      a.write(1);
      endTurn();
    }

    assertThat(a.entries).as("all but the last").isEqualTo(BUSY_WRITES - 1);
  }

  @Test
  void committedWritesDoNotCountAsLoad() {
    for (int i = 0; i < 3 * BUSY_WRITES; i++) {
      a.write(1);
      a.member.committed(a.lastIndex - 1, true);
      endTurn();
    }

    assertThat(a.entries).isEqualTo(3 * BUSY_WRITES);
  }

  @Test
  void silentShardDelaysOthersOnlyOnce() {
    a.write(BUSY_WRITES);
    endTurn();
    a.write(BUSY_WRITES);
    b.write(1);

    scheduler.ringOldestTimer();
    endTurn();
    assertThat(List.of(a.entries, b.entries)).containsExactly(2, 1);

    b.write(BUSY_WRITES);
    b.commit();
    endTurn();
    assertThat(b.entries).isEqualTo(2);
  }

  @Test
  void timerOfAnEarlierGroupEndsNoLaterOne() {
    a.write(BUSY_WRITES);
    endTurn();
    a.write(BUSY_WRITES);
    a.commit();
    endTurn();
    a.write(1);

    scheduler.ringOldestTimer();
    endTurn();

    assertThat(a.waiting).isEqualTo(1);
  }

  @Test
  void deposedLeaderIsNotWaitedFor() {
    a.write(BUSY_WRITES);
    endTurn();
    b.write(1);

    a.member.committed(0, false);
    endTurn();

    assertThat(b.entries).isEqualTo(1);
  }

  @Test
  void nothingLingersIfItIsTurnedOff() {
    groups = new GroupCommit(Duration.ZERO, scheduler);
    Leader leader = new Leader();

    for (int i = 0; i < 3; i++) {
      leader.write(BUSY_WRITES);
      scheduler.endTurn();
    }

    assertThat(leader.entries).isEqualTo(3);
  }

  @Test
  void timersAloneLetEveryWriteGoOutAfterAnySchedule() {
    SplittableRandom random = new SplittableRandom(1);
    for (int run = 0; run < 500; run++) {
      for (int step = random.nextInt(40); step > 0; step--) {
        Leader any = List.of(a, b, c).get(random.nextInt(3));
        switch (random.nextInt(7)) {
          case 0 -> any.commit();
          case 1 -> any.member.committed(0, false);
          case 2 -> scheduler.endTurn();
          case 3 -> scheduler.ringOldestTimer();
          case 4 -> any.flush();
          default -> any.write(1 + random.nextInt(BUSY_WRITES));
        }
      }

      do {
        endTurn();
      } while (scheduler.ringOldestTimer());

      assertThat(a.waiting + b.waiting + c.waiting).as("run %d", run).isZero();
    }
  }

  @Test
  void noWriteWaitsBeyondTheLingerThoughLeadersAreDeposedAndEntriesNeverCommit() {
    SplittableRandom random = new SplittableRandom(1);
    List<Leader> all = List.of(a, b, c);
    Duration tick = Duration.ofMillis(1);
    Duration longest = Duration.ZERO;
    for (int step = 0; step < 10_000; step++) {
      Leader any = all.get(random.nextInt(3));
      boolean commits = step / 100 % 4 > all.indexOf(any); // in turn none, one, two and all do
      if (random.nextInt(30) == 0) {
        any.loseLeadership();
      }
      switch (random.nextInt(8)) {
        case 0, 1 -> any.member.committed(commits ? any.lastIndex : 0, true);
        case 2 -> scheduler.endTurn();
        case 3, 4 -> {
          scheduler.pass(tick);
          for (Leader leader : all) {
            longest = leader.waited().compareTo(longest) > 0 ? leader.waited() : longest;
          }
          endTurn();
        }
        default -> any.write(1 + random.nextInt(BUSY_WRITES));
      }
    }

    assertThat(longest).isEqualTo(LINGER);
  }

  /** Also runs the turn in which the admitted ones propose. */
  private void endTurn() {
    scheduler.endTurn();
    Stream.of(a, b, c).filter(leader -> leader.admitted).forEach(Leader::flush);
    scheduler.endTurn();
  }
}
