package dev.memdi.leaderless.core.version;

import java.util.Arrays;
import java.util.function.LongPredicate;

/**
 * An immutable set of dots: a version vector that may have gaps. Consecutive dots of one writer
 * form a run, which takes two numbers.
 */
public final class DotSet {
  private static final Dot BEFORE_ALL = new Dot(Long.MIN_VALUE, 1);
  private static final long[][] NO_WRITERS = {};

  public static final DotSet NONE = new DotSet(Runs.NONE, NO_WRITERS);

  /** In order. */
  private final long[] writers;

  /** Of each writer, the first and the last count of each run, in order. No two runs touch. */
  private final long[][] runs;

  private DotSet(long[] writers, long[][] runs) {
    this.writers = writers;
    this.runs = runs;
  }

  private static DotSet of(long[] writers, long[][] runs, int size) {
    return size == 0
        ? NONE
        : size == writers.length
            ? new DotSet(writers, runs)
            : new DotSet(Arrays.copyOf(writers, size), Arrays.copyOf(runs, size));
  }

  public static DotSet of(Dot dot) {
    return ofRun(dot.writer(), dot.count(), dot.count());
  }

  /** All writes of a writer from {@code first} to {@code last}. */
  public static DotSet ofRun(long writer, long first, long last) {
    if (first < 1 || last < first) {
      throw new IllegalArgumentException("no run: %d to %d".formatted(first, last));
    }
    return new DotSet(new long[] {writer}, new long[][] {{first, last}});
  }

  public boolean isEmpty() {
    return writers.length == 0;
  }

  private long[] runsOf(long writer) {
    int at = Arrays.binarySearch(writers, writer);
    return at < 0 ? Runs.NONE : runs[at];
  }

  public boolean contains(Dot dot) {
    return Runs.contains(runsOf(dot.writer()), dot.count());
  }

  /**
   * The first index from {@code from} on whose writer is not before this one. It is usually near,
   * since sets are walked together.
   */
  private int find(long writer, int from) {
    int low = from;
    int high = from;
    for (int step = 1; high < writers.length && writers[high] < writer; step *= 2) {
      low = high + 1;
      high += step;
    }
    if (low == high) {
      return low;
    }
    int at = Arrays.binarySearch(writers, low, Math.min(high, writers.length), writer);
    return at < 0 ? -at - 1 : at;
  }

  /** The dots that are in either set. */
  public DotSet union(DotSet other) {
    if (containsAll(other)) {
      return this;
    }
    if (other.containsAll(this)) {
      return other;
    }
    if (other.writers.length == 1) {
      int at = Arrays.binarySearch(writers, other.writers[0]);
      if (at >= 0) {
        long[][] changed = runs.clone();
        changed[at] = Runs.union(runs[at], other.runs[0]);
        return new DotSet(writers, changed);
      }
    }
    long[] all = new long[writers.length + other.writers.length];
    long[][] union = new long[all.length][];
    int size = 0;
    int i = 0;
    int j = 0;
    while (i < writers.length || j < other.writers.length) {
      boolean mine = j == other.writers.length;
      boolean theirs = i == writers.length;
      if (!mine && !theirs) {
        mine = writers[i] <= other.writers[j];
        theirs = writers[i] >= other.writers[j];
      }
      all[size] = mine ? writers[i] : other.writers[j];
      union[size++] =
          !theirs ? runs[i] : !mine ? other.runs[j] : Runs.union(runs[i], other.runs[j]);
      i += mine ? 1 : 0;
      j += theirs ? 1 : 0;
    }
    return of(all, union, size);
  }

  public DotSet union(Dot dot) {
    return contains(dot) ? this : union(of(dot));
  }

  /** The writes of this set that the other one lacks. */
  public DotSet without(DotSet other) {
    if (isEmpty() || other.isEmpty()) {
      return this;
    }
    if (isSame(other)) {
      return NONE;
    }
    long[] left = Runs.NONE;
    long[][] rest = NO_WRITERS;
    int size = 0;
    int j = 0;
    for (int i = 0; i < writers.length; i++) {
      j = other.find(writers[i], j);
      boolean isThere = j < other.writers.length && other.writers[j] == writers[i];
      long[] mine = isThere ? Runs.difference(runs[i], other.runs[j]) : runs[i];
      if (mine.length > 0) {
        if (size == 0) { // most sets have nearly the same writes
          left = new long[writers.length - i];
          rest = new long[writers.length - i][];
        }
        left[size] = writers[i];
        rest[size++] = mine;
      }
    }
    return of(left, rest, size);
  }

  /** The writes that are in both sets. */
  public DotSet intersect(DotSet other) {
    return without(without(other));
  }

  @SuppressWarnings("ReferenceEquality") // fast, and a needless comparison does no harm
  private boolean isSame(DotSet other) {
    return this == other;
  }

  public boolean containsAll(DotSet other) {
    if (isSame(other)) {
      return true;
    }
    int at = 0;
    for (int i = 0; i < other.writers.length; i++) {
      at = find(other.writers[i], at);
      if (at == writers.length
          || writers[at] != other.writers[i]
          || !Runs.containsAll(runs[at], other.runs[i])) {
        return false;
      }
    }
    return true;
  }

  /** The first write in the order of dots; that of no set comes before all others. */
  public Dot first() {
    return isEmpty() ? BEFORE_ALL : new Dot(writers[0], runs[0][0]);
  }

  /** The dots of one writer. */
  public DotSet of(long writer) {
    long[] of = runsOf(writer);
    return of.length == 0 ? NONE : new DotSet(new long[] {writer}, new long[][] {of});
  }

  /** The dots of some writers. */
  public DotSet of(LongPredicate which) {
    long[] some = new long[writers.length];
    long[][] theirs = new long[writers.length][];
    int size = 0;
    for (int i = 0; i < writers.length; i++) {
      if (which.test(writers[i])) {
        some[size] = writers[i];
        theirs[size++] = runs[i];
      }
    }
    return of(some, theirs, size);
  }

  public boolean hasWriter(long writer) {
    return Arrays.binarySearch(writers, writer) >= 0;
  }

  /** The number of writers. */
  public int writers() {
    return writers.length;
  }

  /** The approximate size in a message. */
  public long bytes() {
    long sum = 0;
    for (long[] of : runs) {
      sum += 8L + 8L * of.length;
    }
    return sum;
  }

  /** Receives the runs of a set. */
  public interface RunVisitor {
    void run(long writer, long first, long last);
  }

  /** Visits all runs, by writer and in order. */
  public void forEachRun(RunVisitor visitor) {
    for (int at = 0; at < writers.length; at++) {
      long[] of = runs[at];
      for (int i = 0; i < of.length; i += 2) {
        visitor.run(writers[at], of[i], of[i + 1]);
      }
    }
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof DotSet set
        && Arrays.equals(writers, set.writers)
        && Arrays.deepEquals(runs, set.runs);
  }

  @Override
  public int hashCode() {
    return 31 * Arrays.hashCode(writers) + Arrays.deepHashCode(runs);
  }

  /** As in {@code b41:1-812 c9f:1-77,79-90}. */
  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    for (int at = 0; at < writers.length; at++) {
      long[] of = runs[at];
      text.append(text.isEmpty() ? "" : " ").append(Long.toHexString(writers[at])).append(':');
      for (int i = 0; i < of.length; i += 2) {
        text.append(i == 0 ? "" : ",").append(of[i]);
        text.append(of[i + 1] == of[i] ? "" : "-" + of[i + 1]);
      }
    }
    return text.toString();
  }
}
