package dev.memdi.raft.environment;

/** The events at a shard's coordinator that the metrics count. */
public enum CoordinatorEvent {
  /** A request was answered. */
  REQUEST,
  /** A batch was committed, or answered as a read. */
  BATCH,
  /**
   * A batch ran again, because its first run did not agree with its locks, or was pipelined in
   * vain.
   */
  RERUN,
  /** A batch was given up. Its requests go into a later one, or are refused. */
  ABORT
}
