package dev.memdi.routing;

import java.util.EnumMap;
import java.util.Map;

/** Records the signs that a session's shard still works. {@link RetryPolicy} judges them. */
final class ShardProgress {
  /** A report other than an operation's answer, from the shard or from this node. */
  enum Progress {
    /** The queue of the leader or of its coordinator moves. */
    QUEUE,
    /** The shard has elected a leader. The local replica reports this. */
    NEW_LEADER,
    /** The holder of a lock still works, or a client pause continues. */
    LOCK,
    /** The shard runs a long command, and answers after it. */
    LONG_COMMAND,
    /** A large request or answer is in transit. The transport reports this, not the shard. */
    TRANSFER
  }

  /**
   * The last answer to a write, or to a read. A shard answers in the order of arrival. So while
   * older operations get answers, a younger one is only queued.
   */
  static final class LastAnswer {
    private boolean exists;
    private long arrivedAt;
    private long answeredAt;

    /** How long that operation has waited; 0 if it was answered longer ago. */
    long latencyWithin(long nanos, long now) {
      return now - answeredAt < nanos ? answeredAt - arrivedAt : 0;
    }

    /** Whether it came within {@code nanos}, for an operation that had arrived by that time. */
    boolean isAheadOf(long arrival, long nanos, long now) {
      return exists && arrivedAt - arrival <= 0 && now - answeredAt < nanos;
    }
  }

  private final Map<Progress, Long> reportedAt = new EnumMap<>(Progress.class);
  private final LastAnswer ofWrites = new LastAnswer();
  private final LastAnswer ofReads = new LastAnswer();

  void record(Progress progress, long now) {
    reportedAt.put(progress, now);
  }

  void answered(PendingOperation pending, long now) {
    LastAnswer last = inQueueOf(pending);
    last.exists = true;
    last.arrivedAt = pending.arrivedAt();
    last.answeredAt = now;
  }

  LastAnswer ofWrites() {
    return ofWrites;
  }

  LastAnswer inQueueOf(PendingOperation pending) {
    return pending.isWrite() ? ofWrites : ofReads;
  }

  boolean reportedWithin(Progress progress, long nanos, long now) {
    Long at = reportedAt.get(progress);
    return at != null && now - at < nanos;
  }

  /** Whether there was any answer or report within that time. */
  boolean anyWithin(long nanos, long now) {
    return ofWrites.isAheadOf(now, nanos, now)
        || ofReads.isAheadOf(now, nanos, now)
        || reportedAt.values().stream().anyMatch(at -> now - at < nanos);
  }
}
