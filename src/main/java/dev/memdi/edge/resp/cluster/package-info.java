/**
 * Presents the cluster as a Redis Cluster: the slot map, and {@code MOVED} redirections to leaders.
 */
@NullMarked
package dev.memdi.edge.resp.cluster;

import org.jspecify.annotations.NullMarked;
