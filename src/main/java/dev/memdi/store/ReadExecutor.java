package dev.memdi.store;

import dev.memdi.api.Answers;
import dev.memdi.api.Assurance;
import dev.memdi.api.NumberedRead;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.codec.Allowance;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;

/** Answers the reads of a store, and keeps those that wait for a lock or an expiry. */
final class ReadExecutor {
  private static final Assurance LINEARIZABLE = new Assurance.Linearizable();

  /** A linearizable read that waits until the log has ended a lock or removed a key. */
  private record Waiting(ActorRef<Answers> replyTo, NumberedRead read, long shardTime) {}

  private final StateMachine state;
  private final StoreRules rules;
  private final StoreBounds bounds;
  private final AnswerBatcher replies;
  private final ExpiryScheduler expiry;
  private List<Waiting> waiting = new ArrayList<>();
  private long latest = Long.MIN_VALUE; // the latest shard time that a read waits for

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
  }

  void read(Store.Read read) {
    long now = read.shardTime();
    for (NumberedRead one : read.reads()) {
      if (!state.isLocked(one.read())
          && (!rules.readsWaitForRemoval() || !state.touchesDue(one.read(), now))) {
        answerLinearizable(read.replyTo(), one, now);
      } else if (expiry.leads() && waiting.size() < bounds.waitingReads()) {
        await(new Waiting(read.replyTo(), one, now));
      } else if (expiry.leads()) {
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
      for (Waiting one : takeWaiting()) {
        if (state.isLocked(one.read.read()) || state.touchesDue(one.read.read(), one.shardTime)) {
          await(one);
        } else {
          answerLinearizable(one.replyTo, one.read, one.shardTime);
        }
      }
      replies.send();
      hurry();
    }
  }

  /** Those whose reads wait. */
  Stream<ActorRef<Answers>> requesters() {
    return waiting.stream().map(Waiting::replyTo);
  }

  /** Has the keys removed for which reads wait. */
  void hurry() {
    if (latest != Long.MIN_VALUE) {
      expiry.hurry(latest);
    }
  }

  /** The leadership has ended, so the reads that wait get no answer. */
  void drop() {
    List<Waiting> dropped = takeWaiting();
    if (!rules.dropsReadsWithLeadership()) {
      dropped.forEach(one -> answerLinearizable(one.replyTo, one.read, one.shardTime));
      replies.send();
    }
  }

  private void await(Waiting read) {
    waiting.add(read);
    if (!state.isLocked(read.read.read())) {
      latest = Math.max(latest, read.shardTime);
    }
  }

  private List<Waiting> takeWaiting() {
    List<Waiting> taken = waiting;
    waiting = new ArrayList<>();
    latest = Long.MIN_VALUE;
    return taken;
  }

  private void answerLinearizable(ActorRef<Answers> replyTo, NumberedRead one, long at) {
    replies.add(replyTo, one.sequence(), outcome(one, at, LINEARIZABLE));
  }

  private Outcome outcome(NumberedRead one, long at, Assurance assurance) {
    long allowed = Allowance.of(one.sequence());
    return TableReader.outcome(
        state.read(one.read(), at, bounds.pageBytes(), bounds.answerBytes(), allowed), assurance);
  }
}
