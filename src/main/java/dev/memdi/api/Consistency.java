package dev.memdi.api;

/** Which writes a read is guaranteed to see. */
public enum Consistency {
  /** Every write that was answered before the read began. */
  LINEARIZABLE,
  /**
   * The writes that the nearest replica has. The result may be stale, and the answer reports by how
   * much.
   */
  LOCAL,
  /** The writes that one replica has. This level and the next two are for leaderless keyspaces. */
  ONE,
  /**
   * The writes on any replica of a majority. That includes every write that was acknowledged by a
   * quorum before the read began.
   */
  QUORUM,
  /** The writes on any replica. All replicas must answer. */
  ALL
}
