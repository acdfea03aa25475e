package dev.memdi.store.transaction;

import dev.memdi.api.Key;
import dev.memdi.table.Elements;
import dev.memdi.table.StoredValue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The keys that a coordinator's batches in flight have written, for the run of its next batch. That
 * run changes their collections in place. So if it is discarded, these writes are useless too.
 */
public final class UncommittedWrites {
  /** The last write of a key. If it has elements, they are in {@code elements}. */
  record Version(BatchId writer, StoredValue stored, @Nullable Elements elements) {}

  private final Map<Key, Version> versions = new HashMap<>();

  /** Adds the writes of a run in that table, and returns their keys. */
  public List<Key> add(BatchId batch, List<ShardEffects.KeyWrite> writes, MergedTable table) {
    List<Key> keys = new ArrayList<>(writes.size());
    for (ShardEffects.KeyWrite write : writes) {
      StoredValue stored = write.stored();
      Key key = new Key(stored.key());
      boolean hasElements = !stored.isRemoval() && stored.hasElements();
      versions.put(key, new Version(batch, stored, hasElements ? table.elementsOf(key) : null));
      keys.add(key);
    }
    return keys;
  }

  /** Removes the writes of a committed batch, since the shard's table has them now. */
  public void remove(BatchId batch, List<Key> keys) {
    for (Key key : keys) {
      versions.computeIfPresent(key, (_, last) -> last.writer.equals(batch) ? null : last);
    }
  }

  public boolean contains(Key key) {
    return versions.containsKey(key);
  }

  @Nullable Version get(Key key) {
    return versions.get(key);
  }
}
