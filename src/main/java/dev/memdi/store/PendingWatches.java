package dev.memdi.store;

import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.SizeEstimate;
import dev.memdi.api.codec.ChangeDetail;
import dev.memdi.api.resharding.Continuation;
import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;

/** Watches that wait for a change of a key with their prefix, in order of arrival. */
final class PendingWatches {
  private static final class Parked {
    final Bytes prefix;
    final long from;
    final ChangeDetail detail;
    final ActorRef<Changes> replyTo;
    final long sinceNanos;
    long next; // no matching change lies between from and here

    Parked(
        Bytes prefix, long from, ChangeDetail detail, ActorRef<Changes> replyTo, long sinceNanos) {
      this.prefix = prefix;
      this.from = from;
      this.detail = detail;
      this.replyTo = replyTo;
      this.sinceNanos = sinceNanos;
      this.next = from;
    }
  }

  private record Question(Bytes prefix, long from, ChangeDetail detail) {}

  private static final int MAX_SHARED = 64;

  private final int shard;
  private final StoreBounds bounds;
  private final AnswerDelivery delivery;
  private final Deque<Parked> parked = new ArrayDeque<>();
  private final Map<Question, WeakReference<Changes>> shared = new HashMap<>();
  private long sharedAt; // the applied index

  PendingWatches(int shard, StoreBounds bounds, AnswerDelivery delivery) {
    this.shard = shard;
    this.bounds = bounds;
    this.delivery = delivery;
  }

  boolean isEmpty() {
    return parked.isEmpty();
  }

  /** Answers at once if there are changes; otherwise the watch waits. */
  void ask(
      StateMachine state,
      Bytes prefix,
      long from,
      ChangeDetail detail,
      ActorRef<Changes> replyTo,
      long nowNanos) {
    Parked watch = new Parked(prefix, from, detail, replyTo, nowNanos);
    if (tell(watch, state)) {
      return;
    }
    if (parked.size() >= bounds.parkedWatches()) {
      tellNothing(parked.removeFirst());
    }
    parked.addLast(watch);
  }

  /** Answers the watches that have changes now. */
  void review(StateMachine state) {
    for (Iterator<Parked> all = parked.iterator(); all.hasNext(); ) {
      if (tell(all.next(), state)) {
        all.remove();
      }
    }
  }

  /**
   * Answers the watches that have waited long enough. If the revision that was asked for is beyond
   * this replica's, the answer shows that. If this replica has been leader for the whole time, it
   * has everything that was ever committed, so the answer is that no such revision exists.
   */
  void dismiss(StateMachine state, long nowNanos, Optional<Long> leadingSinceNanos) {
    while (!parked.isEmpty() && patienceNanos(nowNanos) <= 0) {
      Parked watch = parked.removeFirst();
      long present = state.appliedIndex() + 1;
      if (watch.from <= present) {
        tellNothing(watch);
      } else if (leadingSinceNanos.map(since -> watch.sinceNanos - since >= 0).orElse(false)) {
        tell(watch, new Changes(shard, present, present, true, List.of()));
      } else {
        tell(watch, new Changes(shard, watch.from, present, false, List.of()));
      }
    }
  }

  /** The remaining time of the first watch; there must be one. */
  long patienceNanos(long nowNanos) {
    return bounds.watchPatience().toNanos() - (nowNanos - parked.getFirst().sinceNanos);
  }

  private boolean tell(Parked watch, StateMachine state) {
    if (state.lifecycle().isLoading()) {
      return false; // the history begins at the opening
    }
    if (watch.from == 0) {
      return tellPresent(watch, state);
    }
    Changes changes = pageFor(new Question(watch.prefix, watch.next, watch.detail), state);
    long present = state.appliedIndex() + 1;
    if (state.lifecycle().isRetired() && changes.next() >= present) {
      // No replica hands out a position after the retirement, so that is from another life.
      boolean isBeyond = watch.from > present && watch.from != Continuation.END;
      long from = isBeyond ? present : changes.gap() ? changes.from() : watch.from;
      tell(watch, new Changes(shard, from, Continuation.END, from != watch.from, changes.events()));
      return true;
    }
    if (changes.gap()) {
      tell(watch, changes);
      return true;
    }
    if (changes.events().isEmpty()) {
      watch.next = changes.next();
      return false;
    }
    tell(watch, new Changes(shard, watch.from, changes.next(), false, changes.events()));
    return true;
  }

  /** One write wakes all watches at once, and a copy of its value for each could fill the heap. */
  private Changes pageFor(Question question, StateMachine state) {
    if (sharedAt != state.appliedIndex() || shared.size() > MAX_SHARED) {
      sharedAt = state.appliedIndex();
      shared.clear();
    }
    WeakReference<Changes> earlier = shared.get(question);
    Changes page = earlier == null ? null : earlier.get();
    if (page == null) {
      page = state.changes(question.prefix, question.from, bounds.pieceBytes(), question.detail);
      if (!page.events().isEmpty()) {
        shared.put(question, new WeakReference<>(page));
      }
    }
    return page;
  }

  /** Before the first entry there is no present: position 1 is that of every life of the shard. */
  private boolean tellPresent(Parked watch, StateMachine state) {
    long present = state.appliedIndex() + 1;
    if (present > 1) {
      long next = state.lifecycle().isRetired() ? Continuation.END : present;
      watch.replyTo.tell(new Changes(shard, present, next, false, List.of()));
    }
    return present > 1;
  }

  private void tellNothing(Parked watch) {
    tell(watch, new Changes(shard, watch.from, watch.next, false, List.of()));
  }

  private void tell(Parked watch, Changes changes) {
    long size = Math.min(SizeEstimate.of(changes), Integer.MAX_VALUE);
    delivery.deliver(watch.replyTo, changes, (int) size);
  }
}
