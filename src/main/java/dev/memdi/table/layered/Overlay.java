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
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Reads the rows of one kind: those of the delta, and those of the store that it does not hide. A
 * flush may write to the store meanwhile, because the delta hides all that it writes.
 *
 * @param removed what else is hidden in the store, for elements
 */
record Overlay(
    RowKind kind, OrderedCells delta, @Nullable RemovedRanges removed, EngineReader store)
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
    byte[] value = removed != null && removed.hides(key) ? null : store.get(row);
    return value == null ? null : decode(row, value);
  }

  @Override
  public void scan(byte[] from, byte @Nullable [] to, BPlusTree.Visitor visitor) {
    scan(from, to, false, visitor);
  }

  @Override
  public void scanBackward(byte[] from, byte @Nullable [] to, BPlusTree.Visitor visitor) {
    scan(from, to, true, visitor);
  }

  private void scan(
      byte[] from, byte @Nullable [] to, boolean backward, BPlusTree.Visitor visitor) {
    Merge merge = new Merge(from, to, backward, visitor);
    RemovedRanges hidden = removed;
    if (hidden == null) {
      merge.read(kind.row(from), to == null ? kind.end() : kind.row(to));
    } else {
      // The store may have only tombstones behind an element of the delta, so look there later.
      KeyRange recent = merge.firstRecent();
      KeyRange.of(from, to)
          .around(
              backward,
              _ -> recent,
              side ->
                  merge.passBefore(side)
                      && side.around(
                          backward,
                          rest -> hidden.first(rest, backward),
                          piece -> merge.read(kind.row(piece.from()), kind.row(piece.to()))));
    }
    merge.finish();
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
    private final boolean backward;
    private final BPlusTree.Visitor visitor;
    private byte[] from; // of what is left of the delta
    private byte @Nullable [] to;
    private boolean more = true; // whether it may have any
    private int batch = 2;
    private boolean continues = true;

    Merge(byte[] from, byte @Nullable [] to, boolean backward, BPlusTree.Visitor visitor) {
      this.from = from;
      this.to = to;
      this.backward = backward;
      this.visitor = visitor;
    }

    /** Merges a range of the store's rows. Returns whether to continue. */
    boolean read(byte[] first, byte[] end) {
      if (KeyRange.isBelow(first, end)) {
        EngineReader.Visitor each = (row, value) -> visit(decode(row, value));
        if (backward) {
          store.scanBackward(first, end, each);
        } else {
          store.scan(first, end, each);
        }
      }
      return continues;
    }

    /** The key of an element among the first cells of the delta, if they have one. */
    @Nullable KeyRange firstRecent() {
      peek();
      for (StoredValue recent : ahead) {
        if (!recent.isRemoval()) {
          byte[] key = recent.key().array();
          return new KeyRange(key, OrderedCells.after(key));
        }
      }
      return null;
    }

    /** Passes the cells of the delta that come before a range. Returns whether to continue. */
    boolean passBefore(KeyRange range) {
      for (StoredValue recent = peek(); continues && recent != null; recent = peek()) {
        byte[] key = recent.key().array();
        if (backward ? KeyRange.isBelow(key, range.to()) : !KeyRange.isBelow(key, range.from())) {
          break;
        }
        pass(ahead.remove());
      }
      return continues;
    }

    void finish() {
      while (continues && peek() != null) {
        pass(ahead.remove());
      }
    }

    private boolean visit(StoredValue stored) {
      for (StoredValue recent = peek(); continues && recent != null; recent = peek()) {
        if (precedes(stored, recent)) {
          break;
        }
        pass(ahead.remove());
        if (!precedes(recent, stored)) {
          return continues; // the same key
        }
      }
      pass(stored);
      return continues;
    }

    private boolean precedes(StoredValue one, StoredValue other) {
      return backward ? other.isBefore(one) : one.isBefore(other);
    }

    private void pass(StoredValue stored) {
      continues = continues && (stored.isRemoval() || visitor.visit(stored));
    }

    private @Nullable StoredValue peek() {
      if (ahead.isEmpty() && more) {
        more = false;
        batch = Math.min(2 * batch, 256);
        if (backward) {
          delta.scanBackward(from, to, this::take);
        } else {
          delta.scan(from, to, this::take);
        }
      }
      return ahead.peek();
    }

    private boolean take(StoredValue stored) {
      more = ahead.size() == batch;
      if (more && backward) {
        to = OrderedCells.after(stored.key().array());
      } else if (more) {
        from = stored.key().array();
      }
      return !more && ahead.add(stored);
    }
  }
}
