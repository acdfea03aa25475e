/**
 * The latest state of a node's replicas, for {@code /status}, the balancer and Prometheus. Replicas
 * write to the {@link dev.memdi.metrics.StatusBoard}, and any thread reads it.
 */
@NullMarked
package dev.memdi.metrics;

import org.jspecify.annotations.NullMarked;
