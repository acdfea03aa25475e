package dev.memdi.leaderless.core.replication;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The nodes that a partition is on, as the cluster has agreed on them.
 *
 * @param epoch grows with each change
 * @param nodes the names of those whose replicas count in quorums
 * @param former those that still give away what they have, before they forget it
 * @param after the epoch after which each of the nodes got its seat; none for the first ones
 */
public record PartitionAssignment(
    long epoch, List<String> nodes, List<String> former, Map<String, Long> after) {
  /** Before a node has heard of any. */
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

  /** Whether a node has had its seat without a break since that epoch, in which it had one. */
  boolean isAssignedSince(long earlier, String node) {
    return nodes.contains(node) && after.getOrDefault(node, 0L) < earlier;
  }

  /** With one more node. */
  PartitionAssignment with(String node) {
    return new PartitionAssignment(epoch, and(nodes, node), without(former, node), givenTo(node));
  }

  /** With other nodes, since all that had a seat are gone. */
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
