package dev.memdi.edge.resp;

import dev.memdi.access.Access;
import dev.memdi.admin.EdgeFindings;
import dev.memdi.admin.RedisGateway;
import dev.memdi.api.Bytes;
import dev.memdi.api.Clock;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.NodeId;
import dev.memdi.cluster.PortRole;
import dev.memdi.cluster.admission.AdmissionStatus;
import dev.memdi.command.ReservedChannels;
import dev.memdi.config.LiveSettings;
import dev.memdi.config.NodeSettings;
import dev.memdi.config.OpenFiles;
import dev.memdi.config.Settings;
import dev.memdi.edge.listen.Listeners;
import dev.memdi.edge.listen.ProtocolCheck;
import dev.memdi.edge.resp.client.Client;
import dev.memdi.edge.resp.client.Clients;
import dev.memdi.edge.resp.client.LegacyPolls;
import dev.memdi.edge.resp.client.SessionNumbers;
import dev.memdi.edge.resp.client.Tracking;
import dev.memdi.edge.resp.client.UnguardedNode;
import dev.memdi.edge.resp.cluster.MinReplicas;
import dev.memdi.edge.resp.cluster.Outages;
import dev.memdi.edge.resp.cluster.Redirection;
import dev.memdi.edge.resp.cluster.ReplicaEvents;
import dev.memdi.edge.resp.cluster.Sentinels;
import dev.memdi.edge.resp.cluster.Topology;
import dev.memdi.edge.resp.command.server.ClusterClients;
import dev.memdi.edge.resp.command.server.InfoSections;
import dev.memdi.edge.resp.command.server.SentinelPort;
import dev.memdi.edge.resp.dispatch.CommandStatistics;
import dev.memdi.edge.resp.dispatch.DenialLog;
import dev.memdi.edge.resp.dispatch.Monitors;
import dev.memdi.edge.resp.dispatch.NodeParameters;
import dev.memdi.edge.resp.dispatch.RespBackend;
import dev.memdi.edge.resp.dispatch.SlowCommands;
import dev.memdi.edge.resp.protocol.ReplyWriter;
import dev.memdi.edge.resp.pubsub.KeyspaceEvents;
import dev.memdi.edge.resp.pubsub.Subscriptions;
import dev.memdi.pubsub.Channels;
import dev.memdi.routing.Administration;
import dev.memdi.routing.ClientMemory;
import dev.memdi.routing.LeaderDirectory;
import dev.memdi.routing.Router;
import dev.memdi.routing.Routers;
import dev.memdi.routing.command.NodeCursors;
import dev.memdi.routing.memory.InputBudget;
import dev.memdi.routing.search.AggregateCursors;
import dev.memdi.routing.watch.LegacyWatches;
import dev.memdi.statistics.NodeStatistics;
import dev.memdi.tls.ClientTls;
import dev.memdi.tls.Tls;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.EpollSocketChannelConfig;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import jdk.net.ExtendedSocketOptions;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts and stops the Redis protocol server of a node. */
public final class RespEdge {
  private static final Logger LOG = LoggerFactory.getLogger(RespEdge.class);

  // Two phases of Pekko's coordinated shutdown take 5 s each: the first has the next two times.

  /** How long a stopping primary waits for its successor before it ends connections. */
  private static final Duration HANDS_OVER_WITHIN = Duration.ofMillis(1500);

  /** How long it then still answers on its open connections. */
  private static final Duration DRAINS_WITHIN = Duration.ofSeconds(3);

  /** How long busy connections then get for the requests that have arrived. */
  private static final Duration FINISHES_WITHIN = Duration.ofSeconds(1);

  /** How long they then get for the replies to commands that have started. */
  private static final Duration ENDS_WITHIN = Duration.ofMillis(2500);

  /** How long clients get to read the final replies after the deadline. */
  private static final Duration LAST_MOMENT = Duration.ofSeconds(1);

  /** A keyspace that has failed its check for leaders gets this many checks a second. */
  private static final int CHECKS_IN_DOUBT = 5;

  private static final String NEEDS_TLS =
      "-ERR this port needs TLS: connect with it, as redis-cli --tls does\r\n";

