package dev.memdi.store;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.store.history.Causes;
import dev.memdi.store.transaction.BatchId;
import dev.memdi.store.transaction.ShardEffects;
import dev.memdi.table.Table;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Removes the keys that a batch has flushed from a shard that it has locked whole. Each log entry
 * removes one page, so that a storage engine can take the removals in between.
 */
final class FlushSweep {
  /** The bounds of a page. Replicas must agree on them, so they are no settings. */
  static final int MAX_KEYS = 4096;

  private static final long MAX_BYTES = 16 << 20;

  final BatchId id;
  private final List<Bytes> prefixes;

  /** The batch's writes deal with these. It may have moved their elements to another key. */
  private final Set<Key> written = new HashSet<>();

  /** Only saves passing an engine's tombstones again, so a snapshot need not have it. */
  private final Map<Bytes, Key> lastRemoved = new HashMap<>();

  private long bytes; // of the current page

  FlushSweep(BatchId id, ShardEffects effects) {
    this.id = id;
    this.prefixes = effects.flushed();
    effects.writes().forEach(write -> written.add(new Key(write.stored().key())));
  }

  /** Returns whether more keys may be left. */
  boolean removePage(Table table, WriteTransaction transaction) {
    bytes = 0;
    int removed = 0;
    for (Bytes prefix : prefixes) {
      List<Key> keys = new ArrayList<>();
      int max = MAX_KEYS - removed;
      table.scan(
          prefix,
          lastRemoved.get(prefix),
          stored -> {
            Key key = new Key(stored.key());
            if (!written.contains(key)) {
              keys.add(key);
              bytes += stored.length();
            }
            return keys.size() < max && bytes < MAX_BYTES;
          });
      for (Key key : keys) {
        transaction.remove(key, Causes.DELETE);
        lastRemoved.put(prefix, key);
      }
      removed += keys.size();
      if (removed == MAX_KEYS || bytes >= MAX_BYTES) {
        return true;
      }
    }
    return false;
  }
}
