package dev.memdi.routing;

import dev.memdi.api.Answers;
import dev.memdi.api.NumberedRead;
import dev.memdi.api.Operation;
import dev.memdi.api.Request;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/**
 * Decides what a session's operations do while their shard reports a long command: see {@link
 * Answers#BUSY}. The reports end with the command, and when the replica dies or is cut off.
 */
public final class BusyShard {
  /** Reports come much more often, but a long command causes long pauses of the collector. */
  private static final long VALID_NANOS = 2_000_000_000L;

  /** A request may have been lost, and other clients may keep the shard busy for good. */
  private static final long REPEAT_NANOS = 30_000_000_000L;

  /** A large request or answer may also be on a network as slow as 100 kB/s. */
  private static final long NANOS_PER_BYTE = 10_000;

  /** A message to a dead node is in transit too, for a while after each attempt. */
  private static final int MOST_LOST_IN_TRANSIT = 3;

  private boolean reported;
  private long reportedAt; // by the shard, or by the transport
  private boolean heard;
  private long heardAt; // from the shard

  BusyShard() {}

  void reported(long now, Collection<PendingOperation> waiting) {
    heard = true;
    heardAt = now;
    inTransit(now, waiting);
  }

  /** A large request or answer is on its way, which counts as a report. */
  void inTransit(long now, Collection<PendingOperation> waiting) {
    reported = true;
    reportedAt = now;
    waiting.forEach(PendingOperation::shardIsBusy);
  }

  boolean wasReportedWithin(long nanos, long now) {
    return reported && now - reportedAt < nanos;
  }

  /** Whether a request waits on, although its timeout has passed. */
  boolean extendsTimeout(PendingOperation pending, long now) {
    long nanos = Math.max(VALID_NANOS, pending.request.timeout().toNanos());
    return pending.request.patience() != Request.Patience.NONE
        && (pending.unresolved <= MOST_LOST_IN_TRANSIT
            ? wasReportedWithin(nanos, now)
            : heard && now - heardAt < nanos);
  }

  /** Whether an unanswered operation probably just waits, so that a copy would be of no use. */
  boolean delaysRepeat(PendingOperation pending, long now) {
    long bytes = pending.bytes + (pending.room == null ? 0 : pending.room.bytes());
    return wasReportedWithin(VALID_NANOS, now)
        && now - pending.sentAt < REPEAT_NANOS + bytes * NANOS_PER_BYTE;
  }

  /** What keeps the shard from running an operation that has timed out, if that is a read. */
  @Nullable PendingOperation withdrawal(PendingOperation late, long now) {
    if (!(late.request.operation() instanceof Operation.Read read)
        || read.equals(NumberedRead.WITHDRAWAL)
        || late.attempts == 0
        || !wasReportedWithin(VALID_NANOS, now)) {
      return null;
    }
    Request request = late.request.of(NumberedRead.WITHDRAWAL);
    var withdrawal =
        new PendingOperation(
            new Submission(request, _ -> {}), now + request.timeout().toNanos(), 0);
    withdrawal.sequence = late.sequence;
    return withdrawal;
  }
}
