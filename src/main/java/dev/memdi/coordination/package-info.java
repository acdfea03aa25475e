/**
 * Runs scripts and requests over several shards at the leader of their home shard, and commits
 * their effects by two-phase commit.
 *
 * <pre>
 *   Replicator ─ Execs ─► CoordinatorActor ─► TransactionCoordinator   one batch at a time
 *                                               ├─ ExecQueue           requests without an answer
 *                                               ├─ BatchPreparation    runs and locks
 *                                               │    ├─ BatchRun       one run, on copies
 *                                               │    ├─ MissedRows     repeats or pauses a run
 *                                               │    └─ BatchShard     a shard's lock and data
 *   shards ◄─ Begin, Lock, Commit, Release ─────┴─ ShardMessenger
 * </pre>
 *
 * <p>Only the actor does I/O. The others get it from a {@code CoordinatorHost}. A shard's side is
 * in the packages {@code store} and {@code store.transaction}.
 */
@NullMarked
package dev.memdi.coordination;

import org.jspecify.annotations.NullMarked;
