package dev.memdi.pubsub;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The large messages that wait to be sent to other nodes. The transport limits only their number,
 * and drops some without notice. So a backlog that does not move is forgotten. Thread-safe.
 */
final class SendBacklog {
  static final Runnable UNCOUNTED = () -> {};
  static final long LIMIT = 8 << 20;
  static final long STUCK_MILLIS = 2000;

  private volatile AtomicLong bytes = new AtomicLong();
  private volatile boolean moved;
  private long movedAt;

  /** Counts a message, until the result is run. */
  Runnable add(int size) {
    if (size <= Channels.SMALL) {
      return UNCOUNTED;
    }
    AtomicLong counter = bytes;
    counter.addAndGet(size);
    moved = true;
    return () -> {
      counter.addAndGet(-size);
      moved = true;
    };
  }

  synchronized boolean isFull(long nowMillis) {
    if (moved) {
      moved = false;
      movedAt = nowMillis;
    } else if (Math.abs(nowMillis - movedAt) >= STUCK_MILLIS) {
      bytes = new AtomicLong();
    }
    return bytes.get() > LIMIT;
  }
}