  /** Limits for unsent replies, in bytes. Above the high mark, a connection starts no commands. */
  private static final WriteBufferWaterMark UNSENT =
      new WriteBufferWaterMark(64 * 1024, 128 * 1024);

  /** The maximum number of seconds that Linux accepts before the first keepalive probe. */
  private static final int MAX_KEEPALIVE = 32_767;

  private static final int KEEPALIVE_PROBES = 3;

  private final RespBackend backend;
  private final UnguardedNode node;
  private final EventLoopGroup threads;
  private final ClientTls tls;
  private final ReplicaEvents replicaEvents;
  private final ChannelGroup listeners = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
  private final ChannelGroup connections = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
  private volatile Optional<RespEdge> sentinelPort = Optional.empty();
  private volatile boolean stopping;
  private volatile boolean ending;
  private volatile boolean rejecting;

  private RespEdge(RespBackend backend, UnguardedNode node, EventLoopGroup threads, ClientTls tls) {
    this.backend = backend;
    this.node = node;
    this.threads = threads;
    this.tls = tls;
    this.replicaEvents = new ReplicaEvents(backend.sentinels().names(), this::announce);
  }

  /**
   * Starts a server without a port. It stops with the actor system.
   *
   * @param threads event loops for the network; they must outlive the server
   * @param version the version of memdi that {@code INFO} reports
   */
  public static RespEdge start(
      ActorSystem<?> system,
      EventLoopGroup threads,
      LiveSettings live,
      NodeId self,
      String version,
      Routers routers,
      Administration administration,
      Access access,
      Channels channels,
      LeaderDirectory leaders,
      Clock clock,
      MeterRegistry meters) {
    Settings settings = live.get();
    NodeSettings.Resp resp = settings.node().resp();
    Subscriptions subscriptions = new Subscriptions();
    Topology topology = new Topology(administration, self, leaders);
    Clients clients = new Clients(channels.peers());
    RespBackend backend =
        new RespBackend(
            self,
            version,
            live,
            access,
            new DenialLog(access.audit()),
            topology,
            new MinReplicas(topology::followers),
            new Redirection(resp.redirect(), self, leaders),
            new Sentinels(
                settings.node().sentinel(),
                self,
                leaders,
                id -> PortRole.REPLICA.addressOf(id, system),
                Optional.empty()),
            new Outages(
                administration::probe,
                self,
                leaders,
                routers.home(resp.keyspace()).keyspace(),
                NodeStatistics.of(system)::uptime),
            clock,
            StandardCommands.table(),
            clients,
            ClientMemory.of(system, settings),
            new CommandStatistics(NodeStatistics.of(system), clients.errors()),
            new SlowCommands(),
            new Monitors(),
            subscriptions,
            new KeyspaceEvents(routers.home(resp.keyspace()), subscriptions),
            new Tracking(routers, threads.next()),
            new LegacyPolls(LegacyWatches.serve(channels.peers(), clock), threads.next()),
            new NodeParameters(),
            NodeCursors.of(system),
            AggregateCursors.of(
                channels.peers(), clock, ClientMemory.of(system, settings).aggregations()),
            new SessionNumbers(
                new SecureRandom(), AdmissionStatus.of(system).seals(), clock.nanos()),
            new ConcurrentHashMap<>(),
            system.dispatchers().lookup(DispatcherSelector.blocking()),
            false);
    UnguardedNode node =
        new UnguardedNode(routers, administration, channels, access, backend.live()::limits);
    RespEdge edge = new RespEdge(backend, node, threads, Tls.of(system).clients());
    edge.connect(system, channels, meters);
    EdgeFindings.of(system)
        .watchClients(
            () -> edge.rejecting && edge.isFull(),
            "new Redis clients are rejected; raise memdi.node.resp.max-clients or ulimit -n");
    return edge;
  }

  /** Starts to accept connections without a socket, until the actor system has stopped. */
  public RedisGateway.Server acceptLocally(ActorSystem<?> system) {
    LocalConnections local = new LocalConnections(backend, node);
    var _ = system.getWhenTerminated().thenRun(local::stop);
    return local;
  }

