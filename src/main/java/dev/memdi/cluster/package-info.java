/**
 * Tracks the nodes of the cluster: how they join and leave, which of them failed, and how they
 * reach each other. Pekko Cluster provides membership, gossip and failure detection. Apart from the
 * code that starts a node, only this package uses it.
 *
 * <p>Terms: a node publishes its identity in a <i>role</i> ({@link dev.memdi.cluster.NodeRole}).
 * The <i>view</i> is the list of nodes that this node sees. A node is marked as <i>down</i> when
 * its incarnation is declared dead. Its next incarnation can join then.
 *
 * <pre>
 *   Joining ───────Join──────► Pekko Cluster ──events──► Members ──ClusterView──► its receiver
 *   PekkoMembership ─Leave,Down─►   ▲                                                  │
 *                                   │ Down                                             ▼
 *                                Downing ◄───dead(node)─── CrashDetector ◄──────── ClusterView
 *                                                          CrashDetector ──lost(node)──► pre-vote
 * </pre>
 *
 * {@link dev.memdi.cluster.Introduction} makes sure that all members know a node that has joined.
 * {@link dev.memdi.cluster.EndedMembers} lets a restarted node in while another member is silent.
 * {@link dev.memdi.cluster.Merging} unites two memberships of one cluster.
 *
 * <p>The view is only a hint. A shard's members change through its log alone, so no decision of
 * this package can split a shard or lose a write.
 *
 * <p>{@code discovery} finds the cluster, {@code admission} checks the data directories of its
 * nodes, and {@code transport} sends messages to them.
 */
@NullMarked
package dev.memdi.cluster;

import org.jspecify.annotations.NullMarked;
