package dev.memdi.pubsub;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The large messages that wait to be sent to other nodes. The transport limits only their number,
 * and drops some without notice. So a backlog that does not shrink is forgotten. Thread-safe.
 */
final class SendBacklog {
  static final Runnable UNCOUNTED = () -> {};
  static final long LIMIT = 8 << 20;
  static final long STUCK_MILLIS = 2000;

  private volatile AtomicLong bytes = new AtomicLong();
  private long lowest = Long.MAX_VALUE; // since it became full
  private long movedAt;

  /** Counts a message, until the result is run. */
  Runnable add(int size) {
    if (size <= Channels.SMALL) {
      return UNCOUNTED;
    }
    AtomicLong counter = bytes;
    counter.addAndGet(size);
    return () -> counter.addAndGet(-size);
  }

  boolean isTwiceFull(long nowMillis) {
    return isFull(nowMillis) && bytes.get() > 2 * LIMIT;
  }

  synchronized boolean isFull(long nowMillis) {
    long now = bytes.get();
    if (now <= LIMIT) {
      lowest = Long.MAX_VALUE;
    } else if (now < lowest) {
      lowest = now;
      movedAt = nowMillis;
    } else if (Math.abs(nowMillis - movedAt) >= STUCK_MILLIS) {
      bytes = new AtomicLong();
      lowest = Long.MAX_VALUE;
    }
    return bytes.get() > LIMIT;
  }
}
