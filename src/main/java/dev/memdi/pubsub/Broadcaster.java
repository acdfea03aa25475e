package dev.memdi.pubsub;

import dev.memdi.api.Bytes;
import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.cluster.transport.ActorLocator;
import dev.memdi.cluster.transport.MessageSender;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;

/**
 * Sends each message that is published at this node to all nodes, and delivers those of other nodes
 * to local listeners.
 */
public final class Broadcaster extends AbstractBehavior<Broadcaster.Command> {
  /** The broadcaster's name among its node's actors. */
  public static final String NAME = "broadcaster";

  private static final String PATH = "/system/memdi/" + NAME;

  public sealed interface Command {}

  /** A message between broadcasters: {@link BroadcasterSerializer} has its codec. */
  public sealed interface Remote extends Command {}

  /** A message that was published at the sender's node. */
  record Published(boolean sharded, Bytes channel, Bytes message) implements Remote {
    int sizeEstimate() {
      return 64 + channel.length() + message.length();
    }
  }

  /** A message to publish at all nodes; {@code here} are its local receivers. */
  record Publish(Published published, List<Channels.Audience> here) implements Command {}

  record Listen(Channels.Listener listener) implements Command {}

  public record ViewChanged(ClusterView view) implements Command {}

  private final NodeId self;
  private final Function<String, ActorRef<Command>> refs;
  private final MessageSender sender;
  private final List<Channels.Listener> listeners = new ArrayList<>();
  private List<ActorRef<Command>> others = List.of();

  private Broadcaster(
      ActorContext<Command> context, NodeId self, Function<String, ActorRef<Command>> refs) {
    super(context);
    this.self = self;
    this.refs = refs;
    this.sender = new MessageSender(context.getSystem());
  }

  /** Creates the broadcaster of node {@code self}; {@code refs} finds those at other addresses. */
  public static Behavior<Command> create(NodeId self, Function<String, ActorRef<Command>> refs) {
    return Behaviors.setup(context -> new Broadcaster(context, self, refs));
  }

  /** Finds broadcasters by their path, which is the same on every node. */
  public static Function<String, ActorRef<Command>> byPath(ActorSystem<?> system) {
    ActorLocator locator = new ActorLocator(system);
    return address -> locator.actorAt(address, PATH);
  }

  /** The interface of a broadcaster for the edges. */
  public static Channels channels(ActorRef<Command> broadcaster) {
    List<Channels.Listener> listeners = new CopyOnWriteArrayList<>();
    return new Channels() {
      @Override
      public long publish(boolean sharded, Bytes channel, Bytes message) {
        List<Audience> here =
            listeners.stream().map(listener -> listener.audience(sharded, channel)).toList();
        broadcaster.tell(new Publish(new Published(sharded, channel, message), here));
        return here.stream().mapToLong(Audience::size).sum();
      }

      @Override
      public long receivers(boolean sharded, Bytes channel) {
        return listeners.stream().mapToLong(one -> one.audience(sharded, channel).size()).sum();
      }

      @Override
      public Subscribers subscribers() {
        return listeners.stream()
            .flatMap(one -> one.subscribers().stream())
            .findFirst()
            .orElse(Subscribers.NONE);
      }

      @Override
      public void listen(Listener listener) {
        listeners.add(listener);
        broadcaster.tell(new Listen(listener));
      }
    };
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder().onMessage(Command.class, this::on).build();
  }

  private Behavior<Command> on(Command command) {
    switch (command) {
      case Publish(Published published, List<Channels.Audience> here) -> {
        here.forEach(audience -> audience.tell(published.message()));
        others.forEach(other -> sender.send(other, published, published.sizeEstimate()));
      }
      case Published(boolean sharded, Bytes channel, Bytes message) ->
          listeners.forEach(listener -> listener.audience(sharded, channel).tell(message));
      case Listen(Channels.Listener listener) -> listeners.add(listener);
      case ViewChanged(ClusterView view) ->
          others =
              view.nodes().stream()
                  .filter(node -> !node.id().equals(self))
                  .map(node -> refs.apply(node.address()))
                  .toList();
    }
    return this;
  }
}
