package dev.memdi.command;

import dev.memdi.api.Bytes;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;

/**
 * Sorts the indexes of items in linear time, with no object for each item. All sorts are stable, so
 * two of them in turn sort by two criteria.
 */
public final class Sorting {
  private static final int DIGIT_BITS = 8;
  private static final int DIGITS = 1 << DIGIT_BITS;

  /** Up to this many items, the counters of a radix sort cost more than comparisons. */
  private static final int FEW = 48;

  /** The bytes of a string that one pass sorts by. The eighth byte of its key is the length. */
  private static final int CHUNK = 7;

  /** Strings that agree in this many bytes are compared, so that the recursion stays shallow. */
  private static final int DEEPEST = 128;

  /** The heap that a sort needs for each item. */
  public static final int BYTES_PER_ITEM = 2 * (Integer.BYTES + Long.BYTES);

  private Sorting() {}

  public static int[] indexes(int count) {
    return IntStream.range(0, count).toArray();
  }

  /** Sorts by numbers that are not NaN. -0 is equal to 0. */
  public static void byNumber(int[] order, IntToDoubleFunction numbers) {
    sort(order, keys(order, numbers), 0, order.length);
  }

  /** Like {@link #byNumber}. It reads only the strings of items with equal numbers. */
  public static void byNumberAndBytes(
      int[] order, IntToDoubleFunction numbers, List<Bytes> strings) {
    long[] keys = keys(order, numbers);
    sort(order, keys, 0, order.length);
    for (int first = 0, end; first < order.length; first = end) {
      end = endOfEqual(keys, first, order.length);
      if (end - first > 1) {
        byBytes(order, strings, keys, first, end, 0);
      }
    }
  }

  private static int endOfEqual(long[] keys, int first, int to) {
    int end = first + 1;
    while (end < to && keys[end] == keys[first]) {
      end++;
    }
    return end;
  }

  private static long[] keys(int[] order, IntToDoubleFunction numbers) {
    long[] keys = new long[order.length];
    for (int i = 0; i < order.length; i++) {
      long bits = Double.doubleToRawLongBits(numbers.applyAsDouble(order[i]) + 0.0);
      keys[i] = bits < 0 ? ~bits : bits | Long.MIN_VALUE;
    }
    return keys;
  }

  public static void byBytes(int[] order, List<Bytes> strings) {
    byBytes(order, strings, new long[order.length], 0, order.length, 0);
  }

  /** Sorts a range whose strings agree in the first {@code depth} bytes. */
  private static void byBytes(
      int[] order, List<Bytes> strings, long[] keys, int from, int to, int depth) {
    if (depth >= DEEPEST) {
      Comparator<Integer> byString = Comparator.comparing(strings::get);
      int[] sorted =
          Arrays.stream(order, from, to).boxed().sorted(byString).mapToInt(it -> it).toArray();
      System.arraycopy(sorted, 0, order, from, sorted.length);
      return;
    }
    for (int i = from; i < to; i++) {
      keys[i] = chunk(strings.get(order[i]).array(), depth);
    }
    sort(order, keys, from, to);
    for (int first = from; first < to; ) {
      int end = endOfEqual(keys, first, to);
      if (end - first > 1 && (byte) keys[first] > CHUNK) {
        byBytes(order, strings, keys, first, end, depth + CHUNK);
      }
      first = end;
    }
  }

  private static long chunk(byte[] string, int depth) {
    int left = Math.min(string.length - depth, CHUNK + 1);
    long key = left;
    for (int i = 0; i < Math.min(left, CHUNK); i++) {
      key |= (string[depth + i] & 0xFFL) << (Byte.SIZE * (CHUNK - i));
    }
    return key;
  }

  /** Sorts a range of both arrays by the unsigned keys. */
  private static void sort(int[] order, long[] keys, int from, int to) {
    long differing = 0;
    boolean isSorted = true;
    for (int i = from + 1; i < to; i++) {
      differing |= keys[i] ^ keys[from];
      isSorted &= Long.compareUnsigned(keys[i - 1], keys[i]) <= 0;
    }
    if (isSorted) {
      return;
    }
    if (to - from <= FEW) {
      insertEach(order, keys, from, to);
      return;
    }
    int[] movedOrder = new int[to - from];
    long[] movedKeys = new long[to - from];
    for (int shift = 0; shift < Long.SIZE; shift += DIGIT_BITS) {
      if (digit(differing, shift) == 0) {
        continue;
      }
      int[] places = new int[DIGITS + 1];
      for (int i = from; i < to; i++) {
        places[digit(keys[i], shift) + 1]++;
      }
      for (int digit = 1; digit < DIGITS; digit++) {
        places[digit] += places[digit - 1];
      }
      for (int i = from; i < to; i++) {
        int place = places[digit(keys[i], shift)]++;
        movedOrder[place] = order[i];
        movedKeys[place] = keys[i];
      }
      System.arraycopy(movedOrder, 0, order, from, to - from);
      System.arraycopy(movedKeys, 0, keys, from, to - from);
    }
  }

  private static int digit(long key, int shift) {
    return (int) (key >>> shift) & (DIGITS - 1);
  }

  private static void insertEach(int[] order, long[] keys, int from, int to) {
    for (int i = from + 1; i < to; i++) {
      int index = order[i];
      long key = keys[i];
      int at = i;
      for (; at > from && Long.compareUnsigned(keys[at - 1], key) > 0; at--) {
        order[at] = order[at - 1];
        keys[at] = keys[at - 1];
      }
      order[at] = index;
      keys[at] = key;
    }
  }
}
