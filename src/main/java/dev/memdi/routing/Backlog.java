package dev.memdi.routing;

import dev.memdi.api.Clock;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.RefusalKind;
import dev.memdi.api.Request;
import dev.memdi.api.codec.Freeze;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.memory.Reservation;
import dev.memdi.memory.Use;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Queues the {@linkplain Request#patient patient} requests of a {@link ShardSession} while the
 * session's window or the leader's queue is full. Requests are admitted in order. They time out
 * only if the shard has made no progress for their whole timeout.
 *
 * <p>Their edges have paid for the operations. But a client may reconnect and resend small ones,
 * which are free there. So each waiting request counts here with its overhead.
 */
final class Backlog {
  static final Refusal FULL = new Refusal.Busy("this node's memory for waiting requests");

  /** The backlog admits nothing for this time after a leader has reported a full queue. */
  private static final long PAUSE_NANOS = 50_000_000;

  /**
   * More bytes in flight would not raise throughput. They would only queue in the network, until
   * the session considers them lost and retries them.
   */
  private static final long WINDOW_BYTES = 2 << 20;

  /** The memory that the edge retains for a request, apart from its operation. */
  private static final int OVERHEAD_BYTES = 1024;

  private final class Entry implements Consumer<Outcome> {
    final Request request;
    final Submission submission;
    final long arrivedAt = clock.nanos();

    Entry(Submission submission) {
      this.request = submission.request();
      this.submission = submission;
    }

    boolean passesPausedWrites() {
      return core.pauses().bytesPassedBy(request.operation()) > 0;
    }

    Optional<Refusal> sendWithinWindow() {
      return core.window().used() < WINDOW_BYTES ? send() : Optional.of(core.window().full());
    }

    Optional<Refusal> send() {
      return core.add(submission.onOutcome(this), clock.nanos());
    }

    boolean isAbandoned() {
      return clock.nanos() - arrivedAt >= request.timeout().toNanos()
          && submission.givesUp().getAsBoolean();
    }

    boolean waitsAfter(Refusal refusal) {
      long now = clock.nanos();
      long timeout = request.timeout().toNanos();
      return refusal instanceof Refusal.Busy busy
          && !busy.isLackOfRoom()
          && busy.kind() != RefusalKind.RATE
          && busy.kind() != RefusalKind.LENT // it would delay all others until the loan is back
          && (now - arrivedAt < timeout || core.progress().anyWithin(timeout, now));
    }

    void refused(Refusal refusal) {
      if (waitsAfter(refusal)) {
        enqueue(this);
      } else {
        submission.refuse(refusal);
      }
    }

    @Override
    public void accept(Outcome outcome) {
      if (!(outcome instanceof Outcome.Refused(Refusal refusal))) {
        submission.complete(outcome);
        return;
      }
      if (waitsAfter(refusal) && refusal.kind() != RefusalKind.TRANSACTIONS) { // already delayed
        pausedUntil = clock.nanos() + PAUSE_NANOS;
      }
      refused(refusal);
    }
  }

  private final SessionCore core;

  private final Reservation paid;
  private final Clock clock;
  private final Deque<Entry> waiting = new ArrayDeque<>();
  private long pausedUntil;

  Backlog(SessionCore core, MemoryAccount account, Clock clock) {
    this.core = core;

    this.paid = account.reserve(Use.REQUESTS);
    this.clock = clock;
    this.pausedUntil = clock.nanos();
  }

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  /**
   * Admits a request to the session, or queues it behind earlier requests. A read may overtake
   * paused writes, since its connection sends it only after the writes that it depends on.
   */
  void add(Submission submission) {
    Entry entry = new Entry(submission);
    if (entry.passesPausedWrites()) {
      entry.send().ifPresent(entry::refused);
    } else if (waiting.isEmpty()) {
      entry.sendWithinWindow().ifPresent(entry::refused);
    } else {
      enqueue(entry);
    }
  }

  private void enqueue(Entry entry) {
    if (paid.bytes() < paid.child().limit()) {
      paid.set(paid.bytes() + OVERHEAD_BYTES);
      waiting.add(entry);
    } else if (entry.send().isPresent()) {
      paid.child().refused();
      entry.submission.refuse(FULL);
    }
  }

  private Entry dequeue() {
    Entry first = waiting.removeFirst();
    paid.set(paid.bytes() - OVERHEAD_BYTES);
    return first;
  }

  /** Admits the queued requests that now fit into the window. Returns whether there were any. */
  boolean admit() {
    boolean any = false;
    while (!waiting.isEmpty() && clock.nanos() - pausedUntil >= 0) {
      if (waiting.getFirst().isAbandoned()) {
        dequeue().submission.refuse(Freeze.PAUSED);
        continue;
      }
      Optional<Refusal> refusal = waiting.getFirst().sendWithinWindow();
      if (refusal.filter(waiting.getFirst()::waitsAfter).isPresent()) {
        break;
      }
      Entry left = dequeue();
      refusal.ifPresent(why -> left.submission.refuse(why));
      any |= refusal.isEmpty();
    }
    return any;
  }

  /** During a client pause, drops the requests whose clients have left, and admits the reads. */
  void reviewPaused() {
    for (int left = core.pauses().isEmpty() ? 0 : waiting.size(); left > 0; left--) {
      Entry entry = waiting.removeFirst();
      if (entry.submission.givesUp().getAsBoolean()) {
        entry.submission.refuse(Freeze.PAUSED);
      } else if (!entry.passesPausedWrites() || entry.send().isPresent()) {
        waiting.add(entry);
        continue;
      }
      paid.set(paid.bytes() - OVERHEAD_BYTES);
    }
  }

  void refuseAll(Refusal refusal) {
    while (!waiting.isEmpty()) {
      dequeue().submission.refuse(refusal);
    }
  }
}
