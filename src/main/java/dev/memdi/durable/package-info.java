/**
 * An event-sourced log on any Pekko Persistence journal ({@link dev.memdi.durable.DurableLog}), the
 * quarantine of damaged logs, and a node's small durable notes. The packages below this one are
 * memdi's own plugins and their disk.
 */
@NullMarked
package dev.memdi.durable;

import org.jspecify.annotations.NullMarked;
