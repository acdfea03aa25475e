package dev.memdi.raft.core.log;

import java.util.Arrays;

/**
 * Consecutive entries in their original form, as an immutable value. Positions start at 0.
 *
 * <p>Values share one array. An append writes after the used part of the array, which no older
 * value reads. An append to a value that was truncated copies the array first. So an append takes
 * O(1) time, and no value ever changes. No other thread may read while a thread appends.
 */
final class RecentEntries {
  private static final class Backing {
    Entry[] entries;
    long[] bytesUpTo; // of all entries ever appended, up to and including this one
    int used;

    Backing(int capacity) {
      entries = new Entry[capacity];
      bytesUpTo = new long[capacity];
    }
  }

  private final Backing backing;
  private final int size;

  private RecentEntries(Backing backing, int size) {
    this.backing = backing;
    this.size = size;
  }

  static RecentEntries empty() {
    return new RecentEntries(new Backing(16), 0);
  }

  int size() {
    return size;
  }

  boolean isEmpty() {
    return size == 0;
  }

  Entry get(int position) {
    return backing.entries[position];
  }

  /** The position of the entry that covers {@code index}. There must be one. */
  int covering(long index) {
    // most searches are near the end
    int high = size - 1;
    int low = high;
    for (int step = 1; low > 0 && backing.entries[low].first() > index; step *= 2) {
      high = low - 1;
      low = Math.max(0, low - step);
    }
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      if (backing.entries[middle].first() <= index) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  /** The size of the entries from {@code position} on, in bytes. */
  long bytesFrom(int position) {
    return position >= size ? 0 : backing.bytesUpTo[size - 1] - bytesBefore(position);
  }

  private long bytesBefore(int position) {
    return backing.bytesUpTo[position] - backing.entries[position].bytes();
  }

  RecentEntries append(Entry entry) {
    Backing target = backing.used == size ? backing : copyFrom(0);
    if (size == target.entries.length) {
      target.entries = Arrays.copyOf(target.entries, size * 2);
      target.bytesUpTo = Arrays.copyOf(target.bytesUpTo, size * 2);
    }
    target.entries[size] = entry;
    target.bytesUpTo[size] = (size == 0 ? 0 : target.bytesUpTo[size - 1]) + entry.bytes();
    target.used = size + 1;
    return new RecentEntries(target, size + 1);
  }

  /** The entries before {@code position}. */
  RecentEntries before(int position) {
    return new RecentEntries(backing, position);
  }

  /** The entries after {@code position}. The others are released. */
  RecentEntries after(int position) {
    Backing left = copyFrom(position + 1);
    return new RecentEntries(left, left.used);
  }

  private Backing copyFrom(int position) {
    int held = size - position;
    Backing copy = new Backing(Math.max(16, held * 2));
    System.arraycopy(backing.entries, position, copy.entries, 0, held);
    System.arraycopy(backing.bytesUpTo, position, copy.bytesUpTo, 0, held);
    copy.used = held;
    return copy;
  }
}
