package dev.memdi.table;

import dev.memdi.api.Bytes;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The elements of all collections of a shard, in one tree. A change of one element costs one entry,
 * and a collection of any size is removed at once.
 *
 * <pre>
 *   key = number of the collection, 8 bytes | part, 1 byte | name of the element
 * </pre>
 *
 * <p>Hashes and sets have one part, {@link #MAIN}. The number leaves space for types that need a
 * second order of the same elements. An element has the revision 0 and no deadline.
 */
public abstract class Elements {
  /** The elements by their names. */
  public static final int MAIN = 0;

  /** The number of a collection consists of the revision that created it, and a count. */
  public static final int COUNT_BITS = 20;

  /** The length of the number and the part. */
  protected static final int PREFIX = Long.BYTES + 1;

  /** The heap for an element's header, and for its share of the whole keys that begin groups. */
  private static final int PACKED = 4;

  /** The heap for a large element's own cell, besides its name and value. */
  private static final int UNPACKED = 64;

  private static final VarHandle NUMBER =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private @Nullable ChangedRows changed;

  /** The key of an element in the tree. */
  public static byte[] key(long number, int part, Bytes name) {
    byte[] key = new byte[PREFIX + name.length()];
    putNumber(number, key);
    key[Long.BYTES] = (byte) part;
    System.arraycopy(name.array(), 0, key, PREFIX, name.length());
    return key;
  }

  /** The name of the element of an entry. */
  public static Bytes nameOf(StoredValue stored) {
    byte[] cell = stored.cell();
    return Bytes.copyOf(cell, nameAt(stored), Cell.valueAt(cell));
  }

  /** The position of an element's name in its cell. */
  public static int nameAt(StoredValue stored) {
    return Cell.keyAt(stored.cell()) + PREFIX;
  }

  /** The number of the collection in the key of an element. */
  public static long numberOf(byte[] key) {
    return (long) NUMBER.get(key, 0);
  }

  /** The key of the same element in another collection. */
  public static byte[] withNumber(byte[] key, long number) {
    byte[] copy = key.clone();
    putNumber(number, copy);
    return copy;
  }

  /** The same element in another collection. */
  public static StoredValue withNumber(StoredValue stored, long number) {
    byte[] cell = stored.cell().clone();
    ByteBuffer.wrap(cell).putLong(Cell.keyAt(cell), number);
    return StoredValue.at(cell);
  }

  public static int partOf(StoredValue stored) {
    return stored.cell()[Cell.keyAt(stored.cell()) + Long.BYTES];
  }

  /** The key below all elements of a part; the next part follows its last element. */
  public static byte[] start(long number, int part) {
    byte[] start = new byte[PREFIX];
    putNumber(number, start);
    start[Long.BYTES] = (byte) part;
    return start;
  }

  /** What the keys of all elements of a collection begin with. */
  public static byte[] prefix(long number) {
    byte[] prefix = new byte[Long.BYTES];
    putNumber(number, prefix);
    return prefix;
  }

  /** Returns the previous value. */
  public abstract @Nullable StoredValue put(StoredValue stored);

  /** Like {@link #put(StoredValue)}, for a caller that has the key of {@code stored} at hand. */
  public @Nullable StoredValue put(byte[] key, StoredValue stored) {
    return put(stored);
  }

  /** Returns the previous value. */
  public abstract @Nullable StoredValue remove(byte[] key);

  /**
   * What a {@link #patch} has done.
   *
   * @param replaced without the zeros that were not stored
   * @param growth of the weight
   */
  public record Patched(Bytes replaced, long growth, boolean isNew) {}

  /** Overwrites a part of one of {@link StringPieces}, which need not exist. */
  public Patched patch(byte[] key, int offset, Bytes bytes) {
    StoredValue before = cells().get(key);
    StoredValue after = StringPieces.patched(key, before, offset, bytes);
    put(key, after);
    int stored = before == null ? 0 : Math.clamp(before.length() - offset, 0, bytes.length());
    return new Patched(
        StringPieces.slice(before, offset, stored),
        BPlusTree.growth(before, after),
        before == null);
  }

  /**
   * Elements that were removed at once.
   *
   * @param undo brings them back, after all later changes were undone
   */
  public record Removed(long count, long weight, Runnable undo) {}

  /** Removes the elements from {@code from} on and before {@code to}, all of one part. */
  public Removed removeRange(byte[] from, byte[] to) {
    List<StoredValue> all = new ArrayList<>();
    cells().scan(from, to, all::add);
    long weight = 0;
    for (StoredValue stored : all) {
      weight += BPlusTree.weight(stored.cell());
      remove(stored.key().array());
    }
    return new Removed(all.size(), weight, () -> all.forEach(this::put));
  }

  /**
   * Returns what brings back all present elements at once; null if these elements can't do that.
   */
  public @Nullable Runnable mark() {
    return null;
  }

  /**
   * Runs puts. A packed tree writes its highest keys straight into its last leaf, and updates the
   * nodes above once for each leaf. So from the first put on, nothing else may use these elements.
   *
   * @param filled gets the number of such puts, for each leaf
   */
  public void fill(Runnable puts, LongConsumer filled) {
    puts.run();
  }

  /** Removes all elements of a collection. */
  public abstract void removeAll(long number);

  public abstract OrderedCells cells();

  void recordChangesIn(@Nullable ChangedRows rows) {
    changed = rows;
  }

  /** A table's elements report each change. An undo need not, since its rows were reported. */
  protected final void recordChange(byte[] key) {
    if (changed != null) {
      changed.element(key);
    }
  }

  protected final void recordRemoval(byte[] from, byte[] to) {
    if (changed != null) {
      changed.range(from, to);
    }
  }

  protected final void recordRemoval(long number) {
    if (changed != null) {
      changed.collection(number);
    }
  }

  /** The bytes of the names and values of {@code count} elements with that weight in the tree. */
  public static long bytes(long weight, long count) {
    return BPlusTree.bytes(weight, count) - PREFIX * count;
  }

  /**
   * The approximate heap size of {@code count} elements with that weight in the tree. Nodes and
   * spare space add an eighth to small elements. Shared prefixes count in full: how leaves are
   * packed depends on their history, and all replicas must get the same number.
   */
  static long footprint(long weight, long count) {
    long bytes = bytes(weight, count);
    return bytes + PACKED * count + Math.min(bytes / 8, UNPACKED * count);
  }

  private static void putNumber(long number, byte[] key) {
    NUMBER.set(key, 0, number);
  }
}
