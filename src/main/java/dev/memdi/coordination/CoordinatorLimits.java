package dev.memdi.coordination;

import dev.memdi.api.WriteBounds;
import java.time.Duration;

/**
 * The size limits and timeouts of a coordinator.
 *
 * @param operationBytes the maximum size of a logged operation, unless large messages are enabled
 * @param patience how long a request may wait before it is refused
 */
public record CoordinatorLimits(long operationBytes, Duration patience) {
  /** The timeout of a lock or fetch. It is short, since other shards stay locked meanwhile. */
  static final Duration LOCK_TIMEOUT = Duration.ofSeconds(1);

  /** Replaces {@link #LOCK_TIMEOUT} for a batch that would be costly to rerun. */
  static final Duration LONG_TIMEOUT = Duration.ofSeconds(5);

  /** How often a coordinator checks its shard for a stale lock. */
  static final Duration LOCK_CHECK = Duration.ofSeconds(2);

  static final Duration RETRY_DELAY = Duration.ofMillis(50);
  static final int MAX_REQUESTS = 1024;
  static final long MAX_RUN_MILLIS = 20;
  static final long MAX_RUN_WITH_BACKLOG_MILLIS = 400;

  /** This round locks all shards whole, so that the next run is the last. */
  static final int LAST_LOCK_ROUND = 3;

  /** The maximum size of the requests or effects that are handled on an event loop. */
  static final int LOOP_BYTES = 32 << 10;

  /** An idle coordinator decodes a larger burst off the event loop. */
  static final int LOOP_BURST_BYTES = 1 << 20;

  /** The maximum number of keys whose locks are handled on an event loop. */
  static final int LOOP_KEYS = 4096;

  /** The budget of Lua steps for a run on an event loop: about a millisecond at most. */
  static final long LOOP_STEPS = 100_000;

  /** The budget for a pipelined run on another thread. It delays the replies of earlier batches. */
  static final long PIPELINED_STEPS = 50 * LOOP_STEPS;

  /** After a run had to leave the event loop, this many batches start on another thread. */
  static final int BATCHES_OFF_LOOP = 16;

  /**
   * The time after which a run accepts no further request. It grows with the queueing delay of the
   * first request. Otherwise a slow node would spend a batch's round trips on each single request.
   */
  static long runMillis(long waitedMillis) {
    return Math.clamp(waitedMillis / 4, MAX_RUN_MILLIS, MAX_RUN_WITH_BACKLOG_MILLIS);
  }

  /** How often a busy coordinator reports progress to the edges. */
  Duration reportInterval() {
    return Duration.ofMillis(Math.clamp(patience.toMillis() / 4, 1, 1000));
  }

  /** A batch takes no further request once it has this size. */
  long batchBytes() {
    return operationBytes / 16;
  }

  /** While more waits for {@link ReadCheck}s, batches commit, which makes the next ones wait. */
  long bytesInChecks() {
    return 4 * batchBytes();
  }

  /** The maximum size of a commit that contains a request with these bounds. */
  long messageBytes(WriteBounds bounds) {
    return bounds.allowsLargeData() ? bounds.operation() : operationBytes;
  }

  /** The maximum number of bytes that one request may add to the messages of its batch. */
  long requestBytes(WriteBounds bounds) {
    return messageBytes(bounds) - 3 * Math.min(batchBytes(), messageBytes(bounds) / 16);
  }

  /** The heap limit for the data that one request reads and changes. */
  long memoryBytes(WriteBounds bounds) {
    return bounds.allowsLargeData() ? bounds.memory() : 4 * operationBytes;
  }

  /** The heap limit for the rows that a batch fetches from one shard. */
  long fetchedBytes(WriteBounds bounds, int shards) {
    return Math.min(operationBytes, memoryBytes(bounds) / shards);
  }

  /** The maximum total size of the queued requests. Only their edges pay for them. */
  long queueBytes() {
    return Math.min(2 * operationBytes, Runtime.getRuntime().maxMemory() / 16);
  }
}
