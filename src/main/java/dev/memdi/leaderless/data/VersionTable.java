package dev.memdi.leaderless.data;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.leaderless.core.version.KeyTable;
import dev.memdi.leaderless.core.version.TableKeys;
import dev.memdi.leaderless.core.version.Version;
import dev.memdi.leaderless.core.version.VisibleVersions;
import dev.memdi.leaderless.wire.StatesCodec;
import dev.memdi.table.BPlusTree;
import dev.memdi.table.Deadlines;
import dev.memdi.table.HeapUse;
import dev.memdi.table.RankedCells;
import dev.memdi.table.StoredValue;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The keys of a partition in the tree that shards use too. A key's value has all its versions. */
public sealed class VersionTable implements KeyTable permits WatchedTable {
  /** Learns by how much the contents of a partition's table have changed. */
  public interface Listener {
    /**
     * @param keys also those that have expired a moment ago
     * @param bytes the size of keys and values
     * @param heap what they take in memory
     */
    void changed(int keys, long bytes, long heap);
  }

  /** The usual upper bound for the size of a version, without its value. */
  private static final int BYTES_BESIDE = 48;

  private final BPlusTree tree = new BPlusTree();
  private final Deadlines deadlines = new Deadlines();
  private final Listener listener;
  private final PublishedKeys published;
  private final VersionCache cache = new VersionCache();
  private final View contents = new Contents(tree, this::get);
  private long bytes;
  private long heap;
  private int cancelledElements;

  /**
   * @param published for other threads
   */
  public VersionTable(Listener listener, PublishedKeys published) {
    this.listener = listener;
    this.published = published;
  }

  @Override
  public List<Version> get(Key key) {
    List<Version> known = cache.get(key);
    if (known != null) {
      return known;
    }
    List<Version> versions = versions(tree.get(key.bytes().array()));
    cache.put(key, versions);
    return versions;
  }

  private static List<Version> versions(@Nullable StoredValue stored) {
    return stored == null ? List.of() : StatesCodec.readVersions(stored.reader());
  }

  @Override
  public void put(Key key, List<Version> versions) {
    byte[] raw = key.bytes().array();
    StoredValue after = versions.isEmpty() ? null : stored(key, versions);
    StoredValue before = after == null ? tree.remove(raw) : tree.put(after);
    cache.put(key, versions);
    if (before != null && before.hasDeadline()) {
      deadlines.remove(raw, before.deadline());
    }
    if (after != null && after.hasDeadline()) {
      deadlines.add(raw, after.deadline());
    }
    if (TableKeys.isElement(key)) {
      cancelledElements += isCancelled(versions) ? 1 : 0;
      cancelledElements -= cancelledElements > 0 && isCancelled(versions(before)) ? 1 : 0;
    }
    int counted = TableKeys.isElement(key) ? 0 : 1;
    change(
        (after == null ? 0 : counted) - (before == null ? 0 : counted),
        bytesOf(after) - bytesOf(before),
        heapOf(after) - heapOf(before));
  }

  @Override
  public void removeElements(Key collection, BiPredicate<Key, Supplier<List<Version>>> which) {
    byte[] from = collection.bytes().array();
    List<StoredValue> left = new ArrayList<>();
    long[] less = {0, 0};
    tree.scan(
        from,
        false,
        stored -> {
          Key key = new Key(stored.key());
          boolean isIn = key.bytes().startsWith(collection.bytes());
          if (isIn && which.test(key, () -> versions(stored))) {
            less[0] += bytesOf(stored);
            less[1] += heapOf(stored);
            cancelledElements -= cancelledElements > 0 && isCancelled(versions(stored)) ? 1 : 0;
          } else if (isIn) {
            left.add(stored);
          }
          return isIn;
        });
    if (less[1] > 0) {
      cache.clear();
      tree.removeRange(from, TableKeys.endOf(collection).bytes().array());
      left.forEach(tree::put);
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
    ByteWriter out = new ByteWriter(values + BYTES_BESIDE * (versions.size() + 1));
    StatesCodec.write(versions, out);
    long deadline = VisibleVersions.deadline(versions);
    int size = TableKeys.isSecret(key) ? 0 : TableKeys.length(key) + values;
    return StoredValue.of(key.bytes(), out, size, deadline);
  }

  private static boolean isCancelled(List<Version> versions) {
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

  private void change(int moreKeys, long moreBytes, long moreHeap) {
    bytes += moreBytes;
    heap += moreHeap;
    listener.changed(moreKeys, moreBytes, moreHeap);
    published.changed(this::view);
  }

  @Override
  public long nextDeadline() {
    return deadlines.next();
  }

  @Override
  public List<Key> due(long now, Predicate<Key> which, int limit) {
    List<Key> due = new ArrayList<>();
    deadlines.due(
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

  @Override
  public void clear() {
    int keys = Math.toIntExact(tree.rank(TableKeys.ELEMENTS.array()));
    tree.clear();
    cache.clear();
    deadlines.clear();
    cancelledElements = 0;
    change(-keys, -bytes, -heap);
  }

  @Override
  public View contents() {
    published.asked(this::view);
    return contents;
  }

  @Override
  public View view() {
    RankedCells cells = tree.view();
    return new Contents(cells, key -> versions(cells.get(key.bytes().array())));
  }

  private record Contents(RankedCells cells, Function<Key, List<Version>> reader) implements View {
    @Override
    public List<Version> get(Key key) {
      return reader.apply(key);
    }

    @Override
    public long rank(Bytes from) {
      return cells.rank(from.array());
    }

    @Override
    public long weightOf(long rank) {
      return cells.weightOf(rank);
    }

    @Override
    public void scan(long rank, Visitor visitor) {
      cells.scan(rank, stored -> visitor.visit(new Key(stored.key()), versions(stored)));
    }

    @Override
    public void scan(Bytes from, boolean inclusive, Visitor visitor) {
      cells.scan(
          from.array(),
          inclusive,
          stored -> visitor.visit(new Key(stored.key()), versions(stored)));
    }
  }
}