  /**
   * Opens the port and returns its address; fails if it can't bind to the address. When the actor
   * system stops, the server stops listening, answers the commands that it has received, and then
   * closes its connections.
   */
  public CompletionStage<InetSocketAddress> listen(ActorSystem<?> system) {
    NodeSettings.Resp resp = backend.settings().node().resp();
    return listen(resp.host(), resp.port(), system)
        .thenCompose(address -> addReplicaPort().thenApply(_ -> address))
        .thenCompose(address -> addSentinelPort(address.getPort(), system).thenApply(_ -> address));
  }

  private CompletionStage<InetSocketAddress> listen(String host, int port, ActorSystem<?> system) {
    return bind(host, port, backend)
        .thenApply(listening -> {
          stopInOrder(system);
          var _ =
              system
                  .getWhenTerminated()
                  .thenRun(backend.sentinels().announceTo(this::announceSwitch));
          return (InetSocketAddress) listening.localAddress();
        });
  }

  private CompletionStage<?> addReplicaPort() {
    NodeSettings.RespReplica settings = backend.settings().node().respReplica();
    return settings.enabled()
        ? bind(settings.host(), settings.port(), backend.forReplicaPort())
        : CompletableFuture.completedStage(Done.getInstance());
  }

  private CompletionStage<?> addSentinelPort(int redisPort, ActorSystem<?> system) {
    NodeSettings.Sentinel settings = backend.sentinels().settings();
    if (!settings.enabled()) {
      return CompletableFuture.completedStage(Done.getInstance());
    }
    RespBackend own =
        backend.forSentinelPort(
            new Sentinels.OwnPort(id -> PortRole.SENTINEL.addressOf(id, system), redisPort),
            SentinelPort.table(backend.commands(), settings.signIn()));
    RespEdge edge = new RespEdge(own, node, threads, tls);
    sentinelPort = Optional.of(edge);
    return edge.listen(settings.host(), settings.port(), system);
  }

  private void announceSwitch(Bytes message) {
    announce(ReservedChannels.SWITCH_MASTER, message);
  }

  /** A node that is cut off announces nothing, and catches up when it is back. */
  private void announceReplicas() {
    Sentinels sentinels = backend.sentinels();
    sentinels
        .advertisedPrimary()
        .filter(_ -> backend.outages().isInTouch())
        .ifPresent(primary -> replicaEvents.update(primary, sentinels.replicas(primary)));
    sentinelPort.ifPresent(RespEdge::announceReplicas);
  }

  /** Jedis follows every Sentinel, so a node that may be wrong about the primary stays silent. */
  private void announce(Bytes channel, Bytes message) {
    if (!backend.outages().isInTouch()) {
      return;
    }
    if (backend.sentinels().isOwnPort()) {
      backend.clients().open().stream()
          .filter(Client::isSubscribed)
          .forEach(client -> SentinelPort.announce(client, channel, message));
    } else {
      backend.subscriptions().announce(channel, message);
    }
  }

  private void watchLeaders(ActorSystem<?> system) {
    var _ =
        checkLeaders()
            .thenAccept(inDoubt -> {
              for (int i = 1; inDoubt && i < CHECKS_IN_DOUBT; i++) {
                Duration delay = Duration.ofSeconds(i).dividedBy(CHECKS_IN_DOUBT);
                system
                    .scheduler()
                    .scheduleOnce(delay, this::checkLeaders, system.executionContext());
              }
            });
  }

  private CompletionStage<Boolean> checkLeaders() {
    Routers routers = node.routers();
    List<Keyspace> used =
        routers.inOrder().size() == 1
            ? List.of(routers.inOrder().getFirst().keyspace())
            : backend.clients().open().stream()
                .map(client -> client.router().keyspace())
                .distinct()
                .toList();
    return backend
        .outages()
        .check(used, name -> routers.named(name).map(Router::keyspace))
        .thenApply(inDoubt -> {
          shed();
          sentinelPort.ifPresent(RespEdge::shed);
          return inDoubt;
        });
  }

  private void shed() {
    if (backend.outages().exist()) {
      connections.forEach(channel -> onHandler(channel, Connection::checkOutage));
    }
  }

