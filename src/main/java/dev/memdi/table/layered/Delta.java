package dev.memdi.table.layered;

import dev.memdi.engine.EngineException;
import dev.memdi.engine.EngineStore;
import dev.memdi.engine.EngineStore.Change;
import dev.memdi.table.BPlusTree;
import dev.memdi.table.RowCodec;
import dev.memdi.table.StoredValue;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The changes that a store may lack, at one moment. Immutable and thread-safe.
 *
 * <p>Two marker rows tell whether a store fits a delta. One has the index of the latest flush that
 * has begun, the other that of the latest one that has written all its rows.
 */
public final class Delta {
  private static final byte[] BEGUN = RowKind.MARKER.row(new byte[] {1});
  private static final byte[] WRITTEN = RowKind.MARKER.row(new byte[] {2});

  /** Many range deletions slow down an LSM tree, so smaller ranges are deleted by key. */
  private static final int MAX_DELETED_BY_KEY = 1000;

  private static final long BATCH_BYTES = 1 << 20;

  private final ReplicaStores stores;
  private final ReplicaStores.Named store;
  private final long needs;
  private final long index;
  private final List<Long> counters;
  private final Map<RowKind, BPlusTree.View> cells;

  Delta(
      ReplicaStores stores,
      ReplicaStores.Named store,
      long needs,
      long index,
      List<Long> counters,
      Map<RowKind, BPlusTree.View> cells) {
    this.stores = stores;
    this.store = store;
    this.needs = needs;
    this.index = index;
    this.counters = List.copyOf(counters);
    this.cells = cells;
  }

  public long index() {
    return index;
  }

  public List<Long> counters() {
    return counters;
  }

  /** The index of the latest flush that had ended. The delta lacks what that one wrote. */
  long needs() {
    return needs;
  }

  ReplicaStores stores() {
    return stores;
  }

  ReplicaStores.Named store() {
    return store;
  }

  BPlusTree.View cells(RowKind kind) {
    return Objects.requireNonNull(cells.get(kind));
  }

  /**
   * Writes the changes to the store, and makes them durable. Call it after a snapshot with this
   * delta is saved, and after the flushes of earlier deltas.
   */
  public void flush() {
    mark(BEGUN);
    write();
    mark(WRITTEN);
    if (stores.rules().syncsFlush()) {
      store.store().sync();
    }
    // A store that a transfer fills has no ranges. It must not reset those of the store in use.
    if (cells(RowKind.REMOVED_RANGE).count() > 0) {
      stores.setFlushedRanges(cells(RowKind.REMOVED_RANGE));
    }
  }

  /** Writes the changes, without markers and without a sync. */
  void write() {
    cells(RowKind.REMOVED_RANGE)
        .scan(cell -> {
          // The heap may no longer hide a range that the last flush has deleted and filled again.
          StoredValue done = stores.flushedRanges().get(cell.key().array());
          if (done == null || !stores.rules().isFlushed(cell, done)) {
            deleteAll(RemovedRanges.rangeOf(cell));
          }
          return true;
        });
    for (RowKind kind : List.of(RowKind.KEY, RowKind.ELEMENT, RowKind.SIZE, RowKind.DEADLINE)) {
      write(kind);
    }
  }

  /** Throws if the store is too old or too new for this delta. */
  void checkStore() {
    long written = marker(WRITTEN);
    long begun = marker(BEGUN);
    if (written < needs || begun > index) {
      throw EngineException.damage(
          "the store %s has the changes up to index %d, but its snapshot needs one from %d to %d"
              .formatted(store.name(), written < needs ? written : begun, needs, index),
          null);
    }
  }

  private void write(RowKind kind) {
    List<Change> batch = new ArrayList<>();
    long[] bytes = {0};
    cells(kind)
        .scan(stored -> {
          if (!stored.isRemoval()) {
            batch.add(new Change(kind.row(stored), RowCodec.encode(stored)));
          } else if (stores.rules().flushesTombstones()) {
            batch.add(new Change(kind.row(stored), null));
          }
          bytes[0] += BPlusTree.weight(stored.cell());
          if (bytes[0] >= BATCH_BYTES) {
            write(batch);
            bytes[0] = 0;
          }
          return true;
        });
    write(batch);
  }

  private void write(List<Change> batch) {
    if (!batch.isEmpty()) {
      store.store().write(List.copyOf(batch));
      batch.clear();
      stores.progressed();
    }
  }

  private void deleteAll(KeyRange range) {
    EngineStore rows = store.store();
    byte[] first = RowKind.ELEMENT.row(range.from());
    byte[] end = RowKind.ELEMENT.row(range.to());
    List<Change> found = new ArrayList<>();
    rows.scan(
        first,
        end,
        (key, _) -> found.add(new Change(key, null)) && found.size() <= MAX_DELETED_BY_KEY);
    if (found.size() > MAX_DELETED_BY_KEY) {
      rows.deleteRange(first, end);
    } else {
      write(found);
    }
  }

  private void mark(byte[] marker) {
    byte[] value = ByteBuffer.allocate(Long.BYTES).putLong(index).array();
    store.store().write(List.of(new Change(marker, value)));
  }

  private long marker(byte[] marker) {
    byte[] value = store.store().get(marker);
    return value == null || value.length != Long.BYTES ? 0 : ByteBuffer.wrap(value).getLong();
  }
}
