/**
 * Creates and serializes references to actors of other nodes ({@link
 * dev.memdi.cluster.transport.ActorLocator}), and sends messages that are larger than a frame of
 * the transport:
 *
 * <pre>
 *   MessageSender.send(to, message, size)
 *     ├─ on this node, or small ──► to
 *     ├─ small, and DirectTransport accepts it ──(dev.memdi.link)──► to
 *     ├─ large ──► LargeMessage ──(large-message stream)──► LargeMessageReceiver ──► to
 *     └─ larger ──► FragmentSender ──(the same stream)──► FragmentReceiver ──► to
 *
 *   frame of a large message (manifest p1): header with the actor, the message's serializer and
 *   its manifest | the message as its own serializer writes it
 * </pre>
 */
@NullMarked
package dev.memdi.cluster.transport;

import org.jspecify.annotations.NullMarked;
