package dev.memdi.raft.environment;

import dev.memdi.api.Clock;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Bounds what a node sends for moves of replicas, so that clients are served as before. It counts
 * the bytes of all shards together. A chunk that comes too early is dropped, as if it were lost on
 * the way: the leader resends it. Thread-safe.
 */
public final class MovePace {
  /**
   * The bytes of this much time may be sent at once. A leader resends lost chunks about as often.
   */
  private static final long AT_ONCE_NANOS = TimeUnit.MILLISECONDS.toNanos(400);

  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

  private final Clock clock;
  private final LongSupplier bytesPerSecond;
  private long rate;
  private long emptyAt; // by when all that was sent would have been sent at that rate

  public MovePace(Clock clock, LongSupplier bytesPerSecond) {
    this.clock = clock;
    this.bytesPerSecond = bytesPerSecond;
    this.emptyAt = clock.nanos();
  }

  /** Whether that many bytes may be sent now. If so, they count as sent. */
  public synchronized boolean allows(int bytes) {
    long now = clock.nanos();
    long present = bytesPerSecond.getAsLong();
    if (present != rate && emptyAt - now > 0) {
      emptyAt = now + (long) ((double) (emptyAt - now) * rate / present);
    }
    rate = present;
    if (emptyAt - now > AT_ONCE_NANOS) {
      return false;
    }
    emptyAt = Math.max(now, emptyAt) + bytes * SECOND / rate;
    return true;
  }
}
