package dev.memdi.edge.grpc.server;

import dev.memdi.config.NodeSettings;
import dev.memdi.edge.grpc.call.Rpc;
import dev.memdi.edge.listen.Listeners;
import dev.memdi.edge.listen.PacedReads;
import dev.memdi.tls.ClientTls;
import io.grpc.Codec;
import io.grpc.DecompressorRegistry;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.InternalNettyServerCredentials;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.Done;

/** A gRPC server on memdi's event loops, with health and reflection. */
public final class GrpcServer {
  private static final int HEADER_BYTES = 16 * 1024;

  /** How long clients get to read the final statuses. */
  private static final Duration LAST_MOMENT = Duration.ofMillis(300);

  private final Server server;
  private final ConnectionGate gate;
  private final InetSocketAddress address;

  private GrpcServer(Server server, ConnectionGate gate) {
    this.server = server;
    this.gate = gate;
    this.address = (InetSocketAddress) server.getListenSockets().getFirst();
  }

  /** Binds the port. It blocks, so don't call it on one of the {@code threads}. */
  public static GrpcServer start(
      GrpcBackend backend, List<Rpc<?, ?>> calls, EventLoopGroup threads, ClientTls tls) {
    NodeSettings.Grpc grpc = backend.settings().get().node().grpc();
    ConnectionGate gate = new ConnectionGate(backend, tls);
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(
                new InetSocketAddress(grpc.host(), grpc.port()),
                InternalNettyServerCredentials.create(gate))
            .bossEventLoopGroup(threads)
            .workerEventLoopGroup(threads)
            .channelType(Listeners.channel())
            .withOption(Listeners.ACCEPTS, Listeners.manyPerTurn())
            .withOption(ChannelOption.SO_BACKLOG, 1024)
            .withOption(ChannelOption.SO_REUSEADDR, true)
            .withChildOption(Listeners.READS, new PacedReads(backend.memory().account()))
            .directExecutor()
            // a fixed window: to tune it, gRPC would send a ping with nearly every call
            .flowControlWindow(NettyServerBuilder.DEFAULT_FLOW_CONTROL_WINDOW)
            .maxConcurrentCallsPerConnection(grpc.maxCalls())
            .maxInboundMetadataSize(HEADER_BYTES)
            // RequestBytes limits messages: its limit can change, and it names the outcome
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .addStreamTracerFactory(RequestBytes.factory(backend))
            // a compressed message would take more memory than was counted
            .decompressorRegistry(
                DecompressorRegistry.emptyInstance().with(Codec.Identity.NONE, false))
            // gRPC would close the connection of a client that pings often, with writes in flight
            .permitKeepAliveTime(0, TimeUnit.SECONDS)
            .permitKeepAliveWithoutCalls(true)
            .keepAliveTime(1, TimeUnit.MINUTES)
            .keepAliveTimeout(1, TimeUnit.MINUTES)
            .maxConnectionIdle(5, TimeUnit.MINUTES);
    Map<String, ServerServiceDefinition.Builder> services = new HashMap<>();
    for (Rpc<?, ?> rpc : withStandardServices(calls, backend)) {
      services
          .computeIfAbsent(rpc.method().getServiceName(), ServerServiceDefinition::builder)
          .addMethod(new ServedMethod<>(rpc, backend).definition());
    }
    services.values().forEach(service -> builder.addService(service.build()));
    try {
      return new GrpcServer(builder.build().start(), gate);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns {@code calls}, and those of health and reflection. */
  public static List<Rpc<?, ?>> withStandardServices(List<Rpc<?, ?>> calls, GrpcBackend backend) {
    List<Rpc<?, ?>> all = new ArrayList<>(calls);
    all.addAll(new HealthCalls(backend.administration(), calls).calls());
    all.addAll(new ReflectionCalls(all).calls());
    return all;
  }

  public InetSocketAddress address() {
    return address;
  }

  /** Whether the server has rejected a client, and is still full. */
  public boolean isRejecting() {
    return gate.isRejecting();
  }

  /**
   * Stops listening, sends GOAWAY and ends streams. Other accepted calls continue. Completes when
   * all connections are closed, or after {@code within}.
   */
  public CompletionStage<Done> drain(Duration within) {
    // shutdown waits for an event loop, without a limit
    return CompletableFuture.runAsync(server::shutdown, Thread.ofPlatform().daemon()::start)
        .thenCompose(_ -> {
          gate.drain();
          return gate.closed(within);
        })
        .completeOnTimeout(
            Done.getInstance(), within.plus(LAST_MOMENT).toMillis(), TimeUnit.MILLISECONDS);
  }

  public boolean isIdle() {
    return gate.isEmpty();
  }

  /**
   * Ends the calls that are still open after {@code within}, each with a status. {@link
   * Server#shutdownNow} would reset them, and no client would learn which writes may be done.
   */
  public CompletionStage<Done> end(Duration within) {
    return drain(within)
        .thenCompose(_ -> {
          gate.onEach(GrpcConnection::endCalls);
          return gate.closed(LAST_MOMENT);
        })
        .whenComplete((_, _) -> gate.cut());
  }
}
