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
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Watches that wait for a change of a key with their prefix, in order of arrival. */
final class PendingWatches {
  private static final class Parked {
    final Store.ReadChanges asked;
    final long sinceNanos;
    long next; // no matching change lies between from and here

    Parked(Store.ReadChanges asked, long sinceNanos) {
      this.asked = asked;
      this.sinceNanos = sinceNanos;
      this.next = asked.from();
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
  void ask(StateMachine state, Store.ReadChanges asked, long nowNanos) {
    Parked watch = new Parked(asked, nowNanos);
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
    parked.removeIf(watch -> tell(watch, state));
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
      if (watch.asked.from() <= present) {
        tellNothing(watch);
      } else if (leadingSinceNanos.map(since -> watch.sinceNanos - since >= 0).orElse(false)) {
        tell(watch, new Changes(shard, present, present, true, List.of()));
      } else {
        tell(watch, new Changes(shard, watch.asked.from(), present, false, List.of()));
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
    long wanted = watch.asked.from();
    if (wanted == 0) {
      return tellPresent(watch, state);
    }
    var question = new Question(watch.asked.prefix(), watch.next, watch.asked.detail());
    Changes changes = pageFor(question, state);
    long present = state.appliedIndex() + 1;
    if (state.lifecycle().isRetired() && changes.next() >= present) {
      // No replica hands out a position after the retirement, so that is from another life.
      boolean isBeyond = wanted > present && wanted != Continuation.END;
      long from = isBeyond ? present : changes.gap() ? changes.from() : wanted;
      tell(watch, new Changes(shard, from, Continuation.END, from != wanted, changes.events()));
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
    tell(watch, new Changes(shard, wanted, changes.next(), false, changes.events()));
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
      watch.asked.replyTo().tell(new Changes(shard, present, next, false, List.of()));
    }
    return present > 1;
  }

  private void tellNothing(Parked watch) {
    tell(watch, new Changes(shard, watch.asked.from(), watch.next, false, List.of()));
  }

  private void tell(Parked watch, Changes changes) {
    long size = Math.min(SizeEstimate.of(changes), Integer.MAX_VALUE);
    delivery.deliver(watch.asked.replyTo(), changes, (int) size);
  }
}
