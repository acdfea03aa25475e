package dev.memdi.node;

import dev.memdi.api.ClusterView;
import dev.memdi.api.feature.Feature;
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

  /** This node yields to an earlier release that joins later, since that one holds data. */
  void viewChanged(ClusterView view) {
    for (ClusterView.Node node : view.nodes()) {
      if (!isOver && !Feature.WITHOUT_DATA.isOn(node) && view.reaches(node.id())) {
        stop(
            "%s runs an earlier release, which would give it replicas. Upgrade all nodes first"
                .formatted(node.id().name()));
      }
    }
  }

  /** Replicas in memory or in a database leave no directory that the start could refuse. */
  void catalogChanged(ClusterCatalog catalog) {
    if (!isOver && NodeEntries.mayHaveReplicas(catalog.node(name))) {
      stop(
          ("the cluster counts on replicas of %1$s. Drain it first: start it with holds-data = on,"
                  + " and run memdi drain %1$s --wait")
              .formatted(name));
    }
  }

  private void stop(String why) {
    isOver = true;
    stop.accept("memdi.node.holds-data is off, but " + why);
  }
}
