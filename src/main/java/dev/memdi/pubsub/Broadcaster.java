package dev.memdi.pubsub;

import dev.memdi.api.Bytes;
import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.cluster.transport.ActorLocator;
import dev.memdi.cluster.transport.MessageSender;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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

  /** A message that was published at the sender's node. Its serializer runs {@code whenSent}. */
  record Published(boolean sharded, Bytes channel, Bytes message, Runnable whenSent)
      implements Remote {
    Published(boolean sharded, Bytes channel, Bytes message) {
      this(sharded, channel, message, SendBacklog.UNCOUNTED);
    }

    Published countedIn(SendBacklog backlog) {
      return new Published(sharded, channel, message, backlog.add(message.length()));
    }

    int sizeEstimate() {
      return 64 + channel.length() + message.length();
    }
  }

  /** A message to publish at all nodes; {@code here} are its local receivers. */
  record Publish(Published published, List<Channels.Audience> here, SendBacklog backlog)
      implements Command {}

  record Listen(Channels.Listener listener) implements Command {}

  public record ViewChanged(ClusterView view) implements Command {}

  private final NodeId self;
  private final Function<String, ActorRef<Command>> refs;
  private final MessageSender sender;
  private final List<Channels.Listener> listeners = new ArrayList<>();
  private List<ActorRef<Command>> others = List.of();
  private Map<ActorRef<Command>, Long> unreachable = Map.of(); // with the bytes sent since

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
    SendBacklog backlog = new SendBacklog();
    return new Channels() {
      @Override
      public boolean isCongested(long nowMillis) {
        return backlog.isFull(nowMillis);
      }

      @Override
      public boolean isCongestedForScripts(long nowMillis) {
        return backlog.isTwiceFull(nowMillis);
      }

      @Override
      public long publish(boolean sharded, Bytes channel, Bytes message) {
        List<Audience> here =
            listeners.stream().map(listener -> listener.audience(sharded, channel)).toList();
        broadcaster.tell(
            new Publish(
                new Published(sharded, channel, message).countedIn(backlog), here, backlog));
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
      case Publish(Published published, List<Channels.Audience> here, SendBacklog backlog) -> {
        here.forEach(audience -> audience.tell(published.message()));
        others.forEach(other -> send(other, published, backlog));
        published.whenSent().run();
      }
      case Published(boolean sharded, Bytes channel, Bytes message, _) ->
          listeners.forEach(listener -> listener.audience(sharded, channel).tell(message));
      case Listen(Channels.Listener listener) -> listeners.add(listener);
      case ViewChanged(ClusterView view) -> viewChanged(view);
    }
    return this;
  }

  private void viewChanged(ClusterView view) {
    Map<ActorRef<Command>, Long> before = unreachable;
    unreachable = new HashMap<>();
    others = new ArrayList<>();
    for (ClusterView.Node node : view.nodes()) {
      if (!node.id().equals(self)) {
        ActorRef<Command> other = refs.apply(node.address());
        others.add(other);
        if (!node.reachable()) {
          unreachable.put(other, before.getOrDefault(other, 0L));
        }
      }
    }
  }

  /** Publishers do not wait for an unreachable node. It gets only the first large messages. */
  private void send(ActorRef<Command> to, Published published, SendBacklog backlog) {
    int size = published.message().length();
    Long queued = unreachable.get(to);
    if (size <= Channels.SMALL) {
      sender.send(to, published, published.sizeEstimate());
    } else if (queued == null) {
      sender.send(to, published.countedIn(backlog), published.sizeEstimate());
    } else if (queued <= SendBacklog.LIMIT) {
      unreachable.put(to, queued + size);
      Published uncounted =
          new Published(published.sharded(), published.channel(), published.message());
      sender.send(to, uncounted, published.sizeEstimate());
      if (queued + size > SendBacklog.LIMIT) {
        getContext()
            .getLog()
            .warn(
                "dropping large published messages for {} until it is reachable",
                to.path().address());
      }
    }
  }
}
