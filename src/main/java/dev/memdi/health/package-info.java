/**
 * The health of a node. {@link dev.memdi.health.HealthMonitor} measures it and runs the core, and
 * {@link dev.memdi.health.HealthNotes} exchanges values and verdicts with the other nodes.
 */
@NullMarked
package dev.memdi.health;

import org.jspecify.annotations.NullMarked;
