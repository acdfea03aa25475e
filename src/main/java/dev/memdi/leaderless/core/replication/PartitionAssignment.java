package dev.memdi.leaderless.core.replication;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The replica assignment of a partition: its nodes, as the catalog has them.
 *
 * @param epoch grows with each change
 * @param nodes the names of those whose replicas count in quorums
 * @param former unassigned nodes that are still handing off their data
 * @param after the epoch after which each node was assigned; no entry for the initial nodes
 */
public record PartitionAssignment(
    long epoch, List<String> nodes, List<String> former, Map<String, Long> after) {
  /** The assignment before a node has read the catalog. */
  public static final PartitionAssignment UNKNOWN =
      new PartitionAssignment(0, List.of(), List.of());

  public PartitionAssignment {
    nodes = List.copyOf(nodes);
    former = List.copyOf(former);
    after = Collections.unmodifiableMap(new TreeMap<>(after));
  }

  /** The first ones. */
  public PartitionAssignment(long epoch, List<String> nodes, List<String> former) {
    this(epoch, nodes, former, Map.of());
  }

  public boolean isKnown() {
    return epoch > 0;
  }

  /** Whether a node that was assigned in that epoch has been assigned ever since. */
  boolean isAssignedSince(long earlier, String node) {
    return nodes.contains(node) && after.getOrDefault(node, 0L) < earlier;
  }

  /** With one more node. */
  PartitionAssignment with(String node) {
    return new PartitionAssignment(epoch, and(nodes, node), without(former, node), givenTo(node));
  }

  /** Assigns other nodes, since all assigned nodes are gone. */
  PartitionAssignment replacedBy(List<String> others) {
    PartitionAssignment next = new PartitionAssignment(epoch, List.of(), former);
    for (String node : others) {
      next = new PartitionAssignment(epoch, and(next.nodes, node), former, next.givenTo(node));
    }
    return next;
  }

  private Map<String, Long> givenTo(String node) {
    Map<String, Long> more = new TreeMap<>(after);
    more.put(node, epoch);
    return more;
  }

  private Map<String, Long> takenFrom(String node) {
    Map<String, Long> less = new TreeMap<>(after);
    less.remove(node);
    return less;
  }

  /** Without a node that is gone with all that it had. */
  PartitionAssignment without(String node) {
    return new PartitionAssignment(
        epoch, without(nodes, node), without(former, node), takenFrom(node));
  }

  /** The node counts no more, but still has its data. */
  PartitionAssignment leftBy(String node) {
    return new PartitionAssignment(epoch, without(nodes, node), and(former, node), takenFrom(node));
  }

  private static List<String> and(List<String> names, String name) {
    List<String> more = new ArrayList<>(names);
    more.add(name);
    return more;
  }

  private static List<String> without(List<String> names, String name) {
    return names.stream().filter(each -> !each.equals(name)).toList();
  }
}
