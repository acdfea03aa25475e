package dev.memdi.coordination;

import dev.memdi.api.WriteBounds;
import java.time.Duration;

/**
 * The bounds of a coordinator.
 *
 * @param operationBytes the largest operation that the log of a node without large messages takes
 * @param patience how long a request may wait before it is refused
 */
public record CoordinatorLimits(long operationBytes, Duration patience) {
  /** Keys in other shards stay locked while a batch waits for one that does not answer. */
  static final Duration LOCK_TIMEOUT = Duration.ofSeconds(1);

  /** The same for a batch whose run would be costly to repeat. It also waits for long commands. */
  static final Duration LONG_TIMEOUT = Duration.ofSeconds(5);

  /** How often a coordinator looks whether its shard has stayed locked. */
  static final Duration LOCK_CHECK = Duration.ofSeconds(2);

  static final Duration PAUSE = Duration.ofMillis(50);
  static final int MOST_REQUESTS = 1024;
  static final long LONGEST_RUN_MILLIS = 20;
  static final long LONGEST_RUN_WITH_BACKLOG_MILLIS = 400;

  /** The lock of this round takes all shards whole, so that the next run is the last. */
  static final int LAST_LOCK_ROUND = 3;

  /** The most bytes of requests or of effects that are handled on an event loop. */
  static final int LOOP_BYTES = 32 << 10;

  /** The most keys whose locks are handled on an event loop. */
  static final int LOOP_KEYS = 4096;

  /** The steps of Lua for one run on an event loop. They take about a millisecond at most. */
  static final long LOOP_STEPS = 100_000;

  /** After a run had to leave the event loop, this many batches do not try it. */
  static final int BATCHES_OFF_LOOP = 16;

  /**
   * A run takes no further request after this time. It grows with the wait of its first request. On
   * a slow node, each request would otherwise pay for the rounds of a batch alone.
   */
  static long runMillis(long waitedMillis) {
    return Math.clamp(waitedMillis / 4, LONGEST_RUN_MILLIS, LONGEST_RUN_WITH_BACKLOG_MILLIS);
  }

  /** How often a coordinator reports to the edges that it works. */
  Duration reportInterval() {
    return Duration.ofMillis(Math.clamp(patience.toMillis() / 4, 1, 1000));
  }

  /** A batch takes no further request once it has this size. */
  long batchBytes() {
    return operationBytes / 16;
  }

  /** The largest commit of a batch with such a request. */
  long messageBytes(WriteBounds bounds) {
    return bounds.allowsLargeData() ? bounds.operation() : operationBytes;
  }

  /** The most that one request may add to the messages of its batch. */
  long requestBytes(WriteBounds bounds) {
    return messageBytes(bounds) - 3 * Math.min(batchBytes(), messageBytes(bounds) / 16);
  }

  /** The heap for what one request reads and changes. */
  long memoryBytes(WriteBounds bounds) {
    return bounds.allowsLargeData() ? bounds.memory() : 4 * operationBytes;
  }

  /** The heap for the rows that a batch has fetched from one shard. */
  long fetchedBytes(WriteBounds bounds, int shards) {
    return Math.min(operationBytes, memoryBytes(bounds) / shards);
  }

  /** The size of the requests that may wait. */
  long queueBytes() {
    return 2 * operationBytes;
  }
}
