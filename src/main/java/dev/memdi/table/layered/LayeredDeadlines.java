package dev.memdi.table.layered;

import dev.memdi.table.BPlusTree;
import dev.memdi.table.Deadlines;
import dev.memdi.table.OrderedCells;
import dev.memdi.table.StoredValue;
import java.util.Arrays;
import java.util.Objects;

/**
 * The rows of deadlines in a {@link LayeredStore}. Like any queue, they leave many tombstones
 * before the first row, and a scan over these is slow. So the earliest rows are also in the heap,
 * and scans of the store begin behind them.
 */
public final class LayeredDeadlines extends Deadlines {
  private static final long LOADED_BYTES = 16 << 10;
  private static final long MAX_BYTES = 256 << 10;
  private static final byte[] FIRST = {};

  /** Above all rows, since no key has the last deadline that there is. */
  private static final byte[] END = {-1, -1, -1, -1, -1, -1, -1, -1};

  private final LayeredTree rows;
  private final BPlusTree earliest = new BPlusTree();
  private byte[] bound = FIRST; // earliest has all rows below it

  public LayeredDeadlines(LayeredStore store) {
    this.rows = store.tree(RowKind.DEADLINE);
  }

  @Override
  protected void addRow(StoredValue row) {
    rows.write(row);
    if (Arrays.compareUnsigned(row.key().array(), bound) < 0) {
      earliest.put(row);
    }
    if (earliest.weight() > MAX_BYTES) {
      bound = Objects.requireNonNull(earliest.at(FIRST, earliest.count() / 2)).key().array();
      earliest.removeRange(bound, END);
    }
  }

  @Override
  protected void removeRow(byte[] key) {
    rows.delete(key);
    earliest.remove(key);
  }

  @Override
  protected void scan(BPlusTree.Visitor visitor) {
    if (earliest.count() == 0) {
      load();
    }
    boolean[] continues = {true};
    earliest.scan(FIRST, null, row -> continues[0] = visitor.visit(row));
    if (continues[0]) {
      rows.scan(bound, END, visitor);
    }
  }

  @Override
  protected OrderedCells rows() {
    return rows;
  }

  /** The store has other rows now, because it was restored. */
  @Override
  public void clear() {
    earliest.clear();
    bound = FIRST;
  }

  private void load() {
    byte[] from = bound;
    bound = END;
    rows.scan(
        from,
        END,
        row -> {
          if (earliest.weight() >= LOADED_BYTES) {
            bound = row.key().array();
            return false;
          }
          earliest.putLast(row);
          return true;
        });
  }
}
