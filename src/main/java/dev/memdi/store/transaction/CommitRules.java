package dev.memdi.store.transaction;

import dev.memdi.api.Operation;
import dev.memdi.api.WriteBounds;
import dev.memdi.api.resharding.ReshardingRules;

/**
 * The safety rules of two-phase commit: one method for each, with the property that it ensures. A
 * simulation breaks one rule at a time, to prove that its checks find the bug.
 */
public interface CommitRules {
  /** Only its coordinator reads or changes a locked key, and a shard has one lock at a time. */
  default boolean waitsForLock(Operation operation) {
    return true;
  }

  /** A locked key does not expire, so it keeps the revision that the batch has seen. */
  default boolean keepsLockedKeys() {
    return true;
  }

  /** A write that is acknowledged before it is applied never meets a lock. */
  default boolean locksDelayAcks() {
    return true;
  }

  /** A batch that is over takes no lock, so no release is applied twice. */
  default boolean refusesLateLocks() {
    return true;
  }

  /** No batch commits after a later coordinator has begun. */
  default boolean fencesOldEpochs() {
    return true;
  }

  /** That includes a pipelined batch whose predecessor is still the last decision. */
  default boolean fencesPipelinedBatches() {
    return true;
  }

  /** A pipelined batch commits only if the batches whose writes it may have read are committed. */
  default boolean requiresPredecessors() {
    return true;
  }

  /** No other write has changed a key between the batch that wrote it and one that read it. */
  default boolean checksUncommittedReads() {
    return true;
  }

  /** No request is answered from a batch behind a rejected one. */
  default boolean discardsPipelinedBatches() {
    return true;
  }

  /** A batch without a commit has read the revisions that a linearizable read returns. */
  default boolean checksReads() {
    return true;
  }

  /** A rejected batch never commits, even if its message arrives again. */
  default boolean finishesRejected() {
    return true;
  }

  /** A commit keeps the outcomes of its requests, so a retried request does not run again. */
  default boolean keepsAnswers() {
    return true;
  }

  /**
   * Effects are applied once: while their batch holds the lock, and even if there is no free
   * memory.
   */
  default boolean appliesRelease(boolean holdsLock, WriteBounds.Room room) {
    return holdsLock;
  }

  /** A release ends its own batch, and no later one. */
  default BatchId endedByRelease(BatchId released, BatchId holder) {
    return released;
  }

  /** A snapshot has the lock and the decision. */
  default ParticipantState inSnapshot(ParticipantState state) {
    return state;
  }

  /** A new coordinator has all shards apply the last decision. */
  default boolean completesLastDecision() {
    return true;
  }

  /** A coordinator drops the locks that nobody else will release. */
  default boolean dropsOldLocks() {
    return true;
  }

  /** A batch runs again if a key has changed between its run and its lock. */
  default boolean runsAgainAfterChange() {
    return true;
  }

  /** A batch reads no replica that is behind its lock. */
  default boolean avoidsReplicasBehind() {
    return true;
  }

  /** Keys that only a later run touches are locked too. */
  default boolean locksNewKeys() {
    return true;
  }

  /** Sets that read nothing lock their keys too, so no shard shows them before another. */
  default boolean locksBlindSets() {
    return true;
  }

  /** A batch sees no key whose deadline has passed by the clock of any of its shards. */
  default boolean expiresByFastestClock() {
    return true;
  }

  /** A key that a batch saw expired has expired by its own shard's clock, so it never returns. */
  default boolean waitsForSlowClocks() {
    return true;
  }

  /** A script's time is later than that of each earlier script in its shards. */
  default boolean timeRises() {
    return true;
  }

  /** A new coordinator leaves its home locked while the last decision's flush is not applied. */
  default boolean keepsLockUntilFlushed() {
    return true;
  }

  /** A decision is replaced only when all its shards have applied it. */
  default int awaitedReleases(int sent) {
    return sent;
  }

  /** All shards are locked whole while the snapshots of a backup are opened. */
  default boolean pausesForBackups() {
    return true;
  }

  /** A write that is acknowledged before it is applied never meets a freeze or a pause. */
  default boolean freezesDelayAcks() {
    return true;
  }

  /** A snapshot has the freeze and the pause. */
  default boolean snapshotsIncludeFreeze() {
    return true;
  }

  /** A change of the freeze ends the epoch, so that the shard's coordinator learns of it. */
  default boolean freezesEndEpochs() {
    return true;
  }

  /** The rules of resharding, for all parts of a node. */
  default ReshardingRules resharding() {
    return ReshardingRules.ALL;
  }
}
