package dev.memdi.leaderless.data;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Step;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.engine.EngineException;
import dev.memdi.leaderless.core.version.KeyTable;
import dev.memdi.leaderless.core.version.TableKeys;
import dev.memdi.leaderless.core.version.Version;
import dev.memdi.leaderless.core.version.VisibleVersions;
import dev.memdi.leaderless.wire.StatesCodec;
import dev.memdi.table.BPlusTree;
import dev.memdi.table.Deadlines;
import dev.memdi.table.HeapUse;
import dev.memdi.table.OrderedCells;
import dev.memdi.table.StoredValue;
import dev.memdi.table.layered.Delta;
import dev.memdi.table.layered.LayeredStore;
import dev.memdi.table.layered.ReplicaStores;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The keys of a partition, in the heap or in a storage engine. A row has all versions of a key. */
public sealed class VersionTable implements KeyTable permits WatchedTable {
  /** Learns by how much the contents of a partition's table have changed. */
  public interface Listener {
    /**
     * @param keys also those that have expired a moment ago
     * @param bytes the size of keys and values
     * @param heap what they take in memory
     */
    void changed(long keys, long bytes, long heap);

    default void ttlsChanged(long keys) {}
  }

  /** The usual upper bound for the size of a version, without its value. */
  private static final int BYTES_BESIDE = 48;

  /** Larger values go into their cell without a buffer between. */
  private static final int COPIED_ONCE = 1 << 20;

  private final Optional<ReplicaStores> stores;
  private final Listener listener;
  private final PublishedKeys published;
  private final VersionCache cache = new VersionCache();
  private TableRows rows;
  private View contents;
  private long keys;
  private long withTtl;
  private long bytes;
  private long heap;
  private long added;
  private int cancelledElements;

  /**
   * @param published for other threads. It stays empty with an engine, since its readers must not
   *     wait for the disk
   * @param stores empty for a table in the heap
   */
  public VersionTable(Listener listener, PublishedKeys published, Optional<ReplicaStores> stores) {
    this.listener = listener;
    this.published = published;
    this.stores = stores;
    this.rows = noRows(stores);
    this.contents = new Contents(rows.cells(), this::get, null);
  }

  private static TableRows noRows(Optional<ReplicaStores> stores) {
    return stores.isPresent()
        ? new EngineRows(stores.get())
        : new TreeRows(new BPlusTree(), new Deadlines.InTree());
  }

  @Override
  public boolean isInEngine() {
    return stores.isPresent();
  }

  /** The rows of a table in an engine, until it is cleared. */
  public EngineRows engineRows() {
    return (EngineRows) rows;
  }

  /** The present delta of a table in an engine. */
  public Delta capture(long index) {
    return engineRows().capture(index, keys, bytes, withTtl);
  }

  /** Gives an empty table the contents of a store, overlaid with its delta. */
  public void restore(Delta delta) {
    engineRows().restore(delta);
    cache.clear();
    changeTtls(delta.counters().size() > 5 ? delta.counters().get(5) : 0);
    change(delta.counters().get(0), delta.counters().get(1), 0);
  }

  /** Sets whether the changes come from the log, so that they are no news for watches. */
  public void setReplaying(boolean now) {}

  /** Reports the heap that a table in an engine takes. Its rows don't count. */
  public void setHeap(long now) {
    listener.changed(0, 0, now - heap);
    heap = now;
  }

  @Override
  public OptionalLong shownKeys() {
    return isInEngine() ? OptionalLong.of(engineRows().shownKeys()) : OptionalLong.empty();
  }

  @Override
  public List<Version> get(Key key) {
    List<Version> known = cache.get(key);
    if (known != null) {
      return known;
    }
    List<Version> versions = versions(rows.cells().get(key.bytes().array()));
    cache.put(key, versions);
    return versions;
  }

  @Override
  public long size(Key key) {
    return cache.get(key) == null
        ? bytesOf(rows.cells().get(key.bytes().array()))
        : KeyTable.super.size(key);
  }

  static List<Version> versions(@Nullable StoredValue stored) {
    return stored == null ? List.of() : versions(stored, StatesCodec::readVersions);
  }

  private static List<Version> versions(
      StoredValue stored, Function<ByteReader, List<Version>> codec) {
    try {
      return codec.apply(stored.reader());
    } catch (MalformedBytesException e) {
      throw EngineException.damage("the versions of a key are unreadable: " + e.getMessage(), e);
    }
  }

  @Override
  public void put(Key key, List<Version> versions) {
    byte[] raw = key.bytes().array();
    StoredValue after = versions.isEmpty() ? null : stored(key, versions);
    StoredValue before = rows.put(key, versions, after);
    cache.put(key, versions);
    if (before != null && before.hasDeadline()) {
      rows.deadlines().remove(raw, before.deadline());
      changeTtls(TableKeys.isElement(key) ? 0 : -1);
    }
    if (after != null && after.hasDeadline()) {
      rows.deadlines().add(raw, after.deadline());
      changeTtls(TableKeys.isElement(key) ? 0 : 1);
    }
    if (!isInEngine() && TableKeys.isElement(key)) {
      cancelledElements += isCancelled(versions) ? 1 : 0;
      cancelledElements -= cancelledElements > 0 && isCancelled(versions(before)) ? 1 : 0;
    }
    added += isInEngine() ? 0 : heapOf(after);
    int counted = TableKeys.isElement(key) ? 0 : 1;
    change(
        (after == null ? 0 : counted) - (before == null ? 0 : counted),
        bytesOf(after) - bytesOf(before),
        heapOf(after) - heapOf(before));
  }

