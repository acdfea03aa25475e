/**
 * Gets the keys out of the data directories of stopped nodes.
 *
 * <p>{@link dev.memdi.recovery.salvage.Salvage} goes through the keyspaces of the {@link
 * dev.memdi.recovery.salvage.Survivors}. {@code ShardLogs} chooses a shard's log, {@code
 * ShardSalvage} replays it, and {@code KnownCommits} completes transactions. {@code
 * PartitionSalvage} merges the replicas of a leaderless partition. No class here opens a file, so
 * all run on the simulator's disks too.
 */
@NullMarked
package dev.memdi.recovery.salvage;

import org.jspecify.annotations.NullMarked;
