package dev.memdi.leaderless.core.version;

import java.util.Arrays;

/**
 * The counts of one writer in a {@link DotSet}: the first and the last one of each run, in order.
 * No two runs touch.
 */
final class Runs {
  static final long[] NONE = {};

  private Runs() {}

  static boolean contains(long[] runs, long count) {
    int at = Arrays.binarySearch(runs, count);
    return at >= 0 || (-at - 1) % 2 == 1; // an end of a run, or between its two ends
  }

  @SuppressWarnings("ReferenceEquality") // fast, and a needless comparison does no harm
  static boolean containsAll(long[] runs, long[] others) {
    if (runs == others) {
      return true;
    }
    int i = 0;
    for (int j = 0; j < others.length; j += 2) {
      while (i < runs.length && runs[i + 1] < others[j]) {
        i += 2;
      }
      if (i == runs.length || runs[i] > others[j] || runs[i + 1] < others[j + 1]) {
        return false;
      }
    }
    return true;
  }

  static long[] union(long[] a, long[] b) {
    if (a.length == 2 && b.length == 2 && a[0] <= b[0] && b[0] <= a[1] + 1) {
      return b[1] <= a[1] ? a : new long[] {a[0], b[1]}; // a version vector that grows
    }
    long[] merged = new long[a.length + b.length];
    int size = 0;
    int i = 0;
    int j = 0;
    while (i < a.length || j < b.length) {
      boolean fromA = j == b.length || (i < a.length && a[i] <= b[j]);
      long first = fromA ? a[i] : b[j];
      long last = fromA ? a[i + 1] : b[j + 1];
      i += fromA ? 2 : 0;
      j += fromA ? 0 : 2;
      if (size > 0 && first <= merged[size - 1] + 1) {
        merged[size - 1] = Math.max(merged[size - 1], last);
      } else {
        merged[size++] = first;
        merged[size++] = last;
      }
    }
    return Arrays.copyOf(merged, size);
  }

  static long[] difference(long[] from, long[] removed) {
    if (containsAll(removed, from)) {
      return NONE;
    }
    long[] left = new long[from.length + removed.length];
    int size = 0;
    int j = 0;
    for (int i = 0; i < from.length; i += 2) {
      long first = from[i];
      long last = from[i + 1];
      while (j < removed.length && removed[j + 1] < first) {
        j += 2;
      }
      for (int k = j; k < removed.length && removed[k] <= last; k += 2) {
        if (removed[k] > first) {
          left[size++] = first;
          left[size++] = removed[k] - 1;
        }
        first = removed[k + 1] + 1;
      }
      if (first <= last) {
        left[size++] = first;
        left[size++] = last;
      }
    }
    return Arrays.copyOf(left, size);
  }
}
