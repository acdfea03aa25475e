/** The counters and latencies of a node's requests, for INFO, Prometheus and the console. */
@NullMarked
package dev.memdi.statistics;

import org.jspecify.annotations.NullMarked;
