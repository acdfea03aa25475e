package dev.memdi.leaderless.core;

import dev.memdi.api.Key;
import dev.memdi.leaderless.core.version.DotSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The changes of a replica since its log was last written. Of a key that has changed several times,
 * the log gets the last state.
 */
public final class UnsavedChanges {
  private final PartitionState state;
  private final List<StoredChange> changes = new ArrayList<>();
  private final Map<Key, DotSet> keys = new TreeMap<>();

  public UnsavedChanges(PartitionState state) {
    this.state = state;
  }

  /** Adds local writes. */
  public void add(Map<Key, DotSet> writes) {
    writes.forEach((key, dots) -> keys.merge(key, dots, DotSet::union));
  }

  /** Adds states that are about to be merged, except those that bring nothing new. */
  public void addNext(Put put) {
    for (Put.Item item : put.items()) {
      boolean isKnown =
          state.versionVector().containsAll(item.brings())
              && state.get(item.key()).hasSameVersions(item.state());
      if (!isKnown) {
        keys.merge(item.key(), item.brings(), DotSet::union);
      }
    }
  }

  /** Adds a page that is about to be merged. It depends on all earlier changes. */
  public void addNext(Page page) {
    closeKeys();
    changes.add(new StoredChange.Synced(page));
  }

  private void closeKeys() {
    if (!keys.isEmpty()) {
      state.statesOf(keys).forEach(put -> changes.add(new StoredChange.Keys(put)));
      keys.clear();
    }
  }

  /** The number of changes that hold values: pages, and the states before them. */
  public int size() {
    return changes.size();
  }

  public boolean isEmpty() {
    return changes.isEmpty() && keys.isEmpty();
  }

  /** The changes since the last call. */
  public List<StoredChange> take() {
    closeKeys();
    List<StoredChange> taken = new ArrayList<>(changes);
    changes.clear();
    return taken;
  }
}
