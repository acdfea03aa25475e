package dev.memdi.node.parts;

import java.time.Duration;

/**
 * Tells when the collector has had its chance to empty a nearly full heap. G1 marks such a heap by
 * itself, and frees scattered garbage in the collections that follow. A requested GC cycle cancels
 * these, so that the heap fills up. Thread-safe.
 */
final class CollectorsChance {
  private static final int COLLECTIONS = 12;

  /** A node that refuses requests may have few collections. */
  private static final long MAX_NANOS = Duration.ofSeconds(30).toNanos();

  private long begunAt;
  private long collections;

  CollectorsChance(long nowNanos) {
    this.begunAt = nowNanos;
  }

  synchronized void collected(boolean isNearlyFull, long nowNanos) {
    if (!isNearlyFull) {
      renew(nowNanos);
    } else if (collections++ == 0) {
      begunAt = nowNanos;
    }
  }

  /** A GC cycle has ended, or the heap has room. */
  synchronized void renew(long nowNanos) {
    begunAt = nowNanos;
    collections = 0;
  }

  synchronized boolean isOver(long nowNanos) {
    return collections >= COLLECTIONS || nowNanos - begunAt > MAX_NANOS;
  }
}
