package dev.memdi.table.layered;

import dev.memdi.api.Bytes;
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
      };

  /** All rows at one moment. Thread-safe. It keeps old data on disk until it is released. */
  public record View(Delta delta, EngineReader store) {
    public OrderedCells rows(RowKind kind) {
      OrderedCells removed =
          kind == RowKind.ELEMENT ? delta.cells(RowKind.REMOVED_COLLECTION) : null;
      return new Overlay(kind, delta.cells(kind), removed, store);
    }

    /** May wait for the disk. The delta stays usable. */
    public void release() {
      if (store instanceof EngineStore.View view) {
        view.close();
      }
    }
  }

  private final ReplicaStores stores;
  private final Map<RowKind, BPlusTree> delta = new EnumMap<>(RowKind.class);
  private final Map<RowKind, LayeredTree> trees = new EnumMap<>(RowKind.class);
  private final List<ReplicaStores.Named> replaced = new ArrayList<>();
  private ReplicaStores.@Nullable Named current;
  private long flushedIndex;

  public LayeredStore(ReplicaStores stores) {
    this.stores = stores;
    for (RowKind kind : RowKind.values()) {
      delta.put(kind, new BPlusTree());
    }
    for (RowKind kind : RowKind.values()) {
      BPlusTree removed = kind == RowKind.ELEMENT ? delta(RowKind.REMOVED_COLLECTION) : null;
      trees.put(kind, new LayeredTree(kind, delta(kind), removed, NO_STORE));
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
      store = stores.create();
      use(store);
    }
    Map<RowKind, BPlusTree.View> cells = new EnumMap<>(RowKind.class);
    delta.forEach((kind, tree) -> cells.put(kind, tree.view()));
    return new Delta(stores, store, flushedIndex, index, counters, cells);
  }

  /** Like {@link #capture}, with a view of the store. */
  public View view(long index, List<Long> counters) {
    Delta captured = capture(index, counters);
    return new View(captured, captured.store().store().view());
  }

  /** Replaces all rows by those of another store, overlaid with its delta. */
  public void restore(Delta other) {
    ReplicaStores.Named before = current;
    if (before != null && stores.rules().keepsReplacedStore()) {
      replaced.add(before);
    } else if (before != null) {
      stores.delete(before);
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
    replaced.forEach(stores::close);
    replaced.clear();
    stores.saved();
  }

  /** Drops the cells that the store has got. */
  void drop(Delta flushed) {
    delta.forEach((kind, tree) -> drop(flushed.cells(kind), tree));
    flushedIndex = Math.max(flushedIndex, flushed.index());
    use(flushed.store());
  }

  /** Removes all elements of a collection, without reading them. */
  public void removeCollection(long number) {
    byte[] prefix = Elements.prefix(number);
    delta(RowKind.ELEMENT).removeRange(prefix, Elements.prefix(number + 1));
    delta(RowKind.REMOVED_COLLECTION).put(StoredValue.removal(Bytes.wrap(prefix), 0));
    tree(RowKind.ELEMENT).readFrom(current == null ? NO_STORE : current.store());
  }

  BPlusTree delta(RowKind kind) {
    return Objects.requireNonNull(delta.get(kind));
  }

  private void drop(BPlusTree.View flushed, BPlusTree tree) {
    BPlusTree.View all = tree.view();
    tree.clear();
    all.scan(present -> {
      StoredValue written = flushed.get(present.key().array());
      if (written == null || !stores.rules().isFlushed(present, written)) {
        tree.putLast(present);
      }
      return true;
    });
  }

  private void use(ReplicaStores.Named store) {
    current = store;
    trees.values().forEach(tree -> tree.readFrom(store.store()));
  }
}
