package dev.memdi.store;

import java.util.function.LongSupplier;

/**
 * Slows the writes of a shard while they outrun the copier of a resharding. The leader counts what
 * it admits, and the copier reports its rounds. The rate follows the rounds and not the copied
 * bytes, since a short command may change a large value. Thread-safe.
 */
public final class WriteThrottle {
  /** In bytes per millisecond, like all rates here. */
  private static final double BRAKED_RATE = 250;

  /** A burst passes at least this often, however large the previous one was. */
  private static final long MAX_GAP_MILLIS = 3_000;

  private static final long AT_ONCE_MILLIS = 50;

  private final LongSupplier millis;
  private double rate = Double.POSITIVE_INFINITY;
  private double openAt = Double.NEGATIVE_INFINITY;
  private long brakedUntil = Long.MIN_VALUE;
  private long admitted; // in this round
  private boolean held; // in this round

  public WriteThrottle(LongSupplier millis) {
    this.millis = millis;
  }

  /** Whether the leader must delay the next write. */
  public synchronized boolean holds() {
    boolean holds = openAt > millis.getAsLong();
    held |= holds;
    return holds;
  }

  public synchronized void admitted(int bytes) {
    double now = (double) millis.getAsLong();
    double present = now < (double) brakedUntil ? Math.min(BRAKED_RATE, rate / 8) : rate;
    admitted += bytes;
    openAt =
        Math.min(Math.max(openAt, now - AT_ONCE_MILLIS) + bytes / present, now + MAX_GAP_MILLIS);
  }

  /** Halves the rate after a round that the writes have outrun. Else it grows by 10 % a second. */
  public synchronized void roundEnded(long tookMillis, boolean wasOutrun) {
    if (wasOutrun && admitted > 0) {
      rate = Math.min(rate, (double) admitted / Math.max(1, tookMillis)) / 2;
    } else if (held) {
      rate *= 1 + Math.min(tookMillis, 1_000) / 10_000.0;
    }
    admitted = 0;
    held = false;
  }

  public synchronized long admittedBytes() {
    return admitted;
  }

  public synchronized boolean hasSlowed() {
    return Double.isFinite(rate);
  }

  /** Lets only a trickle of writes pass for that long. */
  public synchronized void brake(long forMillis) {
    brakedUntil = Math.max(brakedUntil, millis.getAsLong() + forMillis);
  }
}
