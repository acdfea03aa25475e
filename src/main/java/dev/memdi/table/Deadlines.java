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
public abstract class Deadlines {
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
  private static final byte[] FIRST = {};

  /** Deadlines in the heap. */
  public static final class InTree extends Deadlines {
    private final BPlusTree tree;

    public InTree() {
      this(BPlusTree.packed());
    }

    InTree(BPlusTree tree) {
      this.tree = tree;
    }

    @Override
    protected void addRow(StoredValue row) {
      tree.put(row);
    }

    @Override
    protected void removeRow(byte[] key) {
      tree.remove(key);
    }

    @Override
    protected void scan(BPlusTree.Visitor visitor) {
      tree.scan(FIRST, null, visitor);
    }

    @Override
    protected OrderedCells rows() {
      return tree;
    }

    @Override
    public void clear() {
      tree.clear();
    }
  }

  protected abstract void addRow(StoredValue row);

  protected abstract void removeRow(byte[] key);

  /** Visits the rows from the first on, until the visitor stops. */
  protected abstract void scan(BPlusTree.Visitor visitor);

  /** All rows, for reads from any place. */
  protected abstract OrderedCells rows();

  /** The table gets other contents: forgets the rows in the heap. */
  public abstract void clear();

  public void add(byte[] key, long deadline) {
    addRow(stored(key, deadline));
  }

  /** The entry that is stored for a key in addition to the table's. */
  static StoredValue stored(byte[] key, long deadline) {
    return StoredValue.of(
        Bytes.wrap(entry(key, deadline)), Bytes.EMPTY, 0, StoredValue.NO_DEADLINE);
  }

  public void remove(byte[] key, long deadline) {
    removeRow(entry(key, deadline));
  }

  /** The earliest deadline, or {@link StoredValue#NO_DEADLINE}. */
  public long next() {
    long[] next = {StoredValue.NO_DEADLINE};
    scan(entry -> {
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
    scan(row -> deadline(row.key().array()) <= shardTime && visitor.test(keyOf(row)));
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
