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
  private final int from; // the first entry
  private final int to; // one after the last entry

  private RecentEntries(Backing backing, int from, int to) {
    this.backing = backing;
    this.from = from;
    this.to = to;
  }

  static RecentEntries empty() {
    return new RecentEntries(new Backing(16), 0, 0);
  }

  int size() {
    return to - from;
  }

  boolean isEmpty() {
    return from == to;
  }

  Entry get(int position) {
    return backing.entries[from + position];
  }

  /** The position of the entry that covers {@code index}. There must be one. */
  int covering(long index) {
    // most searches are near the end
    int high = to - 1;
    int low = high;
    for (int step = 1; low > from && backing.entries[low].first() > index; step *= 2) {
      high = low - 1;
      low = Math.max(from, low - step);
    }
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      if (backing.entries[middle].first() <= index) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low - from;
  }

  /** The size of the entries from {@code position} on, in bytes. */
  long bytesFrom(int position) {
    return position >= size() ? 0 : backing.bytesUpTo[to - 1] - bytesBefore(from + position);
  }

  private long bytesBefore(int place) {
    return backing.bytesUpTo[place] - backing.entries[place].bytes();
  }

  RecentEntries append(Entry entry) {
    Backing target = backing.used == to ? backing : copyOfHeld();
    int at = target == backing ? to : size();
    int start = target == backing ? from : 0;
    if (at == target.entries.length) {
      if (start > at / 2) { // most of the array is before the entries: move them instead of growing
        target = copyOfHeld();
        at = size();
        start = 0;
      } else {
        target.entries = Arrays.copyOf(target.entries, at * 2);
        target.bytesUpTo = Arrays.copyOf(target.bytesUpTo, at * 2);
      }
    }
    target.entries[at] = entry;
    target.bytesUpTo[at] = (at == 0 ? 0 : target.bytesUpTo[at - 1]) + entry.bytes();
    target.used = at + 1;
    return new RecentEntries(target, start, at + 1);
  }

  /** The entries before {@code position}. */
  RecentEntries before(int position) {
    return new RecentEntries(backing, from, from + position);
  }

  /** The entries after {@code position}. The others are released. */
  RecentEntries after(int position) {
    RecentEntries left = new RecentEntries(backing, from + position + 1, to);
    return new RecentEntries(left.copyOfHeld(), 0, left.size());
  }

  private Backing copyOfHeld() {
    int held = size();
    Backing copy = new Backing(Math.max(16, held * 2));
    System.arraycopy(backing.entries, from, copy.entries, 0, held);
    System.arraycopy(backing.bytesUpTo, from, copy.bytesUpTo, 0, held);
    copy.used = held;
    return copy;
  }
}
