package dev.memdi.edge.grpc.server;

import dev.memdi.config.OpenFiles;
import dev.memdi.edge.listen.ProtocolCheck;
import dev.memdi.tls.ClientTls;
import io.grpc.Attributes;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.ProtocolNegotiationEvent;
import io.micrometer.core.instrument.Gauge;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.util.AsciiString;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.pekko.Done;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Admits connections, and passes them to gRPC after their TLS handshake. It replaces gRPC's own
 * negotiation, so that this port has the same TLS as the others, with the present certificates.
 */
final class ConnectionGate implements InternalProtocolNegotiator.ProtocolNegotiator {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectionGate.class);
  private static final String WRITE_BUFFER = "io.grpc.netty.WriteBufferingAndExceptionHandler";
  private static final String NEEDS_TLS = ProtocolCheck.goAway("this port needs TLS");
  private static final String FULL =
      ProtocolCheck.goAway("too many clients (memdi.node.grpc.max-clients)");

  private final GrpcBackend backend;
  private final ClientTls tls;
  private final ChannelGroup channels = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
  private final Set<GrpcConnection> connections = ConcurrentHashMap.newKeySet();
  private volatile boolean rejecting;
  private volatile boolean draining;

  ConnectionGate(GrpcBackend backend, ClientTls tls) {
    this.backend = backend;
    this.tls = tls;
    Gauge.builder("memdi.grpc.connections", connections, Set::size)
        .description("Open connections of gRPC clients")
        .register(backend.meters());
  }

  @Override
  public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
    return new ChannelInboundHandlerAdapter() {
      @Override
      public void userEventTriggered(ChannelHandlerContext here, Object event) {
        if (event instanceof ProtocolNegotiationEvent && removeWriteBuffer(here.channel())) {
          here.pipeline().remove(this);
          channels.add(here.channel());
          tls.begin(here.channel(), List.of("h2"), NEEDS_TLS, channel -> check(channel, grpc));
        }
      }
    };
  }

  /**
   * Removes gRPC's buffer for early writes, which rejects all input. It is internal to grpc-java,
   * of which an application may bring another version. Without it, this closes the connection.
   */
  static boolean removeWriteBuffer(Channel channel) {
    ChannelHandler last = channel.pipeline().last();
    if (last != null && last.getClass().getName().equals(WRITE_BUFFER)) {
      channel.pipeline().remove(last);
      return true;
    }
    LOG.error(
        "closing a gRPC connection, since its last handler is {} and not {}:"
            + " use the version of grpc-netty that memdi's pom.xml names",
        last,
        WRITE_BUFFER);
    var _ = channel.close();
    return false;
  }

  private void check(Channel channel, GrpcHttp2ConnectionHandler grpc) {
    new ProtocolCheck(ProtocolCheck.Protocol.GRPC, backend.settings().get().node())
        .addTo(channel, () -> accept(channel, grpc));
    channel.pipeline().addLast(new CloseWithInput());
  }

  private void accept(Channel channel, GrpcHttp2ConnectionHandler grpc) {
    if (isFull()) {
      if (!rejecting) { // log once, until connections are accepted again
        LOG.warn("rejecting new gRPC clients: raise memdi.node.grpc.max-clients or ulimit -n");
      }
      rejecting = true;
      channel
          .writeAndFlush(Unpooled.copiedBuffer(FULL, StandardCharsets.US_ASCII))
          .addListener(ChannelFutureListener.CLOSE);
      return;
    }
    rejecting = false;
    GrpcConnection connection = new GrpcConnection(channel, backend, () -> draining);
    connections.add(connection);
    channel.closeFuture().addListener(_ -> connections.remove(connection));
    channel.pipeline().addLast(grpc);
    grpc.handleProtocolNegotiationCompleted(
        Attributes.newBuilder().set(GrpcConnection.KEY, connection).build(), null);
  }

  /** Closes a connection whose client has ended its side of TLS. HTTP/2 has no half-close. */
  private static final class CloseWithInput extends ChannelInboundHandlerAdapter {
    @Override
    public void userEventTriggered(ChannelHandlerContext here, Object event) {
      if (event instanceof ChannelInputShutdownEvent) {
        var _ = here.close();
      } else {
        here.fireUserEventTriggered(event);
      }
    }
  }

  private boolean isFull() {
    return connections.size() >= backend.settings().get().node().grpc().maxClients()
        || !OpenFiles.OF_PROCESS.haveCapacityForClient();
  }

  boolean isRejecting() {
    return rejecting && isFull();
  }

  void drain() {
    draining = true;
    onEach(GrpcConnection::check);
  }

  /** Runs {@code work} for each connection, on its event loop. */
  void onEach(Consumer<GrpcConnection> work) {
    connections.forEach(connection -> connection.loop().execute(() -> work.accept(connection)));
  }

  /** Completes when all connections are closed, or after {@code within}. */
  CompletionStage<Done> closed(Duration within) {
    CompletableFuture<Done> closed = new CompletableFuture<>();
    channels.newCloseFuture().addListener(_ -> closed.complete(Done.getInstance()));
    return closed.completeOnTimeout(Done.getInstance(), within.toMillis(), TimeUnit.MILLISECONDS);
  }

  boolean isEmpty() {
    return channels.isEmpty();
  }

  /** Closes all sockets, past gRPC's handler, which would wait for their clients. */
  void cut() {
    for (Channel channel : channels) {
      ChannelHandlerContext first = channel.pipeline().firstContext();
      var _ = first == null ? channel.close() : first.close();
    }
  }

  /** Only clients use the scheme. */
  @Override
  public AsciiString scheme() {
    return AsciiString.of("http");
  }

  @Override
  public void close() {}
}
