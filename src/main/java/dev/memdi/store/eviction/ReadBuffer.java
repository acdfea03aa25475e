package dev.memdi.store.eviction;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Collects reads, and enters them into a table together. The cache misses of a batch overlap, while
 * that of a single read would stall its thread. Thread-safe.
 */
final class ReadBuffer {
  private static final int READS = 32;

  private final AccessTable table;
  private final int[] hashes = new int[READS];
  private final long[] times = new long[READS];
  private final AtomicLong last = new AtomicLong(); // its hash and tick
  private int count;

  @SuppressWarnings("UnusedVariable") // see AccessTable.prefetch
  private long prefetched;

  ReadBuffer(AccessTable table) {
    this.table = table;
  }

  /** Skips a repeated read within one tick, so the readers of a hot key rarely take the lock. */
  void add(int hash, int tick, long now) {
    long read = ((long) hash << 32) | Integer.toUnsignedLong(tick);
    if (last.getOpaque() != read) {
      synchronized (this) {
        last.setOpaque(read);
        hashes[count] = hash;
        times[count++] = now;
        if (count == READS) {
          drain();
        }
      }
    }
  }

  synchronized void drain() {
    for (int i = 0; i < count; i++) {
      prefetched += table.prefetch(hashes[i]);
    }
    for (int i = 0; i < count; i++) {
      if (!table.update(hashes[i], times[i])) {
        table.touch(hashes[i], times[i]);
      }
    }
    count = 0;
    last.setOpaque(0);
  }
}
