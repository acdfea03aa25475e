package dev.memdi.routing;

import dev.memdi.api.Ack;
import dev.memdi.api.Consistency;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.api.codec.Freeze;
import dev.memdi.command.registry.FrozenOperations;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Decides which of the {@link PendingRequests} wait for a pause of the clients, and until when. */
final class PausedOperations {
  /** Asks the leader whether the pause has ended. */
  static final Request QUESTION =
      new Request(Freeze.QUESTION, Ack.QUORUM, Consistency.LINEARIZABLE, Duration.ofSeconds(1));

  private static final long QUESTION_NANOS = 100_000_000L;

  private final Supplier<List<PendingOperation>> all;
  private final Consumer<PendingOperation> whenResumed;
  private int count; // of the operations that have met a pause, and have no outcome yet
  private int holdingOrder; // the number of such writes
  private long bytes; // of the writes that take room in the session's queue
  private boolean asks;

  /** {@code whenResumed} gets the operations that may go on, in their order. */
  PausedOperations(Supplier<List<PendingOperation>> all, Consumer<PendingOperation> whenResumed) {
    this.all = all;
    this.whenResumed = whenResumed;
  }

  boolean isEmpty() {
    return count == 0;
  }

  /** The size of the paused writes whose room a request need not wait for. */
  long bytesPassedBy(Request request) {
    return bytes > 0 && worksWhileWritesPause(request.operation()) ? bytes : 0;
  }

  private static boolean worksWhileWritesPause(Operation operation) {
    return !FrozenOperations.stops(Freeze.State.WRITES_PAUSED, operation)
        || operation.equals(ShardCopy.Transferable.OPEN_ALL);
  }

  /** A shard has refused the operation for a pause. Later writes may have to stay behind it. */
  void refused(PendingOperation pending) {
    if (!pending.holdsOrder && pending.isOrdered()) {
      pending.holdsOrder = true;
      holdingOrder++;
    }
  }

  /** Whether a new operation would overtake a write that has met a pause. */
  boolean wouldOvertake(PendingOperation pending) {
    return holdingOrder > 0 && pending.isOrdered();
  }

  /** The pause does not count as a timeout, unless the client has chosen one. */
  void hold(PendingOperation pending, long now) {
    pending.waiting = true;
    pending.paused = true;
    pending.resumesAt = now + QUESTION_NANOS;
    if (!pending.metPause) {
      pending.metPause = true;
      count++;
      boolean takesRoom =
          !pending.isOutsideLimit() && !worksWhileWritesPause(pending.request.operation());
      pending.pausedBytes = takesRoom ? pending.bytes : 0;
      bytes += pending.pausedBytes;
    }
    if (pending.request.patience() != Request.Patience.NONE) {
      pending.deadline = pending.resumesAt + pending.request.timeout().toNanos();
    }
  }

  boolean isQuestionDue(long now) {
    return count > 0
        && !asks
        && all.get().stream().anyMatch(each -> each.paused && now - each.resumesAt >= 0);
  }

  void asked() {
    asks = true;
  }

  /** Without an answer to the {@link #QUESTION}, all are tried again, and their timeouts count. */
  void answered(Outcome answer) {
    asks = false;
    Freeze.State state = Freeze.stateIn(answer).orElse(Freeze.State.OPEN);
    resume(each ->
        state == Freeze.State.FROZEN || !FrozenOperations.stops(state, each.request.operation()));
  }

  /** Any operation has got its outcome. */
  void ended(PendingOperation pending) {
    bytes -= pending.pausedBytes;
    count -= pending.metPause ? 1 : 0;
    if (pending.holdsOrder && --holdingOrder == 0) {
      resume(PendingOperation::isOrdered);
    }
  }

  private void resume(Predicate<PendingOperation> which) {
    for (PendingOperation pending :
        all.get().stream()
            .filter(each -> each.paused && which.test(each))
            .sorted(Comparator.comparingLong(each -> each.sequence))
            .toList()) {
      pending.paused = false;
      whenResumed.accept(pending);
    }
  }
}