  private void connect(ActorSystem<?> system, Channels channels, MeterRegistry meters) {
    FunctionCounter.builder("memdi.resp.requests", backend.clients(), Clients::requests)
        .description("Requests of clients of the Redis protocol, and of Java clients")
        .register(meters);
    Gauge.builder("memdi.resp.connections", connections, ChannelGroup::size)
        .description("Open connections of Redis and Java clients")
        .register(meters);
    Gauge.builder("memdi.resp.input.bytes", backend.memory().input(), InputBudget::held)
        .description("Memory of the queued requests of clients, and of uploads")
        .register(meters);
    backend.statistics().node().countScriptsIn(backend.statistics());
    backend.statistics().node().answerInfoBy(this::infoForScript);
    backend.statistics().sample(0, backend.clock().nanos());
    Runnable apply = () -> backend.parameters().apply(backend, () -> {});
    backend.live().listen(apply);
    backend
        .access()
        .listen(() ->
            connections.forEach(channel -> onHandler(channel, Connection::closeIfUserRemoved)));
    apply.run();
    backend.subscriptions().join(channels);
    backend.clients().publishPause().askThrough(node.routers());
    ClusterClients.serve(backend);
    Duration second = Duration.ofSeconds(1);
    var _ =
        system
            .scheduler()
            .scheduleWithFixedDelay(
                second, second, () -> eachSecond(system), system.executionContext());
  }

  /** A script does not know its keyspace, so that is only certain if there is no other. */
  private String infoForScript(List<Bytes> arguments, boolean detailed) {
    Keyspaces all = node.routers().keyspaces();
    Optional<Keyspace> only =
        all.inOrder().size() == 1 ? Optional.of(all.inOrder().getFirst()) : Optional.empty();
    return InfoSections.text(
        new InfoSections(backend, only, all.shards(), false)
            .sections(detailed, InfoSections.wantedBy(arguments)));
  }

  private void eachSecond(ActorSystem<?> system) {
    watchLeaders(system);
    announceReplicas();
    backend.statistics().sample(backend.clients().requests(), backend.clock().nanos());
    var _ = backend.minReplicas().refresh();
    long limit = backend.settings().node().resp().idleTimeout().toSeconds();
    if (limit > 0) {
      connections.forEach(channel -> onHandler(channel, connection -> connection.checkIdle(limit)));
    }
  }

