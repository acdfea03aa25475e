/**
 * Runs scripts and requests over several shards at the leader of their home shard, and commits
 * their effects.
 */
@NullMarked
package dev.memdi.coordination;

import org.jspecify.annotations.NullMarked;
