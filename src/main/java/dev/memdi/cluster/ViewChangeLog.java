package dev.memdi.cluster;

import dev.memdi.api.ClusterView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.event.Level;

/** Describes changes of the view as log lines. */
final class ViewChangeLog {
  /** One line of the log. */
  record Line(Level level, String text) {}

  private ViewChangeLog() {}

  static List<Line> between(ClusterView before, ClusterView after) {
    List<Line> lines = new ArrayList<>();
    for (ClusterView.Node node : after.nodes()) {
      Optional<ClusterView.Node> earlier = before.node(node.id());
      boolean wasReachable = earlier.map(ClusterView.Node::reachable).orElse(true);
      boolean wasLeaving = earlier.map(ClusterView.Node::leaving).orElse(false);
      if (earlier.isEmpty()) {
        lines.add(line(Level.INFO, node, "joined the cluster"));
      }
      if (wasReachable && !node.reachable()) {
        // A node that joins also learns of processes that ended before, and leaving ones do end.
        boolean isExpected = earlier.isEmpty() || node.leaving();
        lines.add(line(isExpected ? Level.INFO : Level.WARN, node, "is unreachable"));
      }
      if (!wasReachable && node.reachable()) {
        lines.add(line(Level.INFO, node, "is reachable again"));
      }
      if (!wasLeaving && node.leaving()) {
        lines.add(line(Level.INFO, node, "is leaving the cluster"));
      }
    }
    for (ClusterView.Node node : before.nodes()) {
      if (after.node(node.id()).isEmpty()) {
        lines.add(line(Level.INFO, node, "is no longer in the cluster"));
      }
    }
    lines.addAll(duplicateNames(after));
    return lines;
  }

  private static Line line(Level level, ClusterView.Node node, String what) {
    return new Line(level, "node " + node.id() + " (" + node.address() + ") " + what);
  }

  /** Errors for names that several nodes use. */
  private static List<Line> duplicateNames(ClusterView view) {
    Map<String, ClusterView.Node> byName = new HashMap<>();
    List<Line> complaints = new ArrayList<>();
    for (ClusterView.Node node : view.nodes()) {
      ClusterView.Node other = byName.put(node.id().name(), node);
      if (other != null) {
        String advice =
            "give them different names (memdi.node.name); if one is an old incarnation of the other,"
                + " remove it";
        String what =
            "has the same name as %s (%s): %s".formatted(other.id(), other.address(), advice);
        complaints.add(line(Level.ERROR, node, what));
      }
    }
    return complaints;
  }
}
