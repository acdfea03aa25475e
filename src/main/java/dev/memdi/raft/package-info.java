/**
 * Runs the replicas of shards. Each replica is a small group of supervised actors that execute the
 * decisions of {@link dev.memdi.raft.core}.
 *
 * <pre>
 *   ShardReplica (bootstrap, supervision)
 *    ├─ Replicator           owns term, vote, log and commit index; drives RaftCore
 *    ├─ ElectionCoordinator  when to campaign; pre-votes and votes; owns nothing durable
 *    ├─ HeartbeatMonitor     timers: when a heartbeat is due, when a leader is silent
 *    └─ Store                applies committed entries, answers, takes snapshots
 *
 *   HeartbeatMonitor ─Suspect─► ElectionCoordinator ─BeginTerm, BecomeLeader─► Replicator
 *          ▲──────────────── messages of the leader ───────────────────────────────┘
 * </pre>
 *
 * A replicator is one actor with several parts:
 *
 * <pre>
 *   edges ──► WriteAdmission, ReadAdmission
 *                    └─────► RequestBatcher ─┐                       ┌─► peers
 *   time, cluster ──► MaintenanceExecutor ───┼─ Input ─► CoreDriver ─┼─► Store
 *   peers ── FromPeer ───────────────────────┘          (RaftCore)   └─► LogWriter
 * </pre>
 *
 * A replica goes through stages. Without a log, it starts blank, and is blank again after its
 * removal. Other nodes know its replicator and election coordinator by their paths, so these two
 * actors outlive a restart of the replica:
 *
 * <pre>
 *   RecoveringReplica ─ empty log ─► BlankReplica ─ created, invited ─► ActiveReplica
 *      ▲  └───────────── created before ──────────────────────────────►  │
 *      └──────────────── the log failed, or the replica was removed ─────┘
 * </pre>
 *
 * <p>Messages between nodes are {@link dev.memdi.raft.RemoteMessage}. They name the shard's lineage
 * and the identity that they are meant for. All other replicas ignore them.
 */
@NullMarked
package dev.memdi.raft;

import org.jspecify.annotations.NullMarked;
