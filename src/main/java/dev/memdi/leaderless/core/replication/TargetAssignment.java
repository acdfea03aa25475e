package dev.memdi.leaderless.core.replication;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The replica assignment that a partition should reach.
 *
 * @param nodes the names of the nodes that should have its replicas
 * @param members all nodes of the cluster, also those that are away; others never come back
 */
public record TargetAssignment(List<String> nodes, Set<String> members) {
  public TargetAssignment {
    nodes = List.copyOf(nodes);
    members = new TreeSet<>(members);
  }

  boolean isGone(String node) {
    return !members.contains(node);
  }
}
