/**
 * The state of connected clients: user, keyspace, queued transaction, watched keys, subscriptions
 * and unsent answers. A client reaches the node only through its {@link
 * dev.memdi.edge.resp.client.GuardedNode}, which checks the permissions of its user.
 */
@NullMarked
package dev.memdi.edge.resp.client;

import org.jspecify.annotations.NullMarked;
