package dev.memdi.leaderless.core.replication;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The replica assignment that a partition should reach.
 *
 * @param nodes the names of the nodes that should have its replicas
 * @param members all nodes of the cluster, also those that are away; others never come back
 * @param zones the zone of each member that has one
 */
public record TargetAssignment(List<String> nodes, Set<String> members, Map<String, String> zones) {
  public TargetAssignment {
    nodes = List.copyOf(nodes);
    members = new TreeSet<>(members);
    zones = new TreeMap<>(zones);
  }

  /** Without zones. */
  public TargetAssignment(List<String> nodes, Set<String> members) {
    this(nodes, members, Map.of());
  }

  /** How many of the others are in the node's zone. A node without a zone is alone. */
  long neighbours(String node, List<String> others) {
    String zone = zones.get(node);
    return others.stream()
        .filter(other -> zone != null && !other.equals(node) && zone.equals(zones.get(other)))
        .count();
  }

  boolean isGone(String node) {
    return !members.contains(node);
  }
}
