package dev.memdi.table.layered;

import dev.memdi.engine.EngineReader;
import dev.memdi.engine.EngineStore;
import dev.memdi.table.BPlusTree;
import dev.memdi.table.Elements;
import dev.memdi.table.OrderedCells;
import dev.memdi.table.StoredValue;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A delta above a store of an engine. It begins empty, and creates its store when the first
 * snapshot needs one. Not thread-safe.
 */
public final class LayeredStore {
  private static final EngineReader NO_STORE =
      new EngineReader() {
        @Override
        public byte @Nullable [] get(byte[] key) {
          return null;
        }

        @Override
        public void scan(byte[] from, byte[] to, Visitor visitor) {}

        @Override
        public void scanBackward(byte[] from, byte[] to, Visitor visitor) {}
      };

  /** All rows at one moment. Thread-safe. It keeps old data on disk until it is released. */
  public record View(Delta delta, EngineReader store) {
    public OrderedCells rows(RowKind kind) {
      RemovedRanges removed =
          kind == RowKind.ELEMENT ? new RemovedRanges(delta.cells(RowKind.REMOVED_RANGE)) : null;
      return new Overlay(kind, delta.cells(kind), removed, store);
    }

    /** May wait for the disk. The delta stays usable. */
    public void release() {
      if (store instanceof EngineStore.View view) {
        view.close();
      }
    }
  }

  private final @Nullable ReplicaStores stores;
  private final EngineReader base; // what is read while there is no store
  private final Map<RowKind, BPlusTree> delta = new EnumMap<>(RowKind.class);
  private final Map<RowKind, LayeredTree> trees = new EnumMap<>(RowKind.class);
  private final List<ReplicaStores.Named> replaced = new ArrayList<>();
  private ReplicaStores.@Nullable Named current;
  private long flushedIndex;

  public LayeredStore(ReplicaStores stores) {
    this(stores, NO_STORE);
  }

  /** Without {@code stores}, the delta is never captured or flushed. */
  LayeredStore(@Nullable ReplicaStores stores, EngineReader base) {
    this.stores = stores;
    this.base = base;
    for (RowKind kind : RowKind.values()) {
      delta.put(kind, new BPlusTree());
    }
    for (RowKind kind : RowKind.values()) {
      RemovedRanges removed = kind == RowKind.ELEMENT ? removed() : null;
      trees.put(kind, new LayeredTree(kind, delta(kind), removed, base));
    }
  }

  /** The same tree each time. */
  public LayeredTree tree(RowKind kind) {
    return Objects.requireNonNull(trees.get(kind));
  }

  /** The approximate heap size of the delta. */
  public long deltaBytes() {
    long bytes = 0;
    for (BPlusTree cells : delta.values()) {
      bytes += cells.weight();
    }
    return bytes;
  }

  /**
   * The present delta, for a snapshot.
   *
   * @param index never less than that of an earlier delta of this replica
   * @param counters what the owner wants back after a restart
   */
  public Delta capture(long index, List<Long> counters) {
    ReplicaStores.Named store = current;
    if (store == null) {
      store = stores().create();
      use(store);
    }
    Map<RowKind, BPlusTree.View> cells = new EnumMap<>(RowKind.class);
    delta.forEach((kind, tree) -> cells.put(kind, tree.view()));
    return new Delta(stores(), store, flushedIndex, index, counters, cells);
  }

  /** Like {@link #capture}, with a view of the store. */
  public View view(long index, List<Long> counters) {
    Delta captured = capture(index, counters);
    return new View(captured, captured.store().store().view());
  }

  /** Replaces all rows by those of another store, overlaid with its delta. */
  public void restore(Delta other) {
    ReplicaStores.Named before = current;
    if (before != null && stores().rules().keepsReplacedStore()) {
      replaced.add(before);
    } else if (before != null) {
      stores().delete(before);
    }
    delta.forEach((kind, tree) -> tree.restore(other.cells(kind)));
    flushedIndex = other.needs();
    use(other.store());
  }

  /**
   * Drops the cells of a delta that was saved and then {@linkplain Delta#flush flushed}, and
   * deletes the stores that are obsolete since.
   */
  public void flushed(Delta flushed) {
    if (!flushed.store().equals(current)) {
      return; // a snapshot of the leader has replaced it
    }
    drop(flushed);
    replaced.forEach(stores()::close);
    replaced.clear();
    stores().saved();
  }

  /** Drops the cells that the store has got. */
  void drop(Delta flushed) {
    drop(flushed, RowKind.REMOVED_RANGE); // first, since the others depend on what stays of it
    delta.keySet().stream()
        .filter(kind -> kind != RowKind.REMOVED_RANGE)
        .forEach(kind -> drop(flushed, kind));
    flushedIndex = Math.max(flushedIndex, flushed.index());
    use(flushed.store());
  }

  /** Removes all elements of a collection, without reading them. */
  public void removeCollection(long number) {
    removeRange(new KeyRange(Elements.prefix(number), Elements.prefix(number + 1)));
  }

  /** Removes elements, without reading them. */
  void removeRange(KeyRange range) {
    delta(RowKind.ELEMENT).removeRange(range.from(), range.to());
    RemovedRanges.add(range, delta(RowKind.REMOVED_RANGE));
    rereadElements();
  }

  /** Returns what brings back the present elements, as long as no delta is captured or dropped. */
  Runnable markElements() {
    BPlusTree.View elements = delta(RowKind.ELEMENT).view();
    BPlusTree.View ranges = delta(RowKind.REMOVED_RANGE).view();
    return () -> {
      delta(RowKind.ELEMENT).restore(elements);
      delta(RowKind.REMOVED_RANGE).restore(ranges);
      rereadElements();
    };
  }

  private void rereadElements() {
    tree(RowKind.ELEMENT).readFrom(current == null ? base : current.store());
  }

  private RemovedRanges removed() {
    return new RemovedRanges(delta(RowKind.REMOVED_RANGE));
  }

  BPlusTree delta(RowKind kind) {
    return Objects.requireNonNull(delta.get(kind));
  }

  /** A range that has grown since the flush stays, and would hide what was put into it before. */
  private void drop(Delta flushed, RowKind kind) {
    BPlusTree tree = delta(kind);
    RemovedRanges removed = removed();
    BPlusTree.View all = tree.view();
    tree.clear();
    all.scan(present -> {
      stores().progressed();
      byte[] key = present.key().array();
      StoredValue written = flushed.cells(kind).get(key);
      if (written == null
          || !stores().rules().isFlushed(present, written)
          || (kind == RowKind.ELEMENT && removed.hides(key))) {
        tree.putLast(present);
      }
      return true;
    });
  }

  private void use(ReplicaStores.Named store) {
    current = store;
    trees.values().forEach(tree -> tree.readFrom(store.store()));
  }

  private ReplicaStores stores() {
    return Objects.requireNonNull(stores);
  }
}
