package dev.memdi.catalog;

import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.catalog.entry.ClusterCatalog;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Finds the processes that ended without a graceful stop, and the time at which each stopped
 * answering. Every node keeps track, because the catalog's leader may be the one that crashes.
 */
final class Crashes {
  /** What this node has seen of a process of the cluster. */
  private static final class Seen {
    boolean isSilent;
    long silentSince;
    boolean hasEnded;
    boolean wasStopped;

    void fallSilent(long epochMillis) {
      silentSince = isSilent ? silentSince : epochMillis;
      isSilent = true;
    }
  }

  private final Map<NodeId, Seen> processes = new TreeMap<>();
  private ClusterView view = ClusterView.EMPTY;

  /** Updates the processes from a view, and forgets those that the catalog has dropped too. */
  void follow(ClusterView changed, ClusterCatalog catalog, long epochMillis) {
    view = changed;
    processes.keySet().removeIf(id -> view.node(id).isEmpty() && !catalog.has(id));
    for (ClusterView.Node node : view.nodes()) {
      processes.computeIfAbsent(node.id(), _ -> new Seen()).wasStopped |= node.stopping();
    }
    processes.forEach((id, seen) -> {
      if (!view.reaches(id) || view.reach().silent().contains(id)) {
        seen.fallSilent(epochMillis);
      } else if (!seen.hasEnded) {
        seen.isSilent = false;
      }
    });
  }

  /** That process has certainly ended. */
  void ended(NodeId process, long epochMillis) {
    Seen seen = processes.get(process);
    if (seen != null) {
      seen.hasEnded = true;
      seen.fallSilent(epochMillis);
    }
  }

  /**
   * The crashed processes, with the times of their crashes. Silence alone may be a network
   * partition. So a silent process counts only after another one has taken its name, or after the
   * cluster has dropped it.
   *
   * @param isSettled false if the view is so new that it may lack a live node
   */
  SortedMap<NodeId, Long> found(boolean isSettled) {
    SortedMap<NodeId, Long> found = new TreeMap<>();
    processes.forEach((id, seen) -> {
      boolean isReplaced =
          view.named(id.name()).map(ClusterView.Node::id).filter(view::reaches).stream()
              .anyMatch(other -> !other.equals(id));
      boolean isOver = isReplaced || (isSettled && view.node(id).isEmpty());
      if (seen.isSilent && !seen.wasStopped && (seen.hasEnded || isOver)) {
        found.put(id, seen.silentSince);
      }
    });
    return found;
  }
}
