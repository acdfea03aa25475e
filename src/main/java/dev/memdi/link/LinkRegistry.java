package dev.memdi.link;

import dev.memdi.cluster.transport.DirectTransport;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorRef;

/** The open links, by the address of the node at the other end. */
public final class LinkRegistry implements DirectTransport {
  private final Map<Address, Link> links = new ConcurrentHashMap<>();

  @Override
  public <T> boolean send(ActorRef<T> to, T message, int sizeEstimate) {
    Link link = links.get(to.path().address());
    return link != null && link.send(to, message, sizeEstimate);
  }

  void connect(Address node, Link link) {
    links.put(node, link);
  }

  /** Removes the link, unless another one has replaced it. */
  void disconnect(Address node, Link link) {
    links.remove(node, link);
  }

  /** Whether there is a link to that node. */
  boolean reaches(Address node) {
    return links.containsKey(node);
  }
}
