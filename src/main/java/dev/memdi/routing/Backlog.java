package dev.memdi.routing;

import dev.memdi.api.Clock;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The {@linkplain Request#patient patient} requests of a {@link ShardSession} that a full queue has
 * refused. They try again in their order. They keep the refusal only if the shard has done nothing
 * for their whole timeout.
 *
 * <p>Their clients' connections bound them: each has one batch of commands under way.
 */
final class Backlog {
  /** A leader that has no room gets no new requests for this time. */
  private static final long PAUSE_NANOS = 50_000_000;

  private final class Entry implements Consumer<Outcome> {
    final Request request;
    final Consumer<Outcome> whenDone;
    final long arrivedAt = clock.nanos();

    Entry(Request request, Consumer<Outcome> whenDone) {
      this.request = request;
      this.whenDone = whenDone;
    }

    boolean waitsAfter(Refusal refusal) {
      long now = clock.nanos();
      long timeout = request.timeout().toNanos();
      return refusal instanceof Refusal.Busy busy
          && !busy.isLackOfRoom()
          && !busy.equals(Refusal.Busy.RATE)
          && (now - arrivedAt < timeout || pending.hasMovedWithin(timeout, now));
    }

    @Override
    public void accept(Outcome outcome) {
      if (outcome instanceof Outcome.Refused(Refusal refusal) && waitsAfter(refusal)) {
        waiting.add(this);
        if (!refusal.equals(Refusal.Busy.TRANSACTIONS)) { // that one has taken seconds
          pausedUntil = clock.nanos() + PAUSE_NANOS;
        }
      } else {
        whenDone.accept(outcome);
      }
    }
  }

  private final PendingRequests pending;
  private final Clock clock;
  private final Deque<Entry> waiting = new ArrayDeque<>();
  private long pausedUntil;

  Backlog(PendingRequests pending, Clock clock) {
    this.pending = pending;
    this.clock = clock;
    this.pausedUntil = clock.nanos();
  }

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  /** Passes a request on to the pending ones, unless others wait before it. */
  void add(Request request, Consumer<Outcome> whenDone) {
    waiting.add(new Entry(request, whenDone));
    var _ = admit();
  }

  /** Passes on the requests that have room now. Returns whether there were any. */
  boolean admit() {
    boolean any = false;
    while (!waiting.isEmpty()) {
      Entry next = waiting.getFirst();
      long now = clock.nanos();
      if (now - pausedUntil < 0) {
        break;
      }
      Optional<Refusal> refusal =
          pending.add(next.request, now, PacedCallback.like(next.whenDone, next));
      if (refusal.filter(next::waitsAfter).isPresent()) {
        break;
      }
      waiting.removeFirst();
      refusal.ifPresent(why -> next.whenDone.accept(new Outcome.Refused(why)));
      any |= refusal.isEmpty();
    }
    return any;
  }

  void refuseAll(Refusal refusal) {
    while (!waiting.isEmpty()) {
      waiting.removeFirst().whenDone.accept(new Outcome.Refused(refusal));
    }
  }
}
