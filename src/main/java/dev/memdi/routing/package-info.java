/**
 * Takes each request to the leader of its shard, and retries it until it is answered or times out.
 *
 * <pre>
 *   edge ─► GuardedRouter ─► ShardRouter ─► ShardSession ─► Replicator of the leader
 *           permissions,     key → shard    numbers, batches, retries
 *           sizes
 * </pre>
 *
 * <p>The routers of {@code routing.generation} choose among the {@code ShardRouter}s of a
 * keyspace's generations. Watches, snapshots and reads of each replica run in children of the
 * session.
 */
@NullMarked
package dev.memdi.routing;

import org.jspecify.annotations.NullMarked;
