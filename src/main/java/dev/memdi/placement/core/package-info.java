/**
 * Decides which nodes hold the replicas of each shard, and which of them leads. Plain values: no
 * actor, clock, random number, logger, thread or I/O.
 *
 * <pre>
 *   PlacementCatalog  (nodes, replica assignments) ─┐
 *   PlacementReports  (from the nodes)              ├─► PlacementPlan.next ─► Decision
 *   now                                            ─┘                         Reassign, Drained or Hold
 * </pre>
 *
 * <p>A <i>replica assignment</i> names the nodes that should hold a shard. A <i>move</i> is a
 * change of it that the shard has not executed yet. A <i>zone</i> is a set of nodes that fail
 * together.
 *
 * <p>All times are milliseconds of one clock that the next balancer continues. {@link
 * dev.memdi.placement.core.PlacementRules} has one method for each rule that a test breaks.
 */
@NullMarked
package dev.memdi.placement.core;

import org.jspecify.annotations.NullMarked;
