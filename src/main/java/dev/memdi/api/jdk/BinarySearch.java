package dev.memdi.api.jdk;

import java.util.function.IntPredicate;

/** Searches a range of numbers, where the JDK searches only arrays and lists. */
public final class BinarySearch {
  private BinarySearch() {}

  /**
   * The first number before {@code to} that passes a test which later ones pass too, or {@code to}.
   */
  public static int first(int from, int to, IntPredicate passes) {
    int low = from;
    int high = to;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (passes.test(middle)) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }
}
