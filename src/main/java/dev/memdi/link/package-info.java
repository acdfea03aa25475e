/**
 * Direct TCP connections between nodes, one for each pair. They carry the messages of the data
 * path: replication, bursts of writes and reads, and their answers. Pekko remoting carries
 * membership, the creation of shards, elections and large messages. It also carries the data path
 * where there is no link. The reasons are in docs/decisions/0002-links.md.
 *
 * <p>Terms: a <i>link</i> is such a connection, used in both directions. With an <i>offer</i>, one
 * incarnation of a node informs another where to connect, and by which <i>token</i> it will
 * identify the other. A <i>loop</i> is a thread that waits for the network and runs actors. The
 * node with the smaller identity connects.
 *
 * <pre>
 *   b: PeerLinks ──Offer(port, token)── Pekko remoting ──► a: PeerLinks
 *   a: Connector ──connect, Hello(token)── TCP ──► b: Connector ── known? ──► Link
 *
 *   MessageSender ─► LinkRegistry ─(address)─► Link ══ frames ══► Link ─► actor
 *                         │                     └ encodes at once, flushes when the loop is idle
 *                         └ no link, or too much waiting: declined, and Pekko remoting sends it
 * </pre>
 *
 * A loop also runs the actors of the data path ({@code memdi-dispatcher}). So the thread that reads
 * a message also processes and answers it, and no other thread has to wake up. The same threads
 * serve the connections of the edges ({@link dev.memdi.link.LoopExecutor#threadsOf}).
 *
 * <p>If two nodes can't reach each other at all, a third node <i>relays</i> their messages: see
 * {@link dev.memdi.link.LinkStates} and {@link dev.memdi.cluster.transport.Relays}.
 *
 * <p>When a link breaks, messages in flight are lost, and are never sent again. A link is closed
 * after 2 seconds without data ({@link dev.memdi.link.Link#SILENT_CHECKS}). So a network that drops
 * packets does not stop the data path for longer than it would stop Pekko remoting.
 */
@NullMarked
package dev.memdi.link;

import org.jspecify.annotations.NullMarked;