  /** As in Redis, the probes together take as long as the silence before them. */
  private void keepAlive(ChannelConfig socket) {
    long seconds = backend.settings().node().resp().tcpKeepalive().toSeconds();
    int idle = Math.clamp(seconds, 1, MAX_KEEPALIVE);
    int interval = Math.max(1, idle / KEEPALIVE_PROBES);
    if (socket instanceof EpollSocketChannelConfig epoll) {
      epoll.setTcpKeepIdle(idle).setTcpKeepIntvl(interval).setTcpKeepCnt(KEEPALIVE_PROBES);
    } else if (ModuleLayer.boot().findModule("jdk.net").isPresent()) {
      socket.setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE), idle);
      socket.setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPINTERVAL), interval);
      socket.setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPCOUNT), KEEPALIVE_PROBES);
    }
    socket.setOption(ChannelOption.SO_KEEPALIVE, seconds > 0);
  }

  private CompletionStage<Channel> bind(String host, int port, RespBackend served) {
    ServerBootstrap bootstrap =
        new ServerBootstrap()
            .group(threads)
            .channel(Listeners.channel())
            .option(Listeners.ACCEPTS, Listeners.manyPerTurn())
            .option(ChannelOption.SO_BACKLOG, 1024)
            .option(ChannelOption.SO_REUSEADDR, true)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
            .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, UNSENT)
            .childHandler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    keepAlive(channel.config());
                    tls.begin(channel, NEEDS_TLS, secured -> accept(secured, served));
                  }
                });
    CompletableFuture<Channel> bound = new CompletableFuture<>();
    bootstrap
        .bind(host, port)
        .addListener(
            (ChannelFutureListener)
                future -> {
                  if (future.isSuccess()) {
                    listeners.add(future.channel());
                    bound.complete(future.channel());
                  } else {
                    bound.completeExceptionally(future.cause());
                  }
                });
    return bound;
  }

  private boolean isFull() {
    return backend.clients().open().size() >= backend.clients().limit()
        || !OpenFiles.OF_PROCESS.haveCapacityForClient();
  }

  private void accept(Channel channel, RespBackend served) {
    long limit = backend.clients().limit();
    boolean many = backend.clients().open().size() >= limit;
    if (isFull() && !backend.clients().evictUnauthenticated()) {
      if (!rejecting) { // log once, until connections are accepted again
        LOG.warn(
            "rejecting new clients: {}",
            many
                ? "the limit of %d is reached (memdi.node.resp.max-clients)".formatted(limit)
                : "too few file descriptors are left (raise ulimit -n)");
      }
      rejecting = true;
      backend.statistics().rejectedConnections().increment();
      ReplyWriter out = new ReplyWriter(2);
      out.error("ERR max number of clients reached");
      channel.writeAndFlush(out.toBuffer(channel.alloc())).addListener(ChannelFutureListener.CLOSE);
      return;
    }
    rejecting = false;
    new ProtocolCheck(ProtocolCheck.Protocol.REDIS, backend.settings().node()).addTo(channel);
    channel.pipeline().addLast(new Connection(served, node));
    connections.add(channel);
    // the shutdown may have missed this connection
    if (ending) {
      onConnection(channel, GracefulClose::afterAnswers);
    } else if (stopping) {
      onConnection(channel, GracefulClose::whenIdle);
    }
  }

  private void stopInOrder(ActorSystem<?> system) {
    CoordinatedShutdown shutdown = CoordinatedShutdown.get(system);
    // while leaderships are transferred, so that commands that wait for a new leader are answered
    shutdown.addTask(
        CoordinatedShutdown.PhaseBeforeServiceUnbind(),
        "memdi-resp-drains",
        () -> handOver().thenCompose(this::drain));
    // before HTTP ends, since a load balancer cuts the connections of a node without health checks
    shutdown.addTask(CoordinatedShutdown.PhaseServiceUnbind(), "memdi-resp-ends", this::end);
  }

  /** A client that loses its connection asks the Sentinels, which must name another node. */
  private CompletionStage<Boolean> handOver() {
    return backend
        .sentinels()
        .resign()
        .toCompletableFuture()
        .completeOnTimeout(false, HANDS_OVER_WITHIN.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Stops listening before it ends connections, so that clients can't reconnect to this node. */
  private CompletionStage<Done> drain(boolean switched) {
    CompletableFuture<Done> shut = new CompletableFuture<>();
    listeners
        .close()
        .addListener(closed -> {
          stopping = true;
          Consumer<GracefulClose> end =
              switched ? GracefulClose::afterSwitch : GracefulClose::whenIdle;
          connections.forEach(channel -> onConnection(channel, end));
          shut.complete(Done.getInstance());
        });
    return shut.thenCompose(done -> closed(DRAINS_WITHIN));
  }

  /**
   * Ends the remaining connections. Each ends when its started commands are answered. After the
   * deadline, the remaining commands get the reply that their outcome is unknown.
   */
  private CompletionStage<Done> end() {
    ending = true;
    connections.forEach(channel -> onConnection(channel, GracefulClose::afterReceived));
    return closed(FINISHES_WITHIN)
        .thenCompose(over -> {
          connections.forEach(channel -> onConnection(channel, GracefulClose::afterAnswers));
          return closed(ENDS_WITHIN);
        })
        .thenCompose(over -> {
          connections.forEach(channel ->
              onConnection(channel, close -> close.withoutAnswers("the node has stopped")));
          return closed(LAST_MOMENT);
        })
        .thenApply(over -> {
          var _ = connections.close();
          return over;
        });
  }

  /** Completes when all connections are closed, or after {@code within}. */
  private CompletionStage<Done> closed(Duration within) {
    CompletableFuture<Done> closed = new CompletableFuture<>();
    connections.newCloseFuture().addListener(all -> closed.complete(Done.getInstance()));
    return closed.completeOnTimeout(Done.getInstance(), within.toMillis(), TimeUnit.MILLISECONDS);
  }

  private static void onConnection(Channel channel, Consumer<GracefulClose> what) {
    onHandler(channel, connection -> what.accept(connection.gracefulClose()));
  }

  /**
   * Runs on the channel's event loop, since the handler is ready only when the channel is active.
   */
  private static void onHandler(Channel channel, Consumer<Connection> what) {
    channel
        .eventLoop()
        .execute(() -> {
          Connection connection = channel.pipeline().get(Connection.class);
          if (connection != null) {
            what.accept(connection);
          }
        });
  }
}
