/**
 * Rebuilds data without a cluster. {@link dev.memdi.recovery.replay.ShardReplay} applies a snapshot
 * and log entries to one shard, and exports its keys as a backup does.
 */
@NullMarked
package dev.memdi.recovery.replay;

import org.jspecify.annotations.NullMarked;
