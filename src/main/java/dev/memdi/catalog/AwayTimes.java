package dev.memdi.catalog;

import dev.memdi.catalog.entry.CatalogEntry;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.NodeEntries;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/**
 * For how long nodes that operators remove have been away. It counts from when this node learned
 * that, because the clock of the node that wrote it to the catalog may be hours off.
 */
final class AwayTimes {
  private static final long RESTART_NANOS = TimeUnit.MINUTES.toNanos(2);

  /**
   * @param noted the time in the catalog, which distinguishes one absence from the next
   */
  private record Absence(String noted, long seenAt) {}

  private final Map<String, Absence> absences = new HashMap<>();

  /**
   * Updates the absent nodes from the catalog.
   *
   * @param now by a monotonic clock
   */
  void follow(ClusterCatalog catalog, long now) {
    Map<String, CatalogEntry> away = catalog.nodes();
    away.values().removeIf(node -> !NodeEntries.isLeaving(node) || NodeEntries.isIn(node));
    absences.keySet().retainAll(away.keySet());
    away.forEach((name, node) -> {
      String noted = node.field("since");
      Absence known = absences.get(name);
      if (known == null || !known.noted.equals(noted)) {
        absences.put(name, new Absence(noted, now));
      }
    });
  }

  /**
   * The nodes that have been away for so long that their removal completes without them. Before
   * that, a process may only be restarting, and would rejoin as a node that no command removes.
   */
  Set<String> lost(ClusterCatalog catalog, long now) {
    Set<String> lost = new TreeSet<>();
    absences.forEach((name, absence) -> {
      if (now - absence.seenAt >= RESTART_NANOS && NodeEntries.isDrained(catalog.node(name))) {
        lost.add(name);
      }
    });
    return lost;
  }
}
