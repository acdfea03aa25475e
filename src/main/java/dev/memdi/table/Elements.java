package dev.memdi.table;

import dev.memdi.api.Bytes;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The elements of all collections of a shard, in one tree. A change of one element costs one entry,
 * and a collection of any size is removed at once.
 *
 * <pre>
 *   key = number of the collection, 8 bytes | part, 1 byte | name of the element
 * </pre>
 *
 * <p>Hashes and sets have one part, {@link #MAIN}. The number leaves room for types that need a
 * second order of the same elements.
 */
public final class Elements {
  /** The elements by their names. */
  public static final int MAIN = 0;

  private static final int PREFIX = Long.BYTES + 1;

  /** The heap for an element besides its name and value: array, revision, lengths and place. */
  private static final int HEAP = 16 + Long.BYTES + Integer.BYTES + PREFIX + 12 + 4;

  private final BPlusTree tree = new BPlusTree();

  /** The key of an element in the tree. */
  public static byte[] key(long number, int part, Bytes name) {
    byte[] key = new byte[PREFIX + name.length()];
    putNumber(number, key);
    key[Long.BYTES] = (byte) part;
    System.arraycopy(name.array(), 0, key, PREFIX, name.length());
    return key;
  }

  /** The number of the collection that an entry belongs to. */
  public static long numberOf(StoredValue stored) {
    long number = 0;
    int at = Cell.keyAt(stored.cell());
    for (int i = 0; i < Long.BYTES; i++) {
      number = number << Byte.SIZE | (stored.cell()[at + i] & 0xFF);
    }
    return number;
  }

  /** The name of the element of an entry. */
  public static Bytes nameOf(StoredValue stored) {
    byte[] cell = stored.cell();
    int at = Cell.keyAt(cell) + PREFIX;
    return Bytes.wrap(Arrays.copyOfRange(cell, at, Cell.valueAt(cell)));
  }

  /** The key below all elements of a part; the next part follows its last element. */
  static byte[] start(long number, int part) {
    return key(number, part, Bytes.EMPTY);
  }

  /** Returns the previous value. */
  public @Nullable StoredValue put(StoredValue stored) {
    return tree.put(stored);
  }

  /** Returns the previous value. */
  public @Nullable StoredValue remove(byte[] key) {
    return tree.remove(key);
  }

  /** Removes all elements of a collection. */
  public void removeAll(long number) {
    byte[] from = new byte[Long.BYTES];
    byte[] to = new byte[Long.BYTES];
    putNumber(number, from);
    putNumber(number + 1, to);
    tree.removeRange(from, to);
  }

  public OrderedCells cells() {
    return tree;
  }

  /** The bytes of all names and values. */
  public long bytes() {
    return tree.bytes() - PREFIX * tree.count();
  }

  /** The approximate heap size of all elements. */
  public long footprint() {
    return footprint(tree.weightOf(tree.count()), tree.count());
  }

  /** The approximate heap size of {@code count} elements with that weight in the tree. */
  static long footprint(long weight, long count) {
    return weight + (HEAP - PREFIX - BPlusTree.OVERHEAD) * count;
  }

  public BPlusTree.View view() {
    return tree.view();
  }

  public void restore(BPlusTree.View view) {
    tree.restore(view);
  }

  public void clear() {
    tree.clear();
  }

  private static void putNumber(long number, byte[] key) {
    for (int i = 0; i < Long.BYTES; i++) {
      key[i] = (byte) (number >>> (Long.SIZE - Byte.SIZE * (i + 1)));
    }
  }
}
