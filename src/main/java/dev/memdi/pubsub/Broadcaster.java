package dev.memdi.pubsub;

import dev.memdi.api.Bytes;
import dev.memdi.api.ClusterView;
import dev.memdi.api.feature.Feature;
import dev.memdi.cluster.transport.ActorLocator;
import dev.memdi.cluster.transport.MessageSender;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges published messages with the nodes of releases that lack {@link Feature#SHARED_CLIENTS}.
 * They get all messages, and confirm none.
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

  /** A message that was published at this node. */
  record Publish(Published published, SendBacklog backlog) implements Command {}

  /** Where the messages of other nodes go from now on. */
  public record DeliverTo(ClusterChannels channels) implements Command {}

  record ViewChanged(ClusterView view) implements Command {}

  private final Function<String, ActorRef<Command>> refs;
  private final MessageSender sender;
  private @Nullable ClusterChannels channels;
  private List<ActorRef<Command>> others = List.of();
  private Map<ActorRef<Command>, Long> unreachable = Map.of(); // with the bytes sent since

  private Broadcaster(ActorContext<Command> context, Function<String, ActorRef<Command>> refs) {
    super(context);
    this.refs = refs;
    this.sender = new MessageSender(context.getSystem());
  }

  /** Creates the broadcaster of a node; {@code refs} finds those at other addresses. */
  public static Behavior<Command> create(Function<String, ActorRef<Command>> refs) {
    return Behaviors.setup(context -> new Broadcaster(context, refs));
  }

  /** Finds broadcasters by their path, which is the same on every node. */
  public static Function<String, ActorRef<Command>> byPath(ActorSystem<?> system) {
    ActorLocator locator = new ActorLocator(system);
    return address -> locator.actorAt(address, PATH);
  }

  /** Passes messages to a broadcaster while the cluster has an earlier node. Thread-safe. */
  public static final class Outlet implements ClusterChannels.EarlierNodes {
    private final ActorRef<Command> broadcaster;
    private final SendBacklog backlog = new SendBacklog();
    private volatile boolean isNeeded;

    public Outlet(ActorRef<Command> broadcaster) {
      this.broadcaster = broadcaster;
    }

    public void viewChanged(ClusterView view) {
      broadcaster.tell(new ViewChanged(view));
      isNeeded = !Feature.SHARED_CLIENTS.isOnAll(view);
    }

    @Override
    public void send(boolean sharded, Bytes channel, Bytes message) {
      if (isNeeded) {
        Published published = new Published(sharded, channel, message).countedIn(backlog);
        broadcaster.tell(new Publish(published, backlog));
      }
    }

    @Override
    public boolean isCongested(int times, long nowMillis) {
      return times == 1 ? backlog.isFull(nowMillis) : backlog.isTwiceFull(nowMillis);
    }
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder().onMessage(Command.class, this::on).build();
  }

  private Behavior<Command> on(Command command) {
    switch (command) {
      case Publish(Published published, SendBacklog backlog) -> {
        others.forEach(other -> send(other, published, backlog));
        published.whenSent().run();
      }
      case Published(boolean sharded, Bytes channel, Bytes message, _) -> {
        if (channels != null) {
          var _ = channels.deliver(sharded, channel, message, Channels.Origin.OTHER_NODE);
        }
      }
      case DeliverTo(ClusterChannels chosen) -> channels = chosen;
      case ViewChanged(ClusterView view) -> viewChanged(view);
    }
    return this;
  }

  private void viewChanged(ClusterView view) {
    Map<ActorRef<Command>, Long> before = unreachable;
    unreachable = new HashMap<>();
    others = new ArrayList<>();
    for (ClusterView.Node node : view.nodes()) {
      if (!Feature.SHARED_CLIENTS.isOn(node)) {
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
