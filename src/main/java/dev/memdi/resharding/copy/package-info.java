/**
 * Copies a keyspace into a new generation of shards, and prepares the switch to it.
 *
 * <pre>
 *   the driver's node      the leader of old shard 0      a replica of each old shard
 *   CopyAttempt ---------- Poll, Start, Stop ---------> Copier -> LoadStream -> new shard
 *                 -Switch-> SwitchRun ------ Finish ----> LastRound
 * </pre>
 *
 * <p>On each node, all of this runs in the one actor of its {@code CopyService}, off the event
 * loops.
 */
@NullMarked
package dev.memdi.resharding.copy;

import org.jspecify.annotations.NullMarked;
