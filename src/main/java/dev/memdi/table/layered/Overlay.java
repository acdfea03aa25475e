package dev.memdi.table.layered;

import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.engine.EngineException;
import dev.memdi.engine.EngineReader;
import dev.memdi.table.BPlusTree;
import dev.memdi.table.OrderedCells;
import dev.memdi.table.RowCodec;
import dev.memdi.table.StoredValue;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Reads the rows of one kind: those of the delta, and those of the store that it does not hide. A
 * flush may write to the store meanwhile, because the delta hides all that it writes.
 *
 * @param removed the numbers of collections whose rows in the store are hidden, for elements
 */
record Overlay(RowKind kind, OrderedCells delta, @Nullable OrderedCells removed, EngineReader store)
    implements OrderedCells {

  @Override
  public @Nullable StoredValue get(byte[] key) {
    StoredValue recent = delta.get(key);
    if (recent != null) {
      return recent.isRemoval() ? null : recent;
    }
    return stored(key);
  }

  /** The entry of a key that is not in the delta. */
  @Nullable StoredValue stored(byte[] key) {
    byte[] row = kind.row(key);
    byte[] value = isHidden(row) ? null : store.get(row);
    return value == null ? null : decode(row, value);
  }

  @Override
  public void scan(byte[] from, byte @Nullable [] to, BPlusTree.Visitor visitor) {
    byte[] first = kind.row(from);
    byte[] end = to == null ? kind.end() : kind.row(to);
    Merge merge = new Merge(from, to, visitor);
    if (Arrays.compareUnsigned(first, end) < 0) {
      store.scan(first, end, (row, value) -> isHidden(row) || merge.visit(decode(row, value)));
    }
    merge.finish();
  }

  private boolean isHidden(byte[] row) {
    return removed != null
        && row.length > Long.BYTES
        && removed.get(Arrays.copyOfRange(row, 1, 1 + Long.BYTES)) != null;
  }

  private static StoredValue decode(byte[] row, byte[] value) {
    try {
      return RowCodec.decode(
          new ByteReader(row, 1, row.length - 1), new ByteReader(value, 0, value.length));
    } catch (MalformedBytesException e) {
      throw EngineException.damage("a row of the store is unreadable: " + e.getMessage(), null);
    }
  }

  /** Puts the cells of the delta between the rows that the store passes on. */
  private final class Merge {
    private final Queue<StoredValue> ahead = new ArrayDeque<>();
    private final byte @Nullable [] to;
    private final BPlusTree.Visitor visitor;
    private byte @Nullable [] next; // where the delta goes on; null at its end
    private int batch = 2;
    private boolean goesOn = true;

    Merge(byte[] from, byte @Nullable [] to, BPlusTree.Visitor visitor) {
      this.next = from;
      this.to = to;
      this.visitor = visitor;
    }

    boolean visit(StoredValue stored) {
      for (StoredValue recent = peek(); goesOn && recent != null; recent = peek()) {
        if (stored.isBefore(recent)) {
          break;
        }
        pass(ahead.remove());
        if (!recent.isBefore(stored)) {
          return goesOn; // the same key
        }
      }
      pass(stored);
      return goesOn;
    }

    void finish() {
      while (goesOn && peek() != null) {
        pass(ahead.remove());
      }
    }

    private void pass(StoredValue stored) {
      goesOn = goesOn && (stored.isRemoval() || visitor.visit(stored));
    }

    private @Nullable StoredValue peek() {
      byte[] from = next;
      if (ahead.isEmpty() && from != null) {
        next = null;
        batch = Math.min(2 * batch, 256);
        delta.scan(
            from,
            to,
            stored -> {
              next = ahead.size() == batch ? stored.key().array() : null;
              return next == null && ahead.add(stored);
            });
      }
      return ahead.peek();
    }
  }
}
