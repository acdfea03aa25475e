package dev.memdi.placement;

import dev.memdi.api.Key;
import dev.memdi.catalog.entry.ClusterCatalog;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The times at which the catalog's nodes and assignments changed, by the current balancer's clock.
 *
 * <p>The node that changes an entry stores the time of its own clock, which may be wrong or may
 * jump. So a change counts from when the balancer sees it. The stored time is used only for changes
 * from before the balancer started.
 */
final class ChangeTimes {
  private record Change(long noted, long at) {}

  private final Map<Key, Change> changes = new HashMap<>();

  /**
   * @param catalog the one that the balancer starts with
   */
  ChangeTimes(ClusterCatalog catalog) {
    for (String prefix : List.of(ClusterCatalog.NODE, ClusterCatalog.SHARD)) {
      catalog
          .startingWith(prefix)
          .forEach((key, stored) -> {
            long noted = stored.entry().number(PlacementEntries.SINCE);
            changes.put(key, new Change(noted, noted));
          });
    }
  }

  /**
   * When an entry was changed.
   *
   * @param noted the time in the entry
   */
  long of(Key key, long noted, long now) {
    return changes.compute(
            key,
            (_, known) -> known != null && known.noted == noted ? known : new Change(noted, now))
        .at;
  }
}
