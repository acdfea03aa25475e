package dev.memdi.table;

import dev.memdi.api.Bytes;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.function.Predicate;

/**
 * The keys with a TTL, ordered by deadline. A tree whose keys consist of the deadline, as eight
 * bytes that sort like numbers, followed by the key itself. A hash whose fields have TTLs is there
 * once, at its {@linkplain StoredValue#nextDeadline earliest deadline}.
 */
public final class Deadlines {
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
  private static final byte[] FIRST = {};

  /** Holds the entries. */
  public interface Rows {
    void add(StoredValue row);

    void remove(byte[] key);

    /** Visits the rows from the first on, until the visitor stops. */
    void scan(BPlusTree.Visitor visitor);

    /** All rows, for reads from any place. */
    OrderedCells cells();

    /** The table gets other contents: forgets the rows in the heap. */
    void reset();
  }

  private record RowsInTree(BPlusTree tree) implements Rows {
    @Override
    public void add(StoredValue row) {
      tree.put(row);
    }

    @Override
    public void remove(byte[] key) {
      tree.remove(key);
    }

    @Override
    public void scan(BPlusTree.Visitor visitor) {
      tree.scan(FIRST, true, visitor);
    }

    @Override
    public OrderedCells cells() {
      return tree;
    }

    @Override
    public void reset() {
      tree.clear();
    }
  }

  private final Rows entries;

  /** Deadlines in the heap. */
  public Deadlines() {
    this(BPlusTree.packed());
  }

  Deadlines(BPlusTree tree) {
    this(new RowsInTree(tree));
  }

  public Deadlines(Rows entries) {
    this.entries = entries;
  }

  public void add(byte[] key, long deadline) {
    entries.add(stored(key, deadline));
  }

  /** The entry that is stored for a key in addition to the table's. */
  static StoredValue stored(byte[] key, long deadline) {
    return StoredValue.of(
        Bytes.wrap(entry(key, deadline)), Bytes.EMPTY, 0, StoredValue.NO_DEADLINE);
  }

  public void remove(byte[] key, long deadline) {
    entries.remove(entry(key, deadline));
  }

  /** The earliest deadline, or {@link StoredValue#NO_DEADLINE}. */
  public long next() {
    long[] next = {StoredValue.NO_DEADLINE};
    entries.scan(entry -> {
      next[0] = deadline(entry.key().array());
      return false;
    });
    return next[0];
  }

  /**
   * Visits the keys whose deadline is at or before {@code shardTime}, earliest first, until the
   * visitor returns false.
   */
  public void due(long shardTime, Predicate<byte[]> visitor) {
    entries.scan(row -> deadline(row.key().array()) <= shardTime && visitor.test(keyOf(row)));
  }

  OrderedCells rows() {
    return entries.cells();
  }

  /** The place of the first row with that deadline. */
  static byte[] firstAt(long deadline) {
    return entry(FIRST, deadline);
  }

  /** The key that a row names. */
  public static byte[] keyOf(StoredValue row) {
    byte[] entry = row.key().array();
    return Arrays.copyOfRange(entry, Long.BYTES, entry.length);
  }

  public void clear() {
    entries.reset();
  }

  static byte[] entry(byte[] key, long deadline) {
    byte[] entry = new byte[Long.BYTES + key.length];
    LONG.set(entry, 0, deadline ^ Long.MIN_VALUE);
    System.arraycopy(key, 0, entry, Long.BYTES, key.length);
    return entry;
  }

  private static long deadline(byte[] entry) {
    return (long) LONG.get(entry, 0) ^ Long.MIN_VALUE;
  }
}
