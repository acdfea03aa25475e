package dev.memdi.cluster.transport;

import org.apache.pekko.actor.typed.ActorRef;

/** Sends messages to other nodes without Pekko remoting. It may decline a message. Thread-safe. */
public interface DirectTransport {
  /** Declines every message, so that all use Pekko remoting. */
  DirectTransport NONE = DirectTransport::decline;

  /**
   * Sends a message of about {@code sizeEstimate} bytes to an actor of another node. Like any
   * message on a network, it may be lost. Accepted messages to one node arrive in order.
   *
   * @return false if the message was declined: there is no direct connection, or too much is
   *     waiting there
   */
  <T> boolean send(ActorRef<T> to, T message, int sizeEstimate);

  private static <T> boolean decline(ActorRef<T> to, T message, int sizeEstimate) {
    return false;
  }
}
