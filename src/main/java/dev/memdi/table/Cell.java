package dev.memdi.table;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * The encoding of a key, its value, revision and deadline in one array. One object for each key
 * instead of three saves memory, and two thirds of the garbage collector's work.
 *
 * <pre>
 *   revision   8 bytes
 *   key length 4 bytes; its highest bit is set if there is a deadline, the next one if the key was
 *              removed, which only occurs in a history of changes, and the third one if the key
 *              has elements: a collection, or {@link StringPieces}
 *   deadline   8 bytes, or absent
 *   key
 *   value      of a collection: its type, 1 byte, and its number, 8 bytes; if fields of a hash
 *              have TTLs, also their first deadline and the end of the hash, 8 bytes each
 * </pre>
 */
public final class Cell {
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());
  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.nativeOrder());

  /** Part of a value, and so of snapshots, where the order of bytes must be the same everywhere. */
  private static final VarHandle NUMBER =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private static final VarHandle HEAD =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

  private static final int LENGTH_AT = Long.BYTES;
  private static final int DEADLINE_AT = LENGTH_AT + Integer.BYTES;
  private static final int HAS_DEADLINE = 1 << 31;
  private static final int REMOVED = 1 << 30;
  private static final int COLLECTION = 1 << 29;

  /** The length of what a key of a collection has as its value. */
  static final int COLLECTION_BYTES = 1 + Long.BYTES;

  /** The same length for a hash with {@link FieldDeadlines}. */
  static final int TIMED_HASH_BYTES = COLLECTION_BYTES + 2 * Long.BYTES;

  private static final int FLAGS = HAS_DEADLINE | REMOVED | COLLECTION;

  private Cell() {}

  static byte[] pack(byte[] key, byte[] value, long revision, long deadline) {
    return pack(key, value, 0, value.length, revision, deadline);
  }

  /** With {@code length} bytes of {@code value}, from that position on. */
  static byte[] pack(byte[] key, byte[] value, int from, int length, long revision, long deadline) {
    byte[] cell = blank(key.length, length, revision, deadline);
    System.arraycopy(key, 0, cell, keyAt(cell), key.length);
    System.arraycopy(value, from, cell, cell.length - length, length);
    return cell;
  }

  /** A cell whose key and value are still to be copied in. */
  static byte[] blank(int keyLength, int valueLength, long revision, long deadline) {
    boolean hasDeadline = deadline != StoredValue.NO_DEADLINE;
    int keyAt = hasDeadline ? DEADLINE_AT + Long.BYTES : DEADLINE_AT;
    byte[] cell = new byte[Math.addExact(keyAt + keyLength, valueLength)];
    LONG.set(cell, 0, revision);
    INT.set(cell, LENGTH_AT, hasDeadline ? keyLength | HAS_DEADLINE : keyLength);
    if (hasDeadline) {
      LONG.set(cell, DEADLINE_AT, deadline);
    }
    return cell;
  }

  /** A cell that marks the key as removed. */
  static byte[] removal(byte[] key, long revision) {
    byte[] cell = pack(key, new byte[0], revision, StoredValue.NO_DEADLINE);
    INT.set(cell, LENGTH_AT, key.length | REMOVED);
    return cell;
  }

  static boolean isRemoval(byte[] cell) {
    return ((int) INT.get(cell, LENGTH_AT) & REMOVED) != 0;
  }

  /** The cell of a key that holds the collection with that number. */
  static byte[] collection(byte[] key, int type, long number, long revision, long deadline) {
    byte[] cell = blank(key.length, COLLECTION_BYTES, revision, deadline);
    System.arraycopy(key, 0, cell, keyAt(cell), key.length);
    cell[cell.length - COLLECTION_BYTES] = (byte) type;
    NUMBER.set(cell, cell.length - Long.BYTES, number);
    return asCollection(cell);
  }

  /** A cell with an empty key for a hash with {@link FieldDeadlines}. */
  static byte[] timedHash(int type, long number, long first, long end) {
    byte[] value = new byte[TIMED_HASH_BYTES];
    value[0] = (byte) type;
    NUMBER.set(value, 1, number);
    NUMBER.set(value, COLLECTION_BYTES, first);
    NUMBER.set(value, COLLECTION_BYTES + Long.BYTES, end);
    return asCollection(pack(new byte[0], value, 0, StoredValue.NO_DEADLINE));
  }

  static boolean isTimedHash(byte[] cell) {
    return isCollection(cell) && cell.length - valueAt(cell) == TIMED_HASH_BYTES;
  }

  static long firstFieldDeadline(byte[] cell) {
    return (long) NUMBER.get(cell, cell.length - 2 * Long.BYTES);
  }

  static long endOfFields(byte[] cell) {
    return (long) NUMBER.get(cell, cell.length - Long.BYTES);
  }

  /** Marks the cell as one whose value names a collection. */
  static byte[] asCollection(byte[] cell) {
    INT.set(cell, LENGTH_AT, (int) INT.get(cell, LENGTH_AT) | COLLECTION);
    return cell;
  }

  static boolean isCollection(byte[] cell) {
    return ((int) INT.get(cell, LENGTH_AT) & COLLECTION) != 0;
  }

  /** The code of the collection's type. */
  static int type(byte[] cell) {
    return cell[valueAt(cell)];
  }

  /** The number of the collection, by which its elements are found. */
  static long number(byte[] cell) {
    return (long) NUMBER.get(cell, valueAt(cell) + 1);
  }

  static byte[] withNumber(byte[] cell, long number) {
    byte[] copy = cell.clone();
    NUMBER.set(copy, valueAt(copy) + 1, number);
    return copy;
  }

  /** A cell with the same content for another key, revision or deadline. */
  static byte[] repack(byte[] cell, byte[] key, long revision, long deadline) {
    int length = cell.length - valueAt(cell);
    byte[] packed = pack(key, cell, valueAt(cell), length, revision, deadline);
    return isCollection(cell) ? asCollection(packed) : packed;
  }

  /** A cell with the key alone, for inner nodes, so that the value can be freed. */
  static byte[] keyOnly(byte[] cell) {
    return pack(key(cell), new byte[0], 0, StoredValue.NO_DEADLINE);
  }

  static long revision(byte[] cell) {
    return (long) LONG.get(cell, 0);
  }

  static long deadline(byte[] cell) {
    return hasDeadline(cell) ? (long) LONG.get(cell, DEADLINE_AT) : StoredValue.NO_DEADLINE;
  }

  static boolean hasDeadline(byte[] cell) {
    return (int) INT.get(cell, LENGTH_AT) < 0;
  }

  /** Whether it has only a key and a value, as an element does. */
  static boolean isPlain(byte[] cell) {
    return revision(cell) == 0 && !hasDeadline(cell);
  }

  static byte[] key(byte[] cell) {
    int at = keyAt(cell);
    return Arrays.copyOfRange(cell, at, at + keyLength(cell));
  }

  public static int keyLength(byte[] cell) {
    return (int) INT.get(cell, LENGTH_AT) & ~FLAGS;
  }

  public static int keyAt(byte[] cell) {
    return hasDeadline(cell) ? DEADLINE_AT + Long.BYTES : DEADLINE_AT;
  }

  public static int valueAt(byte[] cell) {
    return keyAt(cell) + keyLength(cell);
  }

  /** Compares the cell's key with another. */
  public static int compare(byte[] cell, byte[] key) {
    return KeyOrder.compare(cell, keyAt(cell), keyLength(cell), key, key.length);
  }

  /** Compares the keys of two cells. */
  static int compareKeys(byte[] cell, byte[] other) {
    return Arrays.compareUnsigned(
        cell, keyAt(cell), valueAt(cell), other, keyAt(other), valueAt(other));
  }

  static boolean startsWith(byte[] cell, byte[] prefix) {
    return keyLength(cell) >= prefix.length
        && KeyOrder.common(cell, keyAt(cell), prefix, 0, prefix.length) == prefix.length;
  }

  /** Compares the first {@code length} bytes of a key and of the cell's key. */
  static int compareStart(byte[] key, byte[] cell, int length) {
    return -KeyOrder.compare(cell, keyAt(cell), length, key, length);
  }

  /** The length of the common prefix of two cells' keys. */
  static int common(byte[] cell, byte[] other) {
    int shorter = Math.min(keyLength(cell), keyLength(other));
    return KeyOrder.common(cell, keyAt(cell), other, keyAt(other), shorter);
  }

  /**
   * Four bytes of a key starting at {@code from}, padded with zeros, as a number with the same
   * order as the bytes.
   */
  static int head(byte[] cell, int from) {
    int at = keyAt(cell);
    return head(cell, at + from, at + keyLength(cell));
  }

  /** Like {@link #head(byte[], int)}, for a key that is in no cell. */
  static int headOfKey(byte[] key, int from) {
    return head(key, from, key.length);
  }

  private static int head(byte[] bytes, int from, int end) {
    int head = 0;
    if (from < end && end >= Integer.BYTES) {
      int at = Math.min(from, end - Integer.BYTES);
      head = (int) HEAD.get(bytes, at) << (Byte.SIZE * (from - at));
    } else {
      for (int i = from; i < end; i++) {
        head |= (bytes[i] & 0xFF) << (Byte.SIZE * (Integer.BYTES - 1 - (i - from)));
      }
    }
    return head ^ Integer.MIN_VALUE;
  }
}
