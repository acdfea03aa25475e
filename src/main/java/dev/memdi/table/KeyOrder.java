package dev.memdi.table;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Compares keys within arrays. For short keys, {@link Arrays} takes longer to begin than this
 * takes.
 */
final class KeyOrder {
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  private KeyOrder() {}

  /** The order as unsigned bytes. */
  static int compare(byte[] bytes, int from, int length, byte[] key, int keyLength) {
    int shorter = Math.min(length, keyLength);
    int same = common(bytes, from, key, 0, shorter);
    return same == shorter
        ? length - keyLength
        : Byte.compareUnsigned(bytes[from + same], key[same]);
  }

  /** Up to eight bytes of a range, padded with zeros, as an unsigned number with their order. */
  static long word(byte[] bytes, int from, int end) {
    if (from < end && bytes.length >= Long.BYTES) {
      int at = Math.min(from, bytes.length - Long.BYTES);
      long all = Long.reverseBytes((long) LONG.get(bytes, at)) << (Byte.SIZE * (from - at));
      return all & (-1L << (Byte.SIZE * Math.max(0, Long.BYTES - (end - from))));
    }
    long word = 0;
    for (int i = from; i < end; i++) {
      word |= (bytes[i] & 0xFFL) << (Byte.SIZE * (Long.BYTES - 1 - (i - from)));
    }
    return word;
  }

  /** The number of equal bytes from two positions on, at most {@code length}. */
  static int common(byte[] one, int from, byte[] other, int otherFrom, int length) {
    int at = 0;
    if (length < Long.BYTES) {
      while (at < length && one[from + at] == other[otherFrom + at]) {
        at++;
      }
      return at;
    }
    int last = length - Long.BYTES;
    while (true) {
      long differs = (long) LONG.get(one, from + at) ^ (long) LONG.get(other, otherFrom + at);
      if (differs != 0 || at == last) {
        return at + Long.numberOfTrailingZeros(differs) / Byte.SIZE;
      }
      at = Math.min(at + Long.BYTES, last);
    }
  }
}
