/**
 * Rebuilds data without a cluster. {@link dev.memdi.replay.ShardReplay} applies a snapshot and log
 * entries to one shard, and exports its keys as a backup does.
 */
@NullMarked
package dev.memdi.replay;

import org.jspecify.annotations.NullMarked;
