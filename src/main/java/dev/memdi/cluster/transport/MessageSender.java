package dev.memdi.cluster.transport;

import java.util.function.Predicate;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Sends messages of any size to actors of any node. Messages that take more than three quarters of
 * an ordinary frame (192 of 256 KiB) go through the receiving node's {@link LargeMessageReceiver}.
 * Others use the {@link DirectTransport} if that accepts them, and {@link Relays} if a link is
 * broken. Two messages to one actor may arrive in any order if they take different routes.
 * Thread-safe.
 */
public final class MessageSender {
  private static final String FRAME = "pekko.remote.artery.advanced.maximum-frame-size";

  private final ActorRefResolver resolver;
  private final DirectTransport direct;
  private final Relays relays;
  private final long largestOrdinary;
  private final Predicate<String> admitted;

  /** Uses Pekko remoting only, and may send to every node. */
  public MessageSender(ActorSystem<?> system) {
    this(system, DirectTransport.NONE, _ -> true);
  }

  /**
   * Prefers {@code direct} to Pekko remoting.
   *
   * @param admitted answers {@link #maySendTo}
   */
  public MessageSender(ActorSystem<?> system, DirectTransport direct, Predicate<String> admitted) {
    this.direct = direct;
    this.relays = Relays.of(system);
    this.admitted = admitted;
    this.resolver = ActorRefResolver.get(system);
    // leaves room for the envelope, and for estimates that are slightly too low
    this.largestOrdinary = system.settings().config().getBytes(FRAME) / 4 * 3;
  }

  /** Whether admission allows replicas to send to the node at that address. */
  public boolean maySendTo(String address) {
    return admitted.test(address);
  }

  /** Sends a message that takes about {@code sizeEstimate} bytes. */
  public <T> void send(ActorRef<T> to, T message, int sizeEstimate) {
    Address node = to.path().address();
    boolean remote = node.hasGlobalScope();
    if (remote && sizeEstimate > largestOrdinary) {
      if (!relays.send(to, message, sizeEstimate, true)) {
        LargeMessageReceiver.at(node, resolver)
            .tell(new LargeMessageReceiver.LargeMessage<>(to, message));
      }
    } else if (!remote
        || !(direct.send(to, message, sizeEstimate)
            || relays.send(to, message, sizeEstimate, false))) {
      to.tell(message);
    }
  }
}
