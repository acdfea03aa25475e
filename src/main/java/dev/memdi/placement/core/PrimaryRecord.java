package dev.memdi.placement.core;

import dev.memdi.api.jdk.Words;

/**
 * The catalog's record of the primary.
 *
 * @param node its name; empty before the first choice
 * @param gathers whether it should lead all shards that it holds
 * @param why the reason of the last change of {@code node}
 * @param age grows with each write of the record, so that nodes can pass the newest one on
 */
public record PrimaryRecord(String node, boolean gathers, Reason why, long age) {
  public static final PrimaryRecord NONE = new PrimaryRecord("", false, Reason.FIRST, 0);

  /** The names are stored in the catalog. */
  public enum Reason {
    FIRST("it is the first one"),
    CRASH("the last one has crashed"),
    SILENCE("the last one is silent"),
    STOP("the last one stops, or has left the cluster"),
    DRAIN("the last one is drained or removed"),
    LINK("the last one does not reach all nodes"),
    SICK("the last one is sick"),
    PORT("the last one accepts no Redis clients"),
    REQUEST("the last one has handed over on request");

    private final String text;

    Reason(String text) {
      this.text = text;
    }

    /** The reason of that name. One of a later version counts as a request. */
    public static Reason named(String name) {
      return Words.parseAnyCase(Reason.class, name).orElse(REQUEST);
    }

    public String text() {
      return text;
    }

    /** Whether overload can look like it. */
    boolean isSuspicion() {
      return this == SILENCE || this == LINK;
    }
  }

  /** Whether both say the same, whatever their age. */
  public boolean agreesWith(PrimaryRecord other) {
    return node.equals(other.node) && gathers == other.gathers;
  }
}
