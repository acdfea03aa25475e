package dev.memdi.routing;

import dev.memdi.api.Operation;
import dev.memdi.routing.ShardProgress.Progress;

/** Decides whether an unanswered operation waits, is retried or times out. It has no state. */
final class RetryPolicy {
  /**
   * The delay of the first retry. It doubles with each retry, except after a rejection. It is
   * longer while answers are slow, since retries would add to the overload.
   */
  private static final long FIRST_NANOS = 400_000_000L;

  private static final int MAX_DOUBLINGS = 3;
  private static final long MAX_NANOS = FIRST_NANOS << MAX_DOUBLINGS;

  /** Nothing is retried before a slow cluster could have committed all pending bytes: 2 MB/s. */
  private static final long COMMIT_NANOS_PER_BYTE = 500;

  /** With more bytes pending, retries would slow down a leader that applies back pressure. */
  private static final long MANY_BYTES = 32 << 10;

  private static final long LARGE_BYTES = 256 << 10;

  /** A busy shard reports much more often, but a long command causes long GC pauses. */
  private static final long REPORT_VALID_NANOS = 2_000_000_000L;

  /** A request may have been lost, and other clients may keep the shard busy indefinitely. */
  private static final long BUSY_RETRY_NANOS = 30_000_000_000L;

  /** A large request or answer may also be on a network as slow as 100 kB/s. */
  private static final long TRANSFER_NANOS_PER_BYTE = 10_000;

  /** A message to a dead node is in transit too, for a while after each attempt. */
  private static final int MAX_LOST_IN_TRANSIT = 3;

  /** Covers a change of the leader and a late retry, whatever timeout a client has chosen. */
  private static final long STOP_NANOS = 5_000_000_000L;

  private RetryPolicy() {}

  /** Whether its deadline has passed, and neither a hold nor the shard's progress extends it. */
  static boolean hasTimedOut(PendingOperation pending, ShardProgress progress, long now) {
    if (!pending.isPastDeadline(now) || pending.holds().anyMatch(it -> it.atTimeout == null)) {
      return false;
    }
    return switch (pending.request().patience()) {
      case NONE -> true;
      case LONG_COMMANDS -> !awaitsLongWork(pending, progress, now);
      case QUEUES -> !awaitsLongWork(pending, progress, now) && !isQueued(pending, progress, now);
    };
  }

  private static boolean awaitsLongWork(
      PendingOperation pending, ShardProgress progress, long now) {
    long timeout = pending.request().timeout().toNanos();
    long valid = Math.max(REPORT_VALID_NANOS, timeout);
    return progress.reportedWithin(Progress.LOCK, timeout, now)
        || progress.reportedWithin(Progress.LONG_COMMAND, valid, now)
        || (pending.unresolved() <= MAX_LOST_IN_TRANSIT
            && progress.reportedWithin(Progress.TRANSFER, valid, now));
  }

  /** A new leader needs time, and small bursts overtake large ones. So these count for a while. */
  private static boolean isQueued(PendingOperation pending, ShardProgress progress, long now) {
    long timeout = pending.request().timeout().toNanos();
    return progress.inQueueOf(pending).isAheadOf(pending.arrivedAt(), timeout, now)
        || (pending.unresolved() <= MAX_LOST_IN_TRANSIT
            && (progress.ofWrites().isAheadOf(now, timeout, now)
                || progress.reportedWithin(Progress.NEW_LEADER, timeout, now)))
        || progress.ofWrites().isAheadOf(pending.arrivedAt(), timeout, now) // these delay reads too
        || (pending.operation() instanceof Operation.Exec
            && progress.reportedWithin(Progress.QUEUE, timeout, now));
  }

  /** Whether a stopping node waits for it: it is recent, or its shard still answers or works. */
  static boolean delaysStop(PendingOperation pending, ShardProgress progress, long now) {
    return now - pending.arrivedAt() < STOP_NANOS
        || progress.ofWrites().isAheadOf(now, STOP_NANOS, now)
        || progress.reportedWithin(Progress.LONG_COMMAND, REPORT_VALID_NANOS, now);
  }

  /** Whether an operation in flight is probably lost, while its session has that many bytes. */
  static boolean isRetryDue(
      PendingOperation pending,
      ShardProgress progress,
      long sessionBytes,
      boolean hasReplica,
      long now) {
    long waited = now - pending.sentAt();
    long transfer = (pending.bytes() + pending.reservedBytes()) * TRANSFER_NANOS_PER_BYTE;
    if (isBusy(progress, now) && waited < BUSY_RETRY_NANOS + transfer) {
      return false;
    }
    ShardProgress.LastAnswer last = progress.inQueueOf(pending);
    long expected =
        Math.max(2 * last.latencyWithin(MAX_NANOS, now), sessionBytes * COMMIT_NANOS_PER_BYTE);
    long first = Math.clamp(expected, FIRST_NANOS, MAX_NANOS);
    if (sessionBytes > MANY_BYTES && last.isAheadOf(pending.arrivedAt(), first, now)) {
      return false;
    }
    // Duplicates of large requests and answers wait unpaid in the mailboxes of a slow node.
    boolean isLarge = pending.reservedBytes() > 0 || (hasReplica && pending.bytes() > LARGE_BYTES);
    int doublings = isLarge ? MAX_DOUBLINGS : pending.unresolved() - 1;
    return waited > Math.min(MAX_NANOS, first << Math.clamp(doublings, 0, MAX_DOUBLINGS));
  }

  /** Whether operations in flight probably wait behind a long command or a large message. */
  static boolean isBusy(ShardProgress progress, long now) {
    return progress.reportedWithin(Progress.LONG_COMMAND, REPORT_VALID_NANOS, now)
        || progress.reportedWithin(Progress.TRANSFER, REPORT_VALID_NANOS, now);
  }
}
