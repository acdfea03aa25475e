package dev.memdi.store.eviction;

import dev.memdi.api.Database;
import dev.memdi.api.Key;

/** Counts the keys that commands have found, and those that they have not. */
public interface LookupCounter {
  void lookedUp(long hits, long misses);

  /** memdi's own keys do not count. */
  default void lookedUp(Key key, boolean exists) {
    if (Database.of(key) != Database.SCRIPTS) {
      lookedUp(exists ? 1 : 0, exists ? 0 : 1);
    }
  }
}
