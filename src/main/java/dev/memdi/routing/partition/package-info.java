/** Routes the requests of leaderless keyspaces to their partitions. */
@NullMarked
package dev.memdi.routing.partition;

import org.jspecify.annotations.NullMarked;
