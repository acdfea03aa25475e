package dev.memdi.store.transaction;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.Database;
import dev.memdi.api.HashSlot;
import dev.memdi.api.Key;
import dev.memdi.table.Elements;
import dev.memdi.table.StoredValue;
import dev.memdi.table.Table;
import dev.memdi.table.WritableTable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The keys of all shards as one table, for one run of a batch. It notes the revision of each key
 * that is touched. Its changes reach no shard. A key that has expired counts as absent.
 */
public final class MergedTable implements WritableTable {
  private static final int BYTES_PER_KEY = 48;

  /** Copies of the shards of a keyspace. */
  public interface Shards {
    int count();

    /** The same copy each time; null if the run can't use the shard. It then counts as empty. */
    @Nullable Table copy(int shard);

    /** The same time for the whole run. */
    long shardTime(int shard);
  }

  private final Shards shards;
  private final MergedElements elements = new MergedElements();
  private final Map<Key, StoredValue> touched = new HashMap<>(); // with removals for absent keys
  private final SortedMap<Integer, Map<Key, Long>> revisions = new TreeMap<>();
  private boolean listed;
  private long bytes;
  private long visited;

  public MergedTable(Shards shards) {
    this.shards = shards;
  }

  public int shardOf(Key key) {
    return HashSlot.shardOf(HashSlot.of(key), shards.count());
  }

  public long shardTime(Key key) {
    return shards.shardTime(shardOf(key));
  }

  /** By shard, the keys that were touched, with the revisions that they had; 0 if absent. */
  public SortedMap<Integer, Map<Key, Long>> revisions() {
    return revisions;
  }

  /** Whether keys were listed, so that the run depends on all keys of all shards. */
  public boolean wasListed() {
    return listed;
  }

  /** About how many keys all listings have read. */
  public long visited() {
    return visited;
  }

  /** An upper bound for the size of the touched keys and of all changes. */
  public long bytes() {
    return bytes + elements.writtenBytes();
  }

  /** The write that gives a key in its shard the state that it has here. */
  public ShardEffects.KeyWrite writeOf(Key key, List<Cause> causes) {
    StoredValue stored = Objects.requireNonNull(touched.get(key));
    return !stored.isRemoval() && stored.isCollection()
        ? elements.writeOf(stored, causes)
        : new ShardEffects.KeyWrite(stored, causes, false, List.of());
  }

  /** The first keys with a prefix, in order, within the database of the prefix. */
  public List<Key> names(Bytes prefix, Optional<Key> after, int limit) {
    listed = true;
    visited += touched.size() / 8; // these are in memory, and most are passed over
    List<Key> names = new ArrayList<>();
    for (int shard = 0; shard < shards.count(); shard++) {
      Table copy = shards.copy(shard);
      if (copy != null) {
        revisions.putIfAbsent(shard, new LinkedHashMap<>());
        long time = shards.shardTime(shard);
        long enough = (long) names.size() + limit;
        copy.scan(
            prefix,
            after.orElse(null),
            stored -> {
              visited++;
              Key key = new Key(stored.key());
              return stored.isDue(time)
                  || touched.containsKey(key)
                  || (names.add(key) && names.size() < enough);
            });
      }
    }
    touched.forEach((key, stored) -> {
      if (!stored.isRemoval()
          && key.bytes().startsWith(prefix)
          && Database.of(key) == Database.of(new Key(prefix))
          && after.filter(last -> last.compareTo(key) >= 0).isEmpty()) {
        names.add(key);
      }
    });
    return names.stream().sorted().limit(limit).toList();
  }

  @Override
  public @Nullable StoredValue get(Key key) {
    StoredValue stored = touched.get(key);
    if (stored == null) {
      stored = load(key);
      touched.put(key, stored);
    }
    return stored.isRemoval() ? null : stored;
  }

  private StoredValue load(Key key) {
    int shard = shardOf(key);
    Table copy = shards.copy(shard);
    if (copy == null) {
      return StoredValue.removal(key.bytes(), 0);
    }
    StoredValue stored = copy.get(key);
    if (stored == null || stored.isDue(shards.shardTime(shard))) {
      stored = StoredValue.removal(key.bytes(), 0);
    } else if (stored.isCollection()) {
      stored = stored.withNumber(elements.add(copy.elements(), stored.number()));
    }
    revisions.computeIfAbsent(shard, _ -> new LinkedHashMap<>()).put(key, stored.revision());
    bytes += BYTES_PER_KEY + 2L * key.bytes().length();
    return stored;
  }

  @Override
  public @Nullable StoredValue put(byte[] name, StoredValue stored) {
    Key key = new Key(Bytes.wrap(name));
    StoredValue before = get(key);
    touched.put(key, stored);
    bytes += BYTES_PER_KEY + stored.length();
    return before;
  }

  @Override
  public @Nullable StoredValue remove(Key key) {
    return put(key.bytes().array(), StoredValue.removal(key.bytes(), 0));
  }

  @Override
  public Elements elements() {
    return elements;
  }

  /** Nothing expires during a run. */
  @Override
  public long nextDeadline() {
    return StoredValue.NO_DEADLINE;
  }

  @Override
  public List<Key> due(long shardTime, int limit) {
    return List.of();
  }
}
