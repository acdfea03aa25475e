/**
 * Delivers published messages and keyspace notifications to this node's subscribers. {@code
 * dev.memdi.pubsub} carries messages between nodes.
 */
@NullMarked
package dev.memdi.edge.resp.pubsub;

import org.jspecify.annotations.NullMarked;
