/**
 * Runs scripts and requests over several shards at the leader of their home shard, and commits
 * their effects by two-phase commit.
 *
 * <pre>
 *   Replicator ─► CoordinatorActor ─► TransactionCoordinator    epoch, commit and release
 *                                       ├─ ExecQueue            unanswered requests
 *                                       ├─ BatchScheduler       chooses the next Batch:
 *                                       │    ├─ ExecBatch       scripts and transactions
 *                                       │    ├─ BlindBatch      sets that read nothing
 *                                       │    ├─ BackupBatch     snapshots of all shards
 *                                       │    ├─ FreezeBatch     freezes and pauses
 *                                       │    └─ RetirementBatch the switch of a resharding
 *   edges  ◄─ answers ──────────────────┼─ ExecReplies
 *   shards ◄─ Begin, Lock, Commit, … ───┴─ ShardMessenger
 *
 *   ExecBatch ─► BatchPreparation    runs the requests and locks their keys
 *                  ├─ BatchRun       one run, on snapshots of the shards
 *                  ├─ MissedRows     restarts or suspends a run that must fetch rows
 *                  └─ BatchShard     a shard's lock and data
 * </pre>
 *
 * <p>Only the actor does I/O. The others get it from a {@code CoordinatorHost}. A shard's side is
 * in the packages {@code store} and {@code store.transaction}.
 */
@NullMarked
package dev.memdi.coordination;

import org.jspecify.annotations.NullMarked;
