package dev.memdi.leaderless.core;

/** A change of a replica, as its log stores it. To make it twice does no harm. */
public sealed interface StoredChange {
  /** The first change of a log. Without it, there has to be a snapshot. */
  record Begun() implements StoredChange {}

  /** Some keys have changed: these are their whole states. */
  record Keys(Put put) implements StoredChange {}

  /** A page of a full sync was merged. */
  record Synced(Page page) implements StoredChange {}

  /**
   * Whether the log has everything that other replicas count on, from here on.
   *
   * @param complete see {@code OtherReplicas.isComplete}
   * @param epoch that of the assignment that the replica knew; 0 if every node has a replica
   * @param replicaCount how many replicas it counted; 0 if these were no more than expected
   */
  record Complete(boolean complete, long epoch, int replicaCount) implements StoredChange {
    public static final Complete NOT = new Complete(false, 0);

    /** For a replica that has existed since the keyspace was created. */
    public static final Complete FROM_THE_START = new Complete(true, 1);

    public Complete(boolean complete, long epoch) {
      this(complete, epoch, 0);
    }

    /** Marks the log as incomplete, and keeps the replica count. */
    public Complete not() {
      return new Complete(false, 0, replicaCount);
    }
  }

  /** The approximate size. */
  default long bytes() {
    return switch (this) {
      case Keys(Put put) -> 64 + put.bytes();
      case Synced(Page page) -> 64 + page.bytes();
      case Begun begun -> 0;
      case Complete complete -> 0;
    };
  }
}
