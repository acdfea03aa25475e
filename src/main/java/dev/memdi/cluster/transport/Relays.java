package dev.memdi.cluster.transport;

import dev.memdi.cluster.transport.LargeMessageReceiver.LargeMessage;
import dev.memdi.config.PerSystem;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.FunctionRef;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import scala.runtime.BoxedUnit;

/**
 * Sends messages through a third node to the nodes that this one can't reach directly. {@link
 * MessageSender} and the references of {@link ActorLocator} and {@link RefCodec} use it, so no
 * actor has to know of a broken link. A message passes one relay at most. Thread-safe.
 */
public final class Relays {
  private static final PerSystem<Relays> INSTANCE = PerSystem.typed(Relays::new);

  /**
   * A node that forwards messages.
   *
   * @param link the link to that node, whatever node the receiver is on
   * @param large takes the messages that the link can't
   */
  public record Relay(DirectTransport link, ActorRef<LargeMessageReceiver.Command> large) {}

  private static final int USUAL_SIZE = 256;

  private final org.apache.pekko.actor.ActorSystem system;
  private volatile Map<Address, Relay> relays = new HashMap<>();
  private volatile DirectTransport links = DirectTransport.NONE;

  private Relays(ActorSystem<?> system) {
    this.system = Adapter.toClassic(system);
  }

  public static Relays of(ActorSystem<?> system) {
    return INSTANCE.of(system);
  }

  /**
   * @param byNode the relay for each node that needs one
   * @param onward carries the messages that this node forwards for others
   */
  public void use(Map<Address, Relay> byNode, DirectTransport onward) {
    relays = new HashMap<>(byNode);
    links = onward;
  }

  /** Returns false if the receiver's node has no relay. */
  <T> boolean send(ActorRef<T> to, T message, int sizeEstimate, boolean isLarge) {
    Relay relay = relays.get(to.path().address());
    if (relay == null) {
      return false;
    }
    if (isLarge || !relay.link().send(to, message, sizeEstimate)) {
      relay.large().tell(new LargeMessage<>(to, message));
    }
    return true;
  }

  /** The reference itself, or an equal one that uses the relay if its node has one now. */
  <T> ActorRef<T> ifNeeded(ActorRef<T> remote) {
    Map<Address, Relay> now = relays;
    return now.isEmpty() || !now.containsKey(remote.path().address())
        ? remote
        : reference(remote, Adapter.toClassic(remote)::tell);
  }

  /**
   * A reference that uses a relay whenever there is one.
   *
   * @param direct takes the other messages, with their senders
   */
  <T> ActorRef<T> reference(
      ActorRef<T> remote, BiConsumer<Object, org.apache.pekko.actor.ActorRef> direct) {
    return Adapter.toTyped(
        new FunctionRef(
            remote.path(),
            system.provider(),
            system,
            (sender, message) -> {
              // A relay would lose the sender, which only Pekko's own messages have.
              if (sender != null || !send(remote.unsafeUpcast(), message, USUAL_SIZE, false)) {
                direct.accept(message, sender);
              }
              return BoxedUnit.UNIT;
            }));
  }

  /** Passes on a message that has arrived for an actor of another node. */
  public <T> void forward(ActorRef<T> to, T message, int size) {
    if (!links.send(to, message, size)) {
      to.tell(message);
    }
  }
}
