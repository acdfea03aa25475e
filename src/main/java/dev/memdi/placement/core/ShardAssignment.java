package dev.memdi.placement.core;

import java.util.ArrayList;
import java.util.List;

/**
 * The replica assignment of a shard: the names of the nodes that should hold its replicas.
 *
 * @param nodes the assigned nodes; empty until the first plan adopts the shard's voters
 * @param lead the node that should lead the shard; empty without assigned nodes
 * @param was the assigned nodes before the last change
 * @param why the reason of the last change
 * @param since when it was decided
 */
public record ShardAssignment(
    List<String> nodes, String lead, List<String> was, Reason why, long since) {
  /** The reason of a change, the most urgent first. The names are stored in the catalog. */
  public enum Reason {
    /** A replica was missing. */
    COPIES,
    /** An operator wants the node empty. */
    DRAIN,
    /** Replicas were together in one zone. */
    ZONES,
    /** The node was nearly full. */
    FULL,
    /** Another node had more free capacity. */
    SPACE,
    /** Another node had less to do as a leader. */
    LEADERS,
    /** Only earlier releases write this: most requests came through the new leader. */
    REQUESTS,
    /** The receiver made no progress, so the move was cancelled. */
    STALLED,
    /** The shard's voters were adopted as its assignment. */
    ADOPTED,
    /** An operator chose them. */
    OPERATOR;

    /** Whether only the leader changed. */
    public boolean isOfLeader() {
      return this == LEADERS || this == REQUESTS;
    }
  }

  public ShardAssignment {
    nodes = List.copyOf(nodes);
    was = List.copyOf(was);
    if (nodes.stream().distinct().count() != nodes.size()) {
      throw new IllegalArgumentException("a node is assigned twice: " + nodes);
    }
    if (nodes.isEmpty() ? !lead.isEmpty() : !nodes.contains(lead)) {
      throw new IllegalArgumentException("the leader %s is not among %s".formatted(lead, nodes));
    }
  }

  /** A shard for which nothing was decided yet. */
  public static ShardAssignment undecided(long now) {
    return new ShardAssignment(List.of(), "", List.of(), Reason.ADOPTED, now);
  }

  /** The nodes without {@code leaving}, if it is among them, and with {@code joining}. */
  static List<String> replace(List<String> nodes, String leaving, String joining) {
    List<String> changed = new ArrayList<>(nodes);
    changed.remove(leaving);
    changed.add(joining);
    changed.sort(null);
    return changed;
  }

  ShardAssignment changed(List<String> next, String nextLead, Reason reason, long now) {
    return new ShardAssignment(next, nextLead, nodes, reason, now);
  }
}
