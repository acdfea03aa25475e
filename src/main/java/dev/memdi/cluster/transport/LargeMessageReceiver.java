package dev.memdi.cluster.transport;

import com.typesafe.config.Config;
import java.util.List;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Receives messages that are too large for an ordinary frame, and passes them to their actors. The
 * transport has a separate stream for large messages, and selects it by the path of the receiver.
 * That is this actor, at {@link #PATH} on every node.
 */
public final class LargeMessageReceiver {
  /** The actor's name. Its parent is the system actor {@code memdi}. */
  public static final String NAME = "bulk";

  public static final String PATH = "/system/memdi/" + NAME;

  private static final String DESTINATIONS = "pekko.remote.artery.large-message-destinations";

  /** Messages to this actor. */
  public sealed interface Command {}

  /** A message for an actor of the receiving node. */
  public record LargeMessage<T>(ActorRef<T> to, T message) implements Command {
    /** The receiver is on another node if this one is its {@linkplain Relays relay}. */
    void deliver(ActorRefResolver resolver) {
      Address node = to.path().address();
      if (node.hasGlobalScope()) {
        at(node, resolver).tell(this);
      } else {
        to.tell(message);
      }
    }
  }

  private LargeMessageReceiver() {}

  public static Behavior<Command> create() {
    return Behaviors.setup(context -> {
      if (!isConfigured(context.getSystem().settings().config())) {
        context
            .getLog()
            .warn(
                "{} lacks {}, so large values do not reach other nodes: include"
                    + " memdi-pekko.conf in the configuration",
                DESTINATIONS,
                PATH);
      }
      return Behaviors.receiveMessage(command -> {
        switch (command) {
          case LargeMessage<?> large -> large.deliver(ActorRefResolver.get(context.getSystem()));
        }
        return Behaviors.same();
      });
    });
  }

  /** The actor on the node at that address. */
  public static ActorRef<Command> at(Address address, ActorRefResolver resolver) {
    return resolver.resolveActorRef(address + PATH);
  }

  private static boolean isConfigured(Config config) {
    boolean remote =
        List.of("remote", "cluster").contains(config.getString("pekko.actor.provider"));
    return !remote || config.getStringList(DESTINATIONS).contains(PATH);
  }
}
