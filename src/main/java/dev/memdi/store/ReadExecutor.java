package dev.memdi.store;

import dev.memdi.api.Answers;
import dev.memdi.api.Assurance;
import dev.memdi.api.NumberedRead;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import org.apache.pekko.actor.typed.ActorRef;

/** Answers the reads of a store, and keeps those that wait for the removal of an expired key. */
final class ReadExecutor {
  private static final Assurance LINEARIZABLE = new Assurance.Linearizable();

  private final StateMachine state;
  private final StoreRules rules;
  private final StoreBounds bounds;
  private final AnswerBatcher replies;
  private final ExpiryScheduler expiry;
  private final WaitingReads waiting;

  ReadExecutor(
      StateMachine state,
      StoreRules rules,
      StoreBounds bounds,
      AnswerBatcher replies,
      ExpiryScheduler expiry) {
    this.state = state;
    this.rules = rules;
    this.bounds = bounds;
    this.replies = replies;
    this.expiry = expiry;
    this.waiting = new WaitingReads(bounds.waitingReads());
  }

  void read(Store.Read read) {
    long now = read.shardTime();
    for (NumberedRead one : read.reads()) {
      if (!rules.readsWaitForRemoval() || !state.touchesDue(one.read(), now)) {
        answerLinearizable(read.replyTo(), one, now);
      } else if (expiry.leads() && !waiting.add(read.replyTo(), one, now)) {
        Outcome busy = new Outcome.Refused(new Refusal.Busy("the queue of waiting reads"));
        replies.add(read.replyTo(), one.sequence(), busy);
      }
    }
    replies.send();
  }

  void readLocal(Store.ReadLocal read) {
    Assurance stale = new Assurance.Stale(read.staleness());
    for (NumberedRead one : read.reads()) {
      replies.add(read.replyTo(), one.sequence(), outcome(one, read.shardTime(), stale));
    }
    replies.send();
  }

  /** The state has changed: answers the reads that need not wait any more. */
  void review() {
    if (!waiting.isEmpty()) {
      waiting.review(state, this::answerLinearizable);
      replies.send();
      hurry();
    }
  }

  /** Has the keys removed for which reads wait. */
  void hurry() {
    if (!waiting.isEmpty()) {
      expiry.hurry(waiting.latest());
    }
  }

  /** The leadership has ended, so the reads that wait get no answer. */
  void drop() {
    if (!rules.dropsReadsWithLeadership()) {
      waiting.answerAll(this::answerLinearizable);
      replies.send();
    }
    waiting.clear();
  }

  private void answerLinearizable(ActorRef<Answers> replyTo, NumberedRead one, long at) {
    replies.add(replyTo, one.sequence(), outcome(one, at, LINEARIZABLE));
  }

  private Outcome outcome(NumberedRead one, long at, Assurance assurance) {
    return bounds.bound(
        new Outcome.Done(
            state.read(one.read(), at, bounds.pageBytes(), bounds.answerBytes()), assurance));
  }
}
