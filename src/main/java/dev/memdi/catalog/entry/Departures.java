package dev.memdi.catalog.entry;

import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;

/**
 * Remembers how nodes left the cluster, until later processes have their names. The membership
 * itself can't distinguish a stopped node from a dead one afterwards.
 */
public final class Departures {
  /** The way in which a node left. */
  public enum Departure {
    /** It was stopped gracefully, and is expected back. */
    STOPPED,
    /** It died, or others took it for dead. */
    DOWN,
    /** An operator removed it. */
    REMOVED
  }

  private final Set<NodeId> removed = new HashSet<>();
  private final Set<NodeId> stopped = new HashSet<>();

  public void follow(ClusterView view) {
    view.nodes().stream()
        .filter(ClusterView.Node::stopping)
        .forEach(node -> stopped.add(node.id()));
    forgetReplaced(stopped, view);
    forgetReplaced(removed, view);
  }

  private static void forgetReplaced(Set<NodeId> nodes, ClusterView view) {
    nodes.removeIf(
        id -> view.named(id.name()).filter(node -> !nodes.contains(node.id())).isPresent());
  }

  /** Operators removed these nodes. */
  public void removed(Collection<NodeId> nodes) {
    removed.addAll(nodes);
  }

  /** The way in which the last process of that name left. */
  public Departure of(String name) {
    if (contains(removed, name)) {
      return Departure.REMOVED;
    }
    return contains(stopped, name) ? Departure.STOPPED : Departure.DOWN;
  }

  private static boolean contains(Set<NodeId> nodes, String name) {
    return nodes.stream().anyMatch(id -> id.name().equals(name));
  }
}
