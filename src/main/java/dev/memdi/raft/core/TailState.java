package dev.memdi.raft.core;

import java.util.Optional;

/**
 * Whether a replica's log has everything that the replica ever acknowledged. If entries are
 * acknowledged before they are on disk, a crash may remove some of them, and the log is suspect.
 * The term and the vote are always fsynced first, so they are never lost.
 */
public sealed interface TailState {
  TailState COMPLETE = new Complete();

  /** No acknowledged entry is missing. */
  record Complete() implements TailState {}

  /**
   * The log is suspect: it may lack entries that were acknowledged before the restart.
   *
   * @param runId identifies this run of the replica
   * @param goal when the log matches the leader's up to here, it is complete
   */
  record Partial(long runId, Optional<Goal> goal) implements TailState {}

  /**
   * The end of the log of the leader of {@code term} when it heard of the replica's restart. Every
   * entry that the replica acknowledged before, and that can be committed, is below it.
   */
  record Goal(long term, long index) {}
}
