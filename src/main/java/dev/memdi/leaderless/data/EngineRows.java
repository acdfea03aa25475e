package dev.memdi.leaderless.data;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Key;
import dev.memdi.leaderless.core.version.TableKeys;
import dev.memdi.leaderless.core.version.Version;
import dev.memdi.leaderless.core.version.VisibleVersions;
import dev.memdi.table.BPlusTree;
import dev.memdi.table.Deadlines;
import dev.memdi.table.OrderedCells;
import dev.memdi.table.StoredValue;
import dev.memdi.table.layered.Delta;
import dev.memdi.table.layered.LayeredDeadlines;
import dev.memdi.table.layered.LayeredStore;
import dev.memdi.table.layered.LayeredTree;
import dev.memdi.table.layered.ReplicaStores;
import dev.memdi.table.layered.RowKind;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a partition in a storage engine, with the recent changes in the heap. Each change
 * does all its reads before its first write.
 */
public final class EngineRows implements TableRows {
  /** The usual heap size of an element's removal in the delta. */
  private static final int REMOVAL_BYTES = 64;

  private final LayeredStore store;
  private final LayeredTree keys;
  private final LayeredTree sizes;
  private final LayeredTree elements;
  private final EngineCells cells;
  private final Deadlines deadlines;
  private long rows;
  private long shownKeys;
  private long lastNumber; // of collections
  private boolean isBlank = true;

  EngineRows(ReplicaStores stores) {
    this.store = new LayeredStore(stores);
    this.keys = store.tree(RowKind.KEY);
    this.sizes = store.tree(RowKind.SIZE);
    this.elements = store.tree(RowKind.ELEMENT);
    this.cells = new EngineCells(keys, sizes, elements);
    this.deadlines = new LayeredDeadlines(store);
  }

  /** Whether nothing was ever written, so that no store is needed. */
  public boolean isBlank() {
    return isBlank;
  }

  public long deltaBytes() {
    return store.deltaBytes();
  }

  /** See {@link LayeredStore#flushed}. */
  public void flushed(Delta delta) {
    store.flushed(delta);
  }

  /** The first two counters of the delta, and the last one, are those of the table. */
  Delta capture(long index, long tableKeys, long tableBytes, long withTtl) {
    return store.capture(
        index, List.of(tableKeys, tableBytes, rows, shownKeys, lastNumber, withTtl));
  }

  void restore(Delta delta) {
    store.restore(delta);
    deadlines.clear();
    rows = delta.counters().get(2);
    shownKeys = delta.counters().get(3);
    lastNumber = delta.counters().get(4);
    isBlank = false;
  }

  /** The number of keys that a scan returns at the time 0. */
  long shownKeys() {
    return shownKeys;
  }

  @Override
  public OrderedCells cells() {
    return cells;
  }

  @Override
  public Deadlines deadlines() {
    return deadlines;
  }

  @Override
  public @Nullable StoredValue put(Key key, List<Version> versions, @Nullable StoredValue row) {
    StoredValue before = cells.get(key.bytes().array());
    if (before == null && row == null) {
      return null;
    }
    if (TableKeys.isElement(key)) {
      Key collection = TableKeys.collection(key);
      CollectionSize old = size(collection.bytes());
      CollectionSize size =
          old.rows() == 0 ? new CollectionSize(++lastNumber) : size(collection.bytes());
      size.add(collection, before, -1);
      size.add(collection, row, 1);
      resize(collection, old, size);
      write(collection, size, row == null ? StoredValue.removal(key.bytes(), 0) : row);
    } else {
      Supplier<CollectionSize> size = () -> size(TableKeys.elements(TableKeys.owner(key)));
      shownKeys += shows(versions, size) - shows(VersionTable.versions(before), size);
      keys.write(row == null ? StoredValue.removal(key.bytes(), 0) : row);
      rows += (row == null ? 0 : 1) - (before == null ? 0 : 1);
    }
    isBlank = false;
    return before;
  }

  /** The heap gets the removed elements or the others, whichever are smaller. */
  @Override
  public void removeElements(
      Key collection, Predicate<StoredValue> which, Consumer<StoredValue> removed) {
    byte[] from = collection.bytes().array();
    byte[] to = TableKeys.endOf(collection).bytes().array();
    CollectionSize old = size(collection.bytes());
    CollectionSize less = size(collection.bytes());
    CollectionSize renumbered = new CollectionSize(lastNumber + 1);
    long[] leftOutweigh = {0};
    cells.scan(
        from,
        to,
        row -> {
          boolean goes = which.test(row);
          if (goes) {
            removed.accept(row);
          }
          (goes ? less : renumbered).add(collection, row, goes ? -1 : 1);
          leftOutweigh[0] += goes ? -REMOVAL_BYTES : BPlusTree.weight(row.cell());
          return true;
        });
    if (less.rows() == old.rows()) {
      return;
    }
    boolean byKey = leftOutweigh[0] > 0;
    List<StoredValue> changes = new ArrayList<>();
    if (renumbered.rows() > 0) {
      cells.scan(
          from,
          to,
          row ->
              which.test(row) != byKey
                  || changes.add(byKey ? StoredValue.removal(row.key(), 0) : row));
    }
    CollectionSize size = byKey ? less : renumbered;
    resize(collection, old, size);
    if (!byKey) {
      lastNumber++;
      store.removeCollection(old.number());
    }
    changes.forEach(change -> write(collection, size, change));
  }

  private CollectionSize size(Bytes collection) {
    return CollectionSize.of(sizes.get(collection.array()));
  }

  private void resize(Key collection, CollectionSize old, CollectionSize size) {
    if (Stream.of(CollectionType.values())
        .anyMatch(type -> (old.count(type.code()) == 0) != (size.count(type.code()) == 0))) {
      Key key = TableKeys.of(TableKeys.owner(collection));
      List<Version> versions = VersionTable.versions(keys.get(key.bytes().array()));
      shownKeys += shows(versions, () -> size) - shows(versions, () -> old);
    }
    sizes.write(size.toRow(collection.bytes()));
    rows += size.rows() - old.rows();
  }

  private void write(Key collection, CollectionSize size, StoredValue element) {
    byte[] key = EngineCells.inner(size.number(), collection.bytes(), element.key().array());
    if (element.isRemoval()) {
      elements.delete(key);
    } else {
      elements.write(element.as(Bytes.wrap(key), element.revision(), element.deadline()));
    }
  }

  /** Returns 1 if the key shows at the time 0, as in {@link KeyReader#visible}, or else 0. */
  private static int shows(List<Version> versions, Supplier<CollectionSize> size) {
    List<Version> visible = VisibleVersions.of(versions, WatchedTable.ALWAYS, false);
    if (!visible.isEmpty() && !visible.getFirst().isHeader()) {
      return 1;
    }
    Stream<CollectionType> types =
        VersionTable.isCancelled(versions)
            ? Stream.of(CollectionType.values())
            : visible.stream().map(header -> header.header().orElseThrow().type());
    return types.anyMatch(type -> size.get().count(type.code()) > 0) ? 1 : 0;
  }

  @Override
  public VersionTable.Contents view() {
    if (isBlank) {
      return VersionTable.Contents.of(new BPlusTree().view(), null);
    }
    LayeredStore.View view = store.view(0, List.of());
    return VersionTable.Contents.of(
        new EngineCells(
            view.rows(RowKind.KEY), view.rows(RowKind.SIZE), view.rows(RowKind.ELEMENT)),
        new VersionTable.Pinned(view, rows));
  }
}
