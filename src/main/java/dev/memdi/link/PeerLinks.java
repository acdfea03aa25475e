package dev.memdi.link;

import static java.util.Objects.requireNonNull;

import dev.memdi.api.Bytes;
import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.cluster.LinksChanged;
import dev.memdi.cluster.actor.TimedActor;
import dev.memdi.cluster.transport.ActorLocator;
import dev.memdi.cluster.transport.LargeMessageReceiver;
import dev.memdi.cluster.transport.Relays;
import dev.memdi.config.Address;
import dev.memdi.config.ClusterSettings;
import dev.memdi.config.Settings;
import dev.memdi.tls.Tls;
import io.netty.channel.Channel;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.eventstream.EventStream;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Keeps a link to every other node in the view. This node listens, and sends an offer with its port
 * to the nodes with smaller identities. When it has the offer of a node with a larger identity, it
 * connects there. It retries both until there is a link. Meanwhile, messages go through a relay if
 * {@link LinkStates} names one.
 */
public final class PeerLinks extends TimedActor<PeerLinks.Command> {
  /** The actor's name. Its parent is the system guardian. */
  public static final String NAME = "memdi-links";

  private static final String PATH = "/system/" + NAME;

  public sealed interface Command {}

  public record ViewChanged(ClusterView view) implements Command {}

  /** A message between nodes: {@link PeerLinksSerializer} has its codec. */
  public sealed interface Remote extends Command {}

  /**
   * Informs one incarnation of a node where to connect for a link to this one.
   *
   * @param token identifies the node that connects
   * @param answer identifies the node that listens, whose port anybody can take once it is dead.
   *     Empty unless the nodes have a secret
   */
  public record Offer(NodeId from, NodeId to, int port, Bytes token, Bytes answer)
      implements Remote {}

  /** The sender's links, and the nodes that it can't reach directly. Sent only over a link. */
  record Report(NodeId from, List<NodeId> linked, List<NodeId> cutOff) implements Remote {}

  /** The heartbeat of a node that has no link to the receiver. Sent only by Pekko's remoting. */
  record Unlinked(NodeId from) implements Remote {}

  /** This node listens. */
  record Listening(Channel server, int port) implements Command {}

  record CannotListen(Throwable why) implements Command {}

  /** A link was opened, and the other node is identified. */
  record Opened(NodeId node, Link link) implements Command {}

  /** A link was closed or could not be opened. */
  record Closed(NodeId node, Optional<Link> link) implements Command {}

  private record Retry() implements Command {}

  /** The interval at which offers and connection attempts are retried. */
  private static final Duration RETRY_INTERVAL = Duration.ofMillis(300);

  private static final int TOKEN_BYTES = 16;
  private static final int REPORT_SIZE = 1024;

  private final NodeId self;
  private final LinkRegistry linkRegistry;
  private final Connector connector;
  private final Bytes token = randomToken();
  private final Bytes answer;
  private final Map<NodeId, Peer> peers = new TreeMap<>();
  private final LinkStates states;
  private LinksChanged published = LinksChanged.NONE;
  private Optional<Listening> listening = Optional.empty();

  private static final class Peer {
    final Address address;
    Optional<Report> sent = Optional.empty();
    Optional<Offer> offer = Optional.empty();
    Optional<Link> link = Optional.empty();
    boolean connecting;

    Peer(Address address) {
      this.address = address;
    }
  }

  private PeerLinks(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      NodeId self,
      ClusterSettings.Link settings,
      String listenAt,
      EventLoops loops,
      LinkRegistry linkRegistry) {
    super(context, timers);
    this.self = self;
    this.states = new LinkStates(self);
    this.linkRegistry = linkRegistry;
    this.answer = Tls.of(context.getSystem()).hasSecret() ? randomToken() : Bytes.EMPTY;
    this.connector =
        new Connector(context.getSystem(), loops, self, settings.pendingBytes(), context.getSelf());
    connector.listen(listenAt, settings.port(), token, answer);
  }

  private static Bytes randomToken() {
    byte[] random = new byte[TOKEN_BYTES];
    new SecureRandom().nextBytes(random);
    return Bytes.wrap(random);
  }

  /**
   * Keeps the links of a node that other nodes know by its address in the view.
   *
   * @param listenAt the host to listen at
   */
  public static Behavior<Command> create(
      NodeId self, ClusterSettings.Link settings, String listenAt, LinkRegistry linkRegistry) {
    return TimedActor.setup((context, timers) -> {
      Optional<EventLoops> loops = EventLoops.ofThisThread();
      if (loops.isEmpty()) {
        context
            .getLog()
            .warn(
                "{} does not use {}: nodes communicate by Pekko remoting only",
                Settings.DATA_PATH,
                LoopExecutor.class);
        return Behaviors.empty();
      }
      return new PeerLinks(context, timers, self, settings, listenAt, loops.get(), linkRegistry);
    });
  }

