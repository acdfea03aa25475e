package dev.memdi.leaderless.core;

import dev.memdi.api.Key;
import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.core.version.TableKeys;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/**
 * The keys of writes that another replica lacks, to be sent in pieces. As in {@link Put#divided}, a
 * piece does not speak of the writes of those that come later.
 */
public final class MissedKeys {
  private final PartitionState state;
  private final Iterator<Map.Entry<Key, DotSet>> deletions; // of collections, a message for each
  private final Iterator<Map.Entry<Key, DotSet>>
      keys; // their causal contexts may include the deletions
  private final long maxBytes;
  private DotSet later;

  /**
   * @param keys each with all of its writes that are missing, in the order of the first ones
   * @param maxBytes the size at which a piece ends
   */
  MissedKeys(PartitionState state, Map<Key, DotSet> keys, DotSet missing, long maxBytes) {
    this.state = state;
    this.deletions =
        keys.entrySet().stream().filter(each -> TableKeys.isDeletion(each.getKey())).iterator();
    this.keys =
        keys.entrySet().stream().filter(each -> !TableKeys.isDeletion(each.getKey())).iterator();
    this.later = missing;
    this.maxBytes = maxBytes;
  }

  public boolean isOver() {
    return !deletions.hasNext() && !keys.hasNext();
  }

  /** At most {@code limit} keys, and about as much as a message should have. */
  public Put next(int limit) {
    if (deletions.hasNext()) {
      Map.Entry<Key, DotSet> next = deletions.next();
      later = later.without(next.getValue());
      return state.statesOf(Map.of(next.getKey(), next.getValue())).getFirst();
    }
    List<Put.Item> items = new ArrayList<>();
    DotSet brings = DotSet.NONE;
    long bytes = 0;
    while (keys.hasNext() && items.size() < limit && bytes < maxBytes) {
      Map.Entry<Key, DotSet> next = keys.next();
      items.add(state.item(next.getKey(), next.getValue()));
      brings = brings.union(next.getValue());
      bytes += items.getLast().bytes();
    }
    later = later.without(brings);
    return new Put(state.versionVector().without(later), items);
  }
}
