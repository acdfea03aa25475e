package dev.memdi.cluster.peer;

import dev.memdi.api.Bytes;

/** An item that one node sends to another. The service of its topic gives the fields a meaning. */
public record PeerNote(Topic topic, int kind, long number, Bytes name, Bytes body) {
  /** The services of a node. Their positions are sent, so new ones go at the end. */
  public enum Topic {
    /** Has no service: only the acknowledgement matters. */
    PROBE,
    CHANNELS,
    CURSORS,
    CLIENTS,
    TRACKING,
    PRIMARY,
    EVICTION,
    /** Kills the long scripts of the keyspace with that name. No bytes answer that it has none. */
    SCRIPTS,
    RESHARDING_COPY,
    /** Has no service. Nodes of release 0.6.0 send it, and take no bytes as "no such watch". */
    WATCHES,
    /** The resharding driver asks how full the nodes are. */
    SPACE,
    /** Asks whether the keyspace with that first shard is new. The name is the catalog's origin. */
    INITIAL_SHARDS,
    /** A node that has no catalog asks for its list of keyspaces. */
    KEYSPACES,
    UNREADY_INDEXES,
    OVERSIZED_INDEXES,
    AGGREGATE_CURSORS,
    ACCOUNTS,
    HEALTH,
    ERASURE,
    HOT_KEYS,
    TOP
  }

  /** The publishers of larger messages pause while a queue is full. */
  public static final int MAX_UNPACED = 4096;

  static final PeerNote PROBE = new PeerNote(Topic.PROBE, 0, 0, Bytes.EMPTY);

  /** The memory of a queued note besides its bytes. */
  private static final int OVERHEAD = 128;

  public PeerNote(Topic topic, int kind, long number, Bytes name) {
    this(topic, kind, number, name, Bytes.EMPTY);
  }

  boolean isPaced() {
    return topic == Topic.CHANNELS && body.length() > MAX_UNPACED;
  }

  int size() {
    return OVERHEAD + name.length() + body.length();
  }
}
