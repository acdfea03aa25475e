package dev.memdi.placement;

import dev.memdi.api.Key;
import dev.memdi.catalog.entry.ClusterCatalog;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * When the catalog's nodes and seats were changed, by the time of the present balancer.
 *
 * <p>Whoever changes an entry notes the time of its own clock. That may be wrong, or be set while
 * the balancer works. So a change counts from when the balancer sees it. Only for changes that were
 * there when it started does it rely on what was noted.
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
