package dev.memdi.placement.core;

import dev.memdi.api.Keyspaces;

/**
 * A replica that should be somewhere else and can't.
 *
 * @param shard {@link #ANY} if it does not matter which replica leaves the node
 * @param node the node that should be unassigned; empty if a replica is missing
 */
public record Obstacle(int shard, String node, Cause cause) {
  static final int ANY = -1;

  /** The reason why the replica can't move. */
  public enum Cause {
    /** Every node that is alive and not leaving has a replica already. */
    NO_OTHER_NODE("every other node that could take it has a replica already or is away"),
    NO_ROOM("no other node has enough capacity"),
    /** Replicas are together in one zone, and could be in several. */
    ZONES_FULL("no other zone has enough capacity"),
    /**
     * There is free capacity only in a zone that holds nearly all replicas of the shard already.
     */
    ZONE_MAJORITY("one zone would get the majority of a shard's replicas"),
    STALLED("the node that could take it made no progress in receiving it"),
    SICK("the node that could take it is sick"),
    NO_LEADER("the shard has no leader that reports"),
    MEMBER_SILENT("another member of the shard does not answer");

    private final String text;

    Cause(String text) {
      this.text = text;
    }
  }

  /** Returns a sentence for operators. */
  @Override
  public String toString() {
    if (shard == ANY) {
      return "%s stays nearly full: %s".formatted(node, cause.text);
    }
    return node.isEmpty()
        ? "%s lacks a replica: %s".formatted(Keyspaces.nameOf(shard), cause.text)
        : "%s keeps its replica on %s: %s".formatted(Keyspaces.nameOf(shard), node, cause.text);
  }
}