  @Override
  public void removeElements(Key collection, BiPredicate<Key, Supplier<List<Version>>> which) {
    long[] less = {0, 0};
    rows.removeElements(
        collection,
        stored -> which.test(new Key(stored.key()), () -> versions(stored)),
        stored -> {
          less[0] += bytesOf(stored);
          less[1] += heapOf(stored);
          cancelledElements -= cancelledElements > 0 && isCancelled(versions(stored)) ? 1 : 0;
        });
    if (less[1] > 0) {
      cache.clear();
      change(0, -less[0], -less[1]);
    }
  }

  /**
   * Encodes a row, with the earliest deadline of its versions. The revision field holds the size of
   * the key or element, and of its values.
   */
  private static StoredValue stored(Key key, List<Version> versions) {
    int values = 0;
    for (Version version : versions) {
      values += version.value().length();
    }
    int beside = BYTES_BESIDE * (versions.size() + 1);
    boolean isLarge = values > COPIED_ONCE;
    ByteWriter out = isLarge ? ByteWriter.inPieces(beside) : new ByteWriter(values + beside);
    StatesCodec.write(versions, out);
    long deadline = VisibleVersions.deadline(versions);
    int size = TableKeys.isSecret(key) ? 0 : TableKeys.length(key) + values;
    return isLarge
        ? StoredValue.of(key.bytes(), out.pieces(), size, deadline)
        : StoredValue.of(key.bytes(), out, size, deadline);
  }

  static boolean isCancelled(List<Version> versions) {
    return !versions.isEmpty() && versions.stream().allMatch(Version::isCancelled);
  }

  @Override
  public boolean hasCancelledElements() {
    return cancelledElements > 0;
  }

  private static long bytesOf(@Nullable StoredValue stored) {
    return stored == null ? 0 : stored.revision();
  }

  private static long heapOf(@Nullable StoredValue stored) {
    return stored == null ? 0 : HeapUse.of(stored);
  }

  private void changeTtls(long more) {
    withTtl += more;
    listener.ttlsChanged(more);
  }

  private void change(long moreKeys, long moreBytes, long moreInRows) {
    long moreHeap = isInEngine() ? 0 : moreInRows;
    keys += moreKeys;
    bytes += moreBytes;
    heap += moreHeap;
    listener.changed(moreKeys, moreBytes, moreHeap);
    if (!isInEngine()) {
      published.changed(this::view);
    }
  }

  @Override
  public long addedBytes() {
    return added;
  }

  @Override
  public long removedBytes() {
    return isInEngine() ? 0 : added - heap;
  }

  @Override
  public long nextDeadline() {
    return rows.deadlines().next();
  }

  @Override
  public List<Key> due(long now, Predicate<Key> which, int limit) {
    List<Key> due = new ArrayList<>();
    rows.deadlines()
        .due(
            now,
            bytes -> {
              Key key = new Key(Bytes.wrap(bytes));
              if (which.test(key)) {
                due.add(key);
              }
              return due.size() < limit;
            });
    return due;
  }

  /** A store stays on disk, since a snapshot may name it. No flush may be in progress. */
  @Override
  public void clear() {
    stores.ifPresent(present -> present.abandon(false));
    rows = noRows(stores);
    contents = new Contents(rows.cells(), this::get, null);
    cache.clear();
    cancelledElements = 0;
    setHeap(0);
    changeTtls(-withTtl);
    change(-keys, -bytes, 0);
  }

  @Override
  public View contents() {
    if (!isInEngine()) {
      published.asked(this::view);
    }
    return contents;
  }

  @Override
  public View view() {
    return rows.view();
  }

  @Override
  public void endChanges() {}

  @Override
  public void explain(Step.Alter command) {}

  /** A view of a storage engine, and the number of its rows. */
  record Pinned(LayeredStore.View view, long rows) {}

  record Contents(OrderedCells cells, Function<Key, List<Version>> reader, @Nullable Pinned pinned)
      implements View {
    static Contents of(OrderedCells cells, @Nullable Pinned pinned) {
      return new Contents(cells, key -> versions(cells.get(key.bytes().array())), pinned);
    }

    @Override
    public List<Version> get(Key key) {
      return reader.apply(key);
    }

    @Override
    public long count(Bytes elements) {
      return cells.count(elements.array());
    }

    @Override
    public long weight(Bytes elements) {
      return cells.totalWeight(elements.array());
    }

    @Override
    public void select(Bytes elements, long[] ranks, Visitor visitor) {
      cells.select(elements.array(), ranks, decoding(visitor));
    }

    @Override
    public void scan(Bytes from, boolean inclusive, Visitor visitor) {
      cells.scan(
          inclusive ? from.array() : OrderedCells.after(from.array()), null, decoding(visitor));
    }

    @Override
    public void scanKeys(Bytes from, boolean inclusive, Visitor visitor) {
      cells.scan(
          inclusive ? from.array() : OrderedCells.after(from.array()),
          null,
          stored ->
              visitor.visit(
                  new Key(stored.key()), versions(stored, StatesCodec::readWithoutValues)));
    }

    @Override
    public void scanPrefix(Bytes prefix, Bytes from, Visitor visitor) {
      cells.scan(from.array(), OrderedCells.behind(prefix.array()), decoding(visitor));
    }

    private static BPlusTree.Visitor decoding(Visitor visitor) {
      return stored -> visitor.visit(new Key(stored.key()), versions(stored));
    }

    @Override
    public void checkScanned(long keys) {
      if (pinned != null && keys != pinned.rows()) {
        throw EngineException.damage(
            "the store has %d rows instead of %d".formatted(keys, pinned.rows()), null);
      }
    }

    @Override
    public void release() {
      if (pinned != null) {
        pinned.view().release();
      }
    }
  }
}
