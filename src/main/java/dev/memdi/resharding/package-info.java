/**
 * Changes the number of shards of keyspaces. The {@code ReshardingDriver} on the catalog's leader
 * runs a {@code DriverLoop} for each keyspace with work. The package {@code core} decides its
 * steps, and {@code copy} moves the data.
 */
@NullMarked
package dev.memdi.resharding;

import org.jspecify.annotations.NullMarked;
