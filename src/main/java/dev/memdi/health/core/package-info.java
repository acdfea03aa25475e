/**
 * Decides whether a node is sick. {@link dev.memdi.health.core.VitalsMeter} sums up what the node
 * measures, and {@link dev.memdi.health.core.HealthJudge} compares that with the other nodes. All
 * times are nanoseconds of the node's monotonic clock.
 */
@NullMarked
package dev.memdi.health.core;

import org.jspecify.annotations.NullMarked;