  @Override
  protected Behavior<Command> on(Command command) {
    switch (command) {
      case ViewChanged changed -> follow(changed.view());
      case Offer offer -> {
        Peer peer = peers.get(offer.from());
        if (peer != null && offer.to().equals(self)) {
          peer.offer = Optional.of(offer);
          connect(offer.from(), peer);
        }
      }
      case Listening now -> {
        listening = Optional.of(now);
        peers.forEach(this::connect);
      }
      case CannotListen not ->
          context
              .getLog()
              .warn(
                  "can't listen for links, so nodes communicate by Pekko remoting only: {}",
                  not.why().toString());
      case Opened opened -> opened(opened.node(), opened.link());
      case Closed closed -> closed(closed.node(), closed.link());
      case Report report -> states.reported(report);
      case Unlinked(NodeId from) -> states.heard(from);
      case Retry _ -> retry();
    }
    publish();
    return this;
  }

  private void retry() {
    for (NodeId lost : states.tick()) {
      RemotingReset.start(context.getSystem(), requireNonNull(peers.get(lost)).address);
    }
    peers.forEach(this::connect);
    for (Peer peer : peers.values()) {
      if (peer.link.isEmpty()) {
        Adapter.toClassic(context.getSystem())
            .actorSelection(pekko(peer) + PATH)
            .tell(new Unlinked(self), org.apache.pekko.actor.ActorRef.noSender());
        retryLater();
      }
    }
  }

  /** Passes changes on to the other nodes, to the senders of this node, and to its view. */
  private void publish() {
    Report report = states.report();
    for (Peer peer : peers.values()) {
      if (peer.link.isPresent() && !peer.sent.equals(Optional.of(report))) {
        if (peer.link.get().send(remote(peer), report, REPORT_SIZE)) {
          peer.sent = Optional.of(report);
        } else {
          retryLater();
        }
      }
    }

    ActorSystem<?> system = context.getSystem();
    Map<org.apache.pekko.actor.Address, Relays.Relay> relays = new HashMap<>();
    states
        .relays()
        .forEach((node, through) -> {
          Peer relay = requireNonNull(peers.get(through));
          relays.put(
              pekko(requireNonNull(peers.get(node))),
              new Relays.Relay(
                  relay.link.orElseThrow()::send,
                  LargeMessageReceiver.at(pekko(relay), ActorRefResolver.get(system))));
        });
    Relays.of(system).use(relays, linkRegistry);

    LinksChanged summary = states.summary();
    if (!summary.equals(published)) {
      published = summary;
      system.eventStream().tell(new EventStream.Publish<>(summary));
    }
  }

  private void follow(ClusterView view) {
    peers
        .entrySet()
        .removeIf(entry -> {
          boolean gone = view.node(entry.getKey()).isEmpty();
          if (gone) {
            entry.getValue().link.ifPresent(link -> drop(entry.getValue(), link));
          }
          return gone;
        });
    for (ClusterView.Node node : view.nodes()) {
      if (!node.id().equals(self) && !peers.containsKey(node.id())) {
        Address.parse(node.address()).ifPresent(address -> peers.put(node.id(), new Peer(address)));
      }
    }
    states.follow(peers.keySet());
    peers.forEach(this::connect);
  }

  /** Takes the next step towards a missing link. */
  private void connect(NodeId id, Peer peer) {
    if (peer.link.isPresent() || peer.connecting) {
      return;
    }
    if (isDialledBy(id)) {
      listening.ifPresent(now -> remote(peer).tell(new Offer(self, id, now.port(), token, answer)));
    } else if (peer.offer.isPresent()) {
      peer.connecting = true;
      connector.connect(peer.address.host(), peer.offer.get());
    }
    retryLater();
  }

  private boolean isDialledBy(NodeId other) {
    return other.compareTo(self) < 0;
  }

  private void retryLater() {
    scheduleOnce(new Retry(), RETRY_INTERVAL);
  }

  private void opened(NodeId id, Link link) {
    Peer peer = peers.get(id);
    if (peer == null) {
      link.close(); // not in the view
      return;
    }
    peer.connecting = false;
    peer.link.ifPresent(earlier -> drop(peer, earlier));
    peer.link = Optional.of(link);
    peer.sent = Optional.empty();
    states.opened(id);
    linkRegistry.connect(pekko(peer), link);
  }

  private void closed(NodeId id, Optional<Link> link) {
    Peer peer = peers.get(id);
    if (peer == null) {
      return;
    }
    if (link.isEmpty()) {
      peer.connecting = false;
    } else if (peer.link.equals(link)) {
      linkRegistry.disconnect(pekko(peer), link.get());
      peer.link = Optional.empty();
      states.closed(id, link.get().wasSilent());
    }
    retryLater();
  }

  private void drop(Peer peer, Link link) {
    linkRegistry.disconnect(pekko(peer), link);
    link.close();
  }

  @Override
  protected void onStop() {
    peers.values().forEach(peer -> peer.link.ifPresent(link -> drop(peer, link)));
    listening.ifPresent(now -> {
      var _ = now.server().close();
    });
  }

  private org.apache.pekko.actor.Address pekko(Peer peer) {
    return new org.apache.pekko.actor.Address(
        "pekko", context.getSystem().name(), peer.address.host(), peer.address.port());
  }

  private ActorRef<Command> remote(Peer peer) {
    return new ActorLocator(context.getSystem()).actorAt(peer.address.toString(), PATH);
  }
}
