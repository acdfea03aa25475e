/** Starts and stops this node's shards, also those of keyspaces that are created at run time. */
@NullMarked
package dev.memdi.node.shard;

import org.jspecify.annotations.NullMarked;
