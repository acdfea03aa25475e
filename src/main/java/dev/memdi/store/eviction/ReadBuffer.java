package dev.memdi.store.eviction;

import java.util.function.IntFunction;

/**
 * Collects reads, and enters them into their tables together. The cache misses of a batch overlap,
 * while that of a single read would stall its thread. Thread-safe.
 */
final class ReadBuffer {
  private static final int READS = 64;

  private final IntFunction<AccessTable> tables;
  private final int[] hashes = new int[READS];
  private final long[] times = new long[READS];
  private int count;

  ReadBuffer(IntFunction<AccessTable> tables) {
    this.tables = tables;
  }

  synchronized void add(int hash, long now) {
    hashes[count] = hash;
    times[count++] = now;
    if (count == READS) {
      drain();
    }
  }

  synchronized void drain() {
    for (int i = 0; i < count; i++) {
      tables.apply(hashes[i]).prefetch(hashes[i]);
    }
    for (int i = 0; i < count; i++) {
      AccessTable table = tables.apply(hashes[i]);
      if (!table.update(hashes[i], times[i])) {
        table.touch(hashes[i], times[i]);
      }
    }
    count = 0;
  }
}
