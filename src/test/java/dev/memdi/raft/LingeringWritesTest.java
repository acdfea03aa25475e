package dev.memdi.raft;

import static dev.memdi.raft.LoneReplicator.only;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Answers;
import dev.memdi.raft.core.Input;
import dev.memdi.raft.core.Message;
import dev.memdi.raft.core.StepResult;
import dev.memdi.raft.environment.GroupCommit;
import dev.memdi.raft.environment.ManualScheduler;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A leader with eight uncommitted writes, and a ninth one that waits for the next group. */
final class LingeringWritesTest {
  private static final ActorTestKit KIT = ActorTestKit.create();
  private static final int UNCOMMITTED = 8;

  private final ManualScheduler scheduler = new ManualScheduler();
  private final List<Integer> proposed = new CopyOnWriteArrayList<>(); // the bursts of each step
  private volatile long lastIndex;
  private final LoneReplicator leader =
      new LoneReplicator(
          KIT,
          Stage.initialVoters(Stage.SELF, Stage.OTHER),
          Stage.raft(),
          (_, _, input, step) -> stepped(input, step),
          /* withLog= */ false,
          new GroupCommit(Duration.ofMillis(10), scheduler));

  private void stepped(Input input, StepResult step) {
    lastIndex = step.next().log().lastIndex();
    if (input instanceof Input.Propose proposal) {
      proposed.add(proposal.bursts().size());
    }
  }

  @BeforeEach
  void beBusy() {
    leader.tell(
        new Replicator.BeginTerm(0, false),
        new Replicator.BecomeLeader(1, List.of(Stage.OTHER.id()), List.of()));
    acknowledgeAll();
    for (int number = 1; number <= UNCOMMITTED; number++) {
      leader.tell(leader.write(number, 10));
    }
    scheduler.endTurn();
    proposed.clear();
    leader.tell(leader.write(UNCOMMITTED + 1, 10));
    assertThat(proposed).isEmpty();
  }

  @AfterEach
  void stop() {
    leader.stop();
  }

  @AfterAll
  static void shutDown() {
    KIT.shutdownTestKit();
  }

  private void acknowledgeAll() {
    leader.tell(leader.from(Stage.OTHER, new Message.Appended(1, lastIndex, 0)));
  }

  @Test
  void writesThatHaveLingeredShareAnEntry() {
    leader.tell(leader.write(10, 10));
    acknowledgeAll();
    leader.tell(leader.write(11, 10));

    scheduler.endTurn();
    leader.heard();

    assertThat(proposed).containsExactly(3);
  }

  @Test
  void timerEndsTheWaitForASilentFollower() {
    scheduler.ringOldestTimer();
    leader.heard();

    assertThat(proposed).containsExactly(1);
  }

  @Test
  void largeWriteDoesNotLinger() {
    leader.tell(leader.write(10, 32 << 10));

    assertThat(proposed).containsExactly(2);
  }

  @Test
  void writeThatOnlyTheLeaderAcknowledgesDoesNotLinger() {
    var write =
        new Replicator.Write(
            10, LoneReplicator.burst(10), List.of(10L), leader.anyone(), leader.anyone());

    assertThat(only(Answers.class, leader.tell(write))).hasSize(1);
  }

  @Test
  void deposedLeaderReturnsTheWritesThatLinger() {
    List<Object> heard = leader.tell(new Replicator.TermSeen(2));

    assertThat(only(RejectedBurst.class, heard))
        .extracting(RejectedBurst::burst)
        .containsExactly(UNCOMMITTED + 1L);
  }
}
