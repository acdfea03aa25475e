/**
 * Shares what nodes keep only in memory: messages, subscriptions, cursors and clients. {@link
 * dev.memdi.cluster.peer.Peers} decides, and {@link dev.memdi.cluster.peer.PeerReceiver} connects
 * it to the network.
 */
@NullMarked
package dev.memdi.cluster.peer;

import org.jspecify.annotations.NullMarked;
