package dev.memdi.node;

import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.NodeEntries;
import java.util.function.Consumer;

/** Stops a node without data if its cluster would take it for one that has replicas. */
final class WithoutDataCheck {
  private final String name;
  private final Consumer<String> stop;
  private boolean isOver;

  /**
   * @param stop stops this node, for that reason
   */
  WithoutDataCheck(String name, boolean holdsData, Consumer<String> stop) {
    this.name = name;
    this.stop = stop;
    this.isOver = holdsData;
  }

  /** Replicas in memory or in a database leave no directory that the start could refuse. */
  void catalogChanged(ClusterCatalog catalog) {
    if (!isOver && NodeEntries.mayHaveReplicas(catalog.node(name))) {
      isOver = true;
      stop.accept(
          ("memdi.node.holds-data is off, but the cluster counts on replicas of %1$s. Drain it"
                  + " first: start it with holds-data = on, and run memdi drain %1$s --wait")
              .formatted(name));
    }
  }
}
