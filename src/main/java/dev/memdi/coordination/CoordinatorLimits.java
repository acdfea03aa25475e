package dev.memdi.coordination;

import java.time.Duration;

/**
 * The bounds of a coordinator.
 *
 * @param operationBytes the largest operation that a shard's log takes
 * @param patience how long a request may wait before it is refused
 */
public record CoordinatorLimits(long operationBytes, Duration patience) {
  /** Keys in other shards stay locked while a batch waits for one that does not answer. */
  static final Duration LOCK_TIMEOUT = Duration.ofSeconds(1);

  /** How often a coordinator looks whether its shard has stayed locked. */
  static final Duration LOCK_CHECK = Duration.ofSeconds(2);

  static final Duration PAUSE = Duration.ofMillis(50);
  static final int MOST_REQUESTS = 1024;
  static final long LONGEST_RUN_MILLIS = 20;
  private static final long LONGEST_RUN_WITH_BACKLOG_MILLIS = 400;

  /** The lock of this round takes all shards whole, so that the next run is the last. */
  static final int LAST_LOCK_ROUND = 3;

  static final int MOST_FETCH_ROUNDS = 200;

  /** The most bytes of requests or of effects that are handled on an event loop. */
  static final int LOOP_BYTES = 32 << 10;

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

  /** A batch takes no further request once it has this size. */
  long batchBytes() {
    return operationBytes / 16;
  }

  /** The most that the keys, the changes and the answer of one request may take. */
  long requestBytes() {
    return operationBytes - 3 * batchBytes();
  }

  /** A batch fetches no further rows once it holds this many bytes of them. */
  long fetchedBytes() {
    return 4 * operationBytes;
  }

  /** The size of the requests that may wait. */
  long queueBytes() {
    return 2 * operationBytes;
  }
}
