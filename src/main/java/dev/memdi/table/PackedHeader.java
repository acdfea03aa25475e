package dev.memdi.table;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * The header of an entry in a {@link PackedLeaf}, as an int. It has three lengths: of the prefix
 * that the key shares with the key before it, of the rest of the key, and of the value. These bytes
 * never leave the heap, so they are no stored format.
 *
 * <pre>
 *   2 bytes   0 | shared, 5 bits | suffix, 5 bits | value, 5 bits
 *   4 bytes   1 | flags, 7 bits | shared, 8 bits | suffix, 8 bits | value, 8 bits
 * </pre>
 */
final class PackedHeader {
  /** The greatest of each length. */
  static final int MAX_LENGTH = 0xFF;

  /** The leaf refers to the entry's cell, and the array has no value. */
  static final int IN_CELL = 1 << 30;

  /** Only with {@link #IN_CELL}: the array has no suffix either. */
  static final int KEY_IN_CELL = 1 << 29;

  private static final int WIDE = 1 << 31;
  private static final int NARROW = 0x1F;
  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

  private PackedHeader() {}

  static int of(int flags, int shared, int suffix, int value) {
    boolean wide = flags != 0 || (shared | suffix | value) > NARROW;
    return (wide ? WIDE : 0) | flags | shared << 16 | suffix << 8 | value;
  }

  static int read(byte[] data, int at) {
    if (data[at] < 0) {
      return (int) INT.get(data, at);
    }
    int bits = narrow(data, at);
    return sharedOfNarrow(bits) << 16 | (bits >> 5 & NARROW) << 8 | (bits & NARROW);
  }

  /** A header of two bytes as it is stored, for a search that needs only two of its numbers. */
  static int narrow(byte[] data, int at) {
    return data[at] << 8 | (data[at + 1] & 0xFF);
  }

  static int sharedOfNarrow(int bits) {
    return bits >> 10;
  }

  static int lengthOfNarrow(int bits) {
    return 2 + (bits >> 5 & NARROW) + (bits & NARROW);
  }

  static void write(int header, byte[] data, int at) {
    if (header < 0) {
      INT.set(data, at, header);
    } else {
      int bits = shared(header) << 10 | suffix(header) << 5 | value(header);
      data[at] = (byte) (bits >> 8);
      data[at + 1] = (byte) bits;
    }
  }

  static int flags(int header) {
    return header & (IN_CELL | KEY_IN_CELL);
  }

  static boolean has(int header, int flag) {
    return (header & flag) != 0;
  }

  static int shared(int header) {
    return header >> 16 & MAX_LENGTH;
  }

  static int suffix(int header) {
    return header >> 8 & MAX_LENGTH;
  }

  static int value(int header) {
    return header & MAX_LENGTH;
  }

  /** The bytes of the header itself. */
  static int width(int header) {
    return header < 0 ? 4 : 2;
  }

  /** The bytes of the whole entry in the array. */
  static int length(int header) {
    return width(header) + suffix(header) + value(header);
  }
}
