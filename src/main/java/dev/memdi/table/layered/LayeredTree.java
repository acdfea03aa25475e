package dev.memdi.table.layered;

import dev.memdi.api.Bytes;
import dev.memdi.engine.EngineReader;
import dev.memdi.table.BPlusTree;
import dev.memdi.table.OrderedCells;
import dev.memdi.table.StoredValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The present rows of one kind in a {@link LayeredStore}. Writes go to the delta. */
public final class LayeredTree implements OrderedCells {
  /** Enough for the parts that one command fills in turn. */
  private static final int MAX_NEW_PARTS = 4;

  private final RowKind kind;
  private final BPlusTree delta;
  private final @Nullable RemovedRanges removed;
  private Overlay rows;

  // Prefixes whose rows are all in the delta. Half of the time to fill them would go to the store.
  private final List<byte[]> newParts = new ArrayList<>();

  // The latest read of the store: a write often looks at its key several times.
  private byte @Nullable [] readKey;
  private @Nullable StoredValue read;

  LayeredTree(RowKind kind, BPlusTree delta, @Nullable RemovedRanges removed, EngineReader store) {
    this.kind = kind;
    this.delta = delta;
    this.removed = removed;
    this.rows = new Overlay(kind, delta, removed, store);
  }

  @Override
  public @Nullable StoredValue get(byte[] key) {
    return visible(key, delta.get(key));
  }

  @Override
  public void scan(byte[] from, byte @Nullable [] to, BPlusTree.Visitor visitor) {
    rows.scan(from, to, visitor);
  }

  @Override
  public void scanBackward(byte[] from, byte @Nullable [] to, BPlusTree.Visitor visitor) {
    rows.scanBackward(from, to, visitor);
  }

  /** Returns the previous value, which may take a read of the store. */
  public @Nullable StoredValue put(byte[] key, StoredValue stored) {
    return visible(key, delta.put(key, stored));
  }

  /** Returns the previous value, which may take a read of the store. */
  public @Nullable StoredValue remove(byte[] key) {
    StoredValue before = get(key);
    if (before != null) {
      delete(key);
    }
    return before;
  }

  /** Like {@link #put}, without a read. */
  public void write(StoredValue stored) {
    delta.put(stored);
  }

  /** Like {@link #remove}, without a read. */
  public void delete(byte[] key) {
    delta.put(key, StoredValue.removal(Bytes.wrap(key), 0));
  }

  /** The delta has all rows with that prefix, so they need no reads until the next flush. */
  void noteNewPart(byte[] prefix) {
    if (newParts.size() == MAX_NEW_PARTS) {
      newParts.removeFirst();
    }
    newParts.add(prefix);
  }

  /** The store is another one, or the delta hides other rows of it than before. */
  void readFrom(EngineReader store) {
    rows = new Overlay(kind, delta, removed, store);
    newParts.clear();
    readKey = null;
    read = null;
  }

  private @Nullable StoredValue visible(byte[] key, @Nullable StoredValue recent) {
    if (recent != null) {
      return recent.isRemoval() ? null : recent;
    }
    for (byte[] part : newParts) {
      if (key.length >= part.length && Arrays.equals(key, 0, part.length, part, 0, part.length)) {
        return null;
      }
    }
    if (!Arrays.equals(key, readKey)) {
      read = rows.stored(key);
      readKey = key;
    }
    return read;
  }
}
