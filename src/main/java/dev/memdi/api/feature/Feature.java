package dev.memdi.api.feature;

import dev.memdi.api.ClusterView;

/**
 * A change of what a command does, with the lowest feature level that has it. Each command carries
 * the level of its cluster into the log, so every replica, and every later replay, runs it alike.
 *
 * <p>All members have the features up to {@link OldestRelease#LEVEL}. A constant of such a level is
 * here only because the replay of stored commands needs it, and its level never changes.
 *
 * <p>All features of the next release share a new {@link ClusterView.Node#LATEST}. A feature that
 * changes logs or messages is used once it {@linkplain #isIn is in} the lowest level of all nodes.
 */
public enum Feature {
  /** A pop of exactly this level has a ticket, and a push of it returns popped elements. */
  REDELIVERY(8),
  /** {@code RESTORE} accepts JSON documents and Bloom filters. */
  DOCUMENTS(9),
  /** The filters of JSON paths have regular expressions, and compare several values. */
  PATH_FILTERS(10),
  /** The filters of JSON paths accept more regular expressions. */
  PATH_PATTERNS(11),
  /** Commands have the newer options of Redis 8 and Valkey. */
  COMMAND_OPTIONS(11),
  /** {@code XPENDING} skips consumers without entries. */
  PENDING_OWNERS(11),
  /** Popped elements return with the deadline of their key. */
  RETURN_DEADLINES(12),
  /**
   * Shards draw random keys, and coordinators run the long scans of collections in {@code MULTI}.
   */
  KEY_ORDER(12),
  /** {@code XREADGROUP … CLAIM} indexes its group, and reports when an entry becomes idle. */
  DELIVERY_INDEX(12),
  /** A replica can be polled for keyspace notifications, in which a flush causes no gap. */
  NOTIFICATION_POLLS(12),

  /** Commands and scripts may leave their keys untouched, and effects carry the uses of keys. */
  KEY_USES(12),
  /** A leader leaves out of its log what it refuses for lack of room. */
  OMITTED_WRITES(12),
  /** A coordinator runs a {@code PUBLISH} that stands between the scripts of a pipeline. */
  RELAYED_MESSAGES(12),
  /** Nodes answer each other's questions on their hot keys and heavy clients. */
  HOT_KEYS(12),

  /** A standby refuses the writes of clients, and takes patches of collections. */
  STANDBY(12),
  /** A shard tells an edge which steps of its requests were slow. */
  SLOW_STEPS(12),
  /** Nodes tell each other their health, and a sick primary is replaced. */
  NODE_HEALTH(12);

  private final int level;

  Feature(int level) {
    this.level = level;
  }

  public int level() {
    return level;
  }

  /** Whether a command, a node or a cluster of that feature level has this feature. */
  public boolean isIn(int other) {
    return other >= level;
  }

  public boolean isIn(ClusterView view) {
    return isIn(view.nodes().stream().mapToInt(ClusterView.Node::level).min().orElse(0));
  }
}
