/** Starts and stops a node's partitions of leaderless keyspaces. */
@NullMarked
package dev.memdi.node.partition;

import org.jspecify.annotations.NullMarked;
