package dev.memdi.edge.resp;

import dev.memdi.admin.RedisGateway;
import dev.memdi.cluster.PortRole;
import dev.memdi.config.NodeSettings;
import dev.memdi.config.OpenFiles;
import dev.memdi.edge.listen.Listeners;
import dev.memdi.edge.listen.PacedReads;
import dev.memdi.edge.listen.ProtocolCheck;
import dev.memdi.edge.resp.client.UnguardedNode;
import dev.memdi.edge.resp.cluster.Sentinels;
import dev.memdi.edge.resp.command.server.SentinelPort;
import dev.memdi.edge.resp.dispatch.RespBackend;
import dev.memdi.edge.resp.protocol.ReplyWriter;
import dev.memdi.routing.LastRequests;
import dev.memdi.tls.ClientTls;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelFuture;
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
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import jdk.net.ExtendedSocketOptions;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts the connections of Redis clients, and ends them in order when the node stops. {@link
 * RespAssembly} creates it.
 */
public final class RespEdge {
  private static final Logger LOG = LoggerFactory.getLogger(RespEdge.class);

  // The first phase of Pekko's coordinated shutdown takes 5 s: it has the next two times.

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
  private final FailoverWatch failovers;
  private final ChannelGroup listeners = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
  private final ChannelGroup connections = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
  private volatile boolean stopping;
  private volatile boolean ending;
  private volatile boolean rejecting;

  RespEdge(RespBackend backend, UnguardedNode node, EventLoopGroup threads, ClientTls tls) {
    this.backend = backend;
    this.node = node;
    this.threads = threads;
    this.tls = tls;
    this.failovers = new FailoverWatch(backend, node, sweep(Connection::checkOutage));
  }

  /** Starts to accept connections without a socket, until the actor system has stopped. */
  public RedisGateway.Server acceptLocally(ActorSystem<?> system) {
    ChannelGroup served = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
    Consumer<Channel> check = channel -> withHandler(channel, Connection::closeIfUserRemoved);
    backend.access().listen(new ConnectionSweep(served, check));
    LocalConnections local = new LocalConnections(backend, node, served);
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
          Runnable stopAnnouncing = backend.sentinels().announceTo(failovers::announceSwitch);
          var _ = system.getWhenTerminated().thenRun(stopAnnouncing);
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
    failovers.addSentinelPort(edge.failovers);
    backend.access().listen(edge.sweep(Connection::closeIfUserRemoved));
    return edge.listen(settings.host(), settings.port(), system);
  }

  FailoverWatch failovers() {
    return failovers;
  }

  int connectionCount() {
    return connections.size();
  }

  boolean isRejecting() {
    return rejecting && isFull();
  }

  Runnable sweep(Consumer<Connection> check) {
    return new ConnectionSweep(connections, channel -> withHandler(channel, check));
  }

  void closeIdleConnections() {
    long limit = backend.settings().node().resp().idleTimeout().toSeconds();
    if (limit > 0) {
      connections.forEach(channel -> onHandler(channel, it -> it.checkIdle(limit)));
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
            .childOption(Listeners.READS, new PacedReads(backend.memory().account()))
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
            .childOption(ChannelOption.AUTO_CLOSE, false) // a failed write keeps unread input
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
    ChannelFuture binding = bootstrap.bind(host, port);
    binding.addListener(_ -> {
      if (binding.isSuccess()) {
        listeners.add(binding.channel());
        bound.complete(binding.channel());
      } else {
        bound.completeExceptionally(binding.cause());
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
    shutdown.addTask(
        CoordinatedShutdown.PhaseServiceUnbind(),
        "memdi-resp-ends",
        () -> end(LastRequests.of(system)));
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
   * Ends the remaining connections. Each ends when its started commands are answered. If their
   * shards do not answer, the remaining commands get the reply that their outcome is unknown.
   */
  private CompletionStage<Done> end(LastRequests last) {
    ending = true;
    connections.forEach(channel -> onConnection(channel, GracefulClose::afterReceived));
    return closed(FINISHES_WITHIN)
        .thenCompose(over -> {
          connections.forEach(channel -> onConnection(channel, GracefulClose::afterAnswers));
          return closed(ENDS_WITHIN);
        })
        .thenCompose(over -> last.await(connections::isEmpty))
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

  /** Completes when all connections have ended, or after {@code within}. */
  private CompletionStage<Done> closed(Duration within) {
    CompletableFuture<Done> closed = new CompletableFuture<>();
    connections.newCloseFuture().addListener(_ -> awaitDepartedClients(closed));
    return closed.completeOnTimeout(Done.getInstance(), within.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Their channels are closed, but their commands still run. */
  private void awaitDepartedClients(CompletableFuture<Done> ended) {
    if (backend.clients().open().stream()
        .allMatch(client -> client.stats().connection().channel().isActive())) {
      ended.complete(Done.getInstance());
    } else if (!ended.isDone()) {
      var _ = threads.schedule(() -> awaitDepartedClients(ended), 10, TimeUnit.MILLISECONDS);
    }
  }

  private static void onConnection(Channel channel, Consumer<GracefulClose> what) {
    onHandler(channel, connection -> what.accept(connection.gracefulClose()));
  }

  /**
   * Runs on the channel's event loop, since the handler is ready only when the channel is active.
   */
  private static void onHandler(Channel channel, Consumer<Connection> what) {
    channel.eventLoop().execute(() -> withHandler(channel, what));
  }

  private static void withHandler(Channel channel, Consumer<Connection> what) {
    Connection connection = channel.pipeline().get(Connection.class);
    if (connection != null) {
      what.accept(connection);
    }
  }
}
