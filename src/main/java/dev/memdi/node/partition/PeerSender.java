package dev.memdi.node.partition;

import dev.memdi.cluster.transport.ActorLocator;
import dev.memdi.cluster.transport.MessageSender;
import dev.memdi.node.parts.NodeParts;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.typed.ActorRef;

/** Sends messages to the actors that other nodes have under the same name. Thread-safe. */
final class PeerSender<M> {
  private final String path;
  private final ActorLocator locator;
  private final MessageSender sender;
  private final Map<String, ActorRef<M>> known = new ConcurrentHashMap<>();

  /**
   * @param name of a child of the node's guardian
   */
  PeerSender(String name, ActorLocator locator, MessageSender sender) {
    this.path = "/system/" + NodeParts.GUARDIAN + "/" + name;
    this.locator = locator;
    this.sender = sender;
  }

  void send(String address, M message, int sizeEstimate) {
    if (sender.maySendTo(address)) {
      sender.sendCounted(actorAt(address), message, sizeEstimate);
    }
  }

  /** See {@link MessageSender#sendUnlessCongested}. */
  void sendUnlessCongested(String address, M message, int sizeEstimate) {
    if (sender.maySendTo(address)) {
      sender.sendUnlessCongested(actorAt(address), message, sizeEstimate);
    }
  }

  boolean isSending(String address) {
    return sender.isSending(actorAt(address));
  }

  private ActorRef<M> actorAt(String address) {
    return known.computeIfAbsent(address, there -> locator.actorAt(there, path));
  }
}
