/**
 * The replicated state machine of one shard, and the actor that applies committed entries to it.
 * All changes come from the log, so replicas that have applied the same entries are equal, byte for
 * byte.
 *
 * <pre>
 *   Replicator ─ Apply, Read, Install ─► Store ─► StateMachine
 *   edges ◄───── Answers, Changes ─────────┤       ├─ Sessions       outcomes, for retried writes
 *   log ◄─────── Burst (Expire) ───────────┘       ├─ WriteExecutor  one write, all or nothing
 *                                                  ├─ Participant    locks, for coordinators
 *                                                  ├─ Table          keys, values, collections
 *                                                  └─ History        latest changes, for watches
 *
 *   StateMachine.capture ─► ShardSnapshot ─► chunks ─► SnapshotAssembler ─► StateMachine.install
 * </pre>
 *
 * <p><i>Shard time</i> is the time in milliseconds that the leader stamps on entries; only it
 * counts for expiry. A <i>deadline</i> is the shard time at which a key expires. A <i>session</i>
 * has the stored outcomes of one edge incarnation. Its <i>floor</i> is the lowest sequence number
 * that the edge still waits for. A <i>snapshot</i> is the whole state at one point of the log. A
 * <i>long run</i> applies a long command or log off the event loop ({@code LongRuns}). Each safety
 * rule is a method of {@link dev.memdi.store.StoreRules}.
 */
@NullMarked
package dev.memdi.store;

import org.jspecify.annotations.NullMarked;
