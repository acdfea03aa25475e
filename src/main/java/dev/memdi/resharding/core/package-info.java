/**
 * The decisions of the resharding driver. {@code KeyspaceDriver} chooses the next step for a
 * keyspace, {@code CapacityPlan} places its new shards, and {@code Growth} has the rules of {@code
 * shards = auto}.
 */
@NullMarked
package dev.memdi.resharding.core;

import org.jspecify.annotations.NullMarked;
