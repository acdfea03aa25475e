/**
 * Starts and stops a node's actors, and connects them with Pekko Cluster.
 *
 * <pre>
 *   NodeStart ─┬─ ClusterAdapter   joins, admits, passes views on
 *              ├─ NodeGuardian     the parent of the actors: node.shard, node.partition, node.catalog
 *              └─ PlannedStop      transfers leaderships, fsyncs the logs
 * </pre>
 *
 * {@code node.startup} and {@code node.storage} run before that. Among the sub-packages, only
 * {@code node.startup} imports the root package, and none imports this one.
 */
@NullMarked
package dev.memdi.node;

import org.jspecify.annotations.NullMarked;
