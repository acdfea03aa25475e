package dev.memdi.api;

import java.util.List;
import java.util.Locale;

/**
 * A problem or a warning that a node reports about itself. The cluster's health puts the node's
 * name before the text.
 *
 * @param text a clause without a full stop: what is wrong, and what to do
 * @param keyspaces the keyspaces in which requests fail; empty if none does
 */
@Internal
public record Finding(Kind kind, String text, List<String> keyspaces) {
  /** The effect of a finding on clients, the worst first. */
  public enum Effect {
    /** Some or all reads and writes fail. */
    REQUESTS_FAIL,
    /** Some or all writes fail, and reads work. */
    WRITES_FAIL,
    /** The cluster is not well, but this alone makes no request fail. */
    DEGRADED,
    /** The cluster is well all the same. */
    WARNING
  }

  /** The kinds of findings. Nodes send each other their names, so never rename one. */
  public enum Kind {
    /** Two live processes have one name. */
    DUPLICATE_NODE(Effect.REQUESTS_FAIL),
    /** A replica has known no leader for longer than elections take. */
    NO_LEADER(Effect.REQUESTS_FAIL),
    /** A leaderless keyspace reaches too few replicas. */
    NO_QUORUM(Effect.REQUESTS_FAIL),
    /** A write to a log has been open for long. */
    LOG_STALLED(Effect.REQUESTS_FAIL),
    /** A replica still reads its data from disk, or applies the long log that it started with. */
    REPLAYING(Effect.REQUESTS_FAIL),
    /** The node rejects new connections of clients. */
    TOO_MANY_CLIENTS(Effect.REQUESTS_FAIL),
    MEMORY_FULL(Effect.WRITES_FAIL),
    /** The disk of a storage engine has only its reserve left. */
    DISK_FULL(Effect.WRITES_FAIL),
    QUOTA_FULL(Effect.WRITES_FAIL),
    /** A log can't be read or written, for example because the disk is full. */
    LOG_FAILED(Effect.WRITES_FAIL),
    /** A replica has stopped for good. */
    REPLICA_FAILED(Effect.DEGRADED),
    /** The catalog has no leader. */
    NO_CATALOG(Effect.DEGRADED),
    /** A data directory is foreign, a copy, or not confirmed yet. Nodes ignore its process. */
    WRONG_DIRECTORY(Effect.DEGRADED),
    /** The disk holds data of a keyspace that the node does not serve from it. */
    UNUSED_DATA(Effect.WARNING),
    /** A certificate that the node shows, or one of its CAs, expires soon. */
    CERTIFICATE_EXPIRES(Effect.WARNING),
    /** A certificate that the node shows, or one of its CAs, has expired. */
    CERTIFICATE_EXPIRED(Effect.REQUESTS_FAIL),
    /** A transaction has held the lock of a shard for long, so requests for its keys wait. */
    LOCK_HELD(Effect.REQUESTS_FAIL),
    /** Two nodes can't reach each other. Their messages go through a third node. */
    BROKEN_LINK(Effect.DEGRADED),
    /** A node of the cluster runs, but is no member. */
    NOT_JOINED(Effect.DEGRADED),
    /** The loss of one zone would leave a shard or a partition without a majority. */
    ZONE_LOSS(Effect.WARNING),
    /** Some nodes with data have a zone, and others have none. */
    NO_ZONE(Effect.WARNING),
    /** A member runs a release that is too old. Nodes ignore its process. */
    OLD_RELEASE(Effect.DEGRADED),
    /** The node has users, but asks other nodes for neither a secret nor a certificate. */
    NO_SECRET(Effect.WARNING),
    /** The node has a {@link Sickness}, and gives way to the others. */
    NODE_SICK(Effect.DEGRADED),
    /** A problem of a later version. */
    OTHER_PROBLEM(Effect.DEGRADED),
    /** A warning of a later version. */
    OTHER_WARNING(Effect.WARNING);

    private final Effect effect;

    Kind(Effect effect) {
      this.effect = effect;
    }

    public Effect effect() {
      return effect;
    }

    public boolean isProblem() {
      return effect != Effect.WARNING;
    }

    /** The name in metrics and between nodes, such as {@code unused-data}. */
    public String label() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  public Finding {
    keyspaces = List.copyOf(keyspaces);
  }

  /** A finding that makes no request fail. */
  public Finding(Kind kind, String text) {
    this(kind, text, List.of());
  }

  /** Whether the two differ in their keyspaces at most. */
  public boolean isLike(Finding other) {
    return kind == other.kind && text.equals(other.text);
  }
}
