package dev.memdi.cli.server;

/**
 * Starts a concurrent GC cycle when the old generation has grown by a fifth, and then shrinks the
 * heap. So the memory of a node follows its data. G1 alone waits until a share of the heap is full,
 * however little of that is live.
 */
final class MarkingPacer {
  /** A small heap would be marked all the time for little gain. */
  private static final long MIN_GROWTH = 48 << 20;

  /** The time between two concurrent GC cycles, as a multiple of the time of the first. */
  private static final int REST = 4;

  /** The young generation needs most of this. */
  private static final long MIN_FREE = 64 << 20;

  /** There is also room for the growth in that time, up to {@link #MAX_HEADROOM}. */
  private static final double HEADROOM_NANOS = 2e9;

  private static final long MAX_HEADROOM = 96 << 20;

  /**
   * Above this share of the largest heap, G1 marks by itself. A further cycle would cancel the
   * collections that free the garbage, and end in a full collection.
   */
  private static final double MAX_SHARE = 0.8;

  /** The old generation of this process. */
  interface Heap {
    long oldBytes();

    long maxBytes();

    /**
     * Finds the garbage, which the next young collections remove, and shrinks the heap to that
     * share of free memory, or to the least that the JVM's options ask for. Returns the
     * nanoseconds.
     */
    long mark(int maxFreePercent);
  }

  private final Heap heap;
  private long liveBytes; // the least that was used since the last concurrent GC cycle
  private long markedAt;
  private long restsUntil;

  MarkingPacer(Heap heap, long nowNanos) {
    this.heap = heap;
    this.liveBytes = heap.oldBytes();
    this.markedAt = nowNanos;
    this.restsUntil = nowNanos;
  }

  /** Call it after collections, on one thread. */
  void check(long nowNanos) {
    long used = heap.oldBytes();
    long highest = (long) (MAX_SHARE * heap.maxBytes());
    liveBytes = used > highest ? used : Math.min(liveBytes, used);
    // In a small heap, what G1's own threshold leaves would not last for a cycle.
    long growth = Math.min(Math.max(MIN_GROWTH, liveBytes / 5), (highest - liveBytes) / 2);
    boolean paysOff = growth >= Math.min(MIN_GROWTH, heap.maxBytes() / 20);
    if (paysOff && used - liveBytes > growth && nowNanos - restsUntil >= 0) {
      restsUntil = nowNanos + (1 + REST) * heap.mark(maxFreePercent(used, nowNanos));
      markedAt = nowNanos;
      liveBytes = heap.oldBytes();
    }
  }

  private int maxFreePercent(long usedBytes, long nowNanos) {
    double growth = (usedBytes - liveBytes) * HEADROOM_NANOS / Math.max(1, nowNanos - markedAt);
    double free = MIN_FREE + Math.min(MAX_HEADROOM, growth);
    return (int) (100 * free / (usedBytes + free));
  }
}
