package dev.memdi.store;

import dev.memdi.api.Answers;
import dev.memdi.api.Burst;
import dev.memdi.api.Outcome;
import dev.memdi.api.SizeEstimate;
import dev.memdi.api.codec.BurstContent;
import dev.memdi.api.codec.LoggedCommand;
import dev.memdi.store.transaction.BatchAnswer;
import dev.memdi.store.transaction.BatchId;
import dev.memdi.store.transaction.CommitMessage;
import dev.memdi.store.transaction.HeldWrites;
import dev.memdi.store.transaction.ShardLock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/**
 * Passes the outcomes of a {@link Store}'s entries to their requesters. A write that has met a lock
 * has no outcome yet, and is proposed again once that lock has ended.
 */
final class EntryAnswers implements StateMachine.OutcomeListener {
  /** A smaller one would arrive long before the heartbeat that tells a follower of the commit. */
  private static final long HUGE_ANSWER = 3 << 20;

  private final int shard;
  private final StateMachine state;
  private final AnswerBatcher replies;
  private final Optional<Store.LocalSession> session;
  private final HeldWrites heldWrites;
  private final ExpiryScheduler expiry;
  private final List<Answers.Answer> forSession = new ArrayList<>();
  private long bytesForSession;
  private @Nullable CommittedEntry entry;
  private int checked; // the burst that was last compared with the local session
  private boolean local;
  private boolean awaitsOpening; // a held write has met a loading shard
  private Optional<BatchId> heldBy = Optional.empty(); // the lock that the first held write has met

  EntryAnswers(
      int shard,
      StateMachine state,
      AnswerBatcher replies,
      Optional<Store.LocalSession> session,
      HeldWrites heldWrites,
      ExpiryScheduler expiry) {
    this.shard = shard;
    this.state = state;
    this.replies = replies;
    this.session = session;
    this.heldWrites = heldWrites;
    this.expiry = expiry;
  }

  /** The next outcomes are those of this entry. */
  void begin(CommittedEntry next) {
    entry = next;
    checked = -1;
  }

  /** The entry is applied. {@code proposer} gets the held writes if it has ended their lock. */
  void end(Consumer<Burst> proposer) {
    entry = null;
    if ((heldBy.isPresent() && !heldBy.equals(lockedBy()))
        || (awaitsOpening && !state.lifecycle().isLoading())) {
      awaitsOpening = false;
      heldBy = Optional.empty();
      heldWrites.propose(proposer); // before the coordinator learns that it may proceed
    }
  }

  /** Sends the answers of all entries so far. */
  void send() {
    replies.send();
    if (!forSession.isEmpty()) {
      session.orElseThrow().answers().accept(new Answers(shard, forSession));
      forSession.clear();
      bytesForSession = 0;
    }
  }

  /** A follower that catches up must not collect answers that its edge paid for one at a time. */
  boolean areHuge() {
    return bytesForSession > HUGE_ANSWER;
  }

  private void addForSession(long sequence, Outcome outcome) {
    forSession.add(new Answers.Answer(sequence, outcome));
    bytesForSession += SizeEstimate.of(outcome);
  }

  @Override
  public void answered(int burst, long sequence, Outcome outcome) {
    List<Answers.SlowStep> slow = state.budget().timer.take(sequence);
    if (isLocal(burst)) {
      if (!slow.isEmpty()) {
        session.orElseThrow().answers().accept(Answers.ofSlowSteps(shard, slow));
      }
      addForSession(sequence, outcome);
    } else if (!isLeftToFollower(burst, outcome)) {
      requester(burst)
          .ifPresent(requester -> {
            replies.reportSlow(requester, slow);
            replies.add(requester, sequence, outcome);
          });
    }
  }

  /**
   * The follower has a huge answer sooner. Its edge would then send the next write while this copy
   * is still on its way, and such copies would pile up here.
   */
  private boolean isLeftToFollower(int burst, Outcome outcome) {
    return entry != null
        && (entry.answeredTwice() & CommittedEntry.bitOf(burst)) != 0
        && SizeEstimate.of(outcome) > HUGE_ANSWER;
  }

  @Override
  public void committed(CommitMessage.Commit commit) {
    if (session.isPresent() && commit.edge() == session.get().incarnation()) {
      for (BatchAnswer answer : commit.answers()) {
        if (answer.incarnation() == commit.edge() && !answer.provisional()) {
          addForSession(answer.sequence(), answer.outcome());
        }
      }
    }
  }

  @Override
  public void held(int burst, LoggedCommand.Client write) {
    requester(burst).ifPresent(requester -> heldWrites.add(write, requester));
    heldBy = heldBy.or(this::lockedBy);
    awaitsOpening = state.lifecycle().isLoading();
  }

  @Override
  public void expired(long untilMillis) {
    expiry.applied(untilMillis);
  }

  /** Only a leader answers a coordinator, since it must first propose the held writes again. */
  private boolean isLocal(int burst) {
    if (burst != checked) {
      checked = burst;
      local =
          entry != null
              && entry.requesters().isEmpty()
              && session.isPresent()
              && BurstContent.edgeOfPlain(entry.bursts().get(burst)) == session.get().incarnation();
    }
    return local;
  }

  private Optional<ActorRef<Answers>> requester(int burst) {
    if (entry == null || entry.requesters().isEmpty()) {
      return Optional.empty();
    }
    Optional<ActorRef<Answers>> requester = entry.requesters().get(burst);
    return requester.isPresent() ? requester : heldWrites.takeRequester(entry.bursts().get(burst));
  }

  private Optional<BatchId> lockedBy() {
    return state.transactions().lock().map(ShardLock::id);
  }
}
