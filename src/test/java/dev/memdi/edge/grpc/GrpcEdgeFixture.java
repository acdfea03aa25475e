package dev.memdi.edge.grpc;

import static org.junit.jupiter.api.Assertions.assertThrows;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.access.Access;
import dev.memdi.access.FixedAccess;
import dev.memdi.admin.ClusterAdministration;
import dev.memdi.config.LiveSettings;
import dev.memdi.edge.grpc.call.CallFailure;
import dev.memdi.edge.grpc.call.Rpc;
import dev.memdi.edge.grpc.server.GrpcBackend;
import dev.memdi.edge.grpc.server.GrpcServer;
import dev.memdi.edge.http.DataPath;
import dev.memdi.edge.http.FakeAdministration;
import dev.memdi.edge.http.InMemoryRouter;
import dev.memdi.routing.ClientMemory;
import dev.memdi.routing.Routers;
import dev.memdi.tls.Tls;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.netty.channel.EventLoopGroup;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.function.Executable;

/** A real gRPC server on a port of its own, in front of a keyspace in memory, and a channel. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("cluster")
public abstract class GrpcEdgeFixture {
  public static final LiveSettings SETTINGS = settingsWith("");

  public final InMemoryRouter router = new InMemoryRouter();
  public final FakeAdministration administration = new FakeAdministration();
  public final PrometheusMeterRegistry meters =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private ActorSystem<Void> system;
  EventLoopGroup threads;
  private GrpcServer server;
  private ManagedChannel channel;

  /** Small limits, and then {@code more}. */
  public static LiveSettings settingsWith(String more) {
    return LiveSettings.of(
        ConfigFactory.parseString(
            """
            memdi {
              node.grpc.port = 0
              limits { key = 32B, value = 1KiB, batch-operations = 3, scan = 5 }
              limits.session-pending-bytes = 8KiB
              raft.pending-bytes = 2KiB
            }
            """
                + more));
  }

  @BeforeAll
  void bind() throws Exception {
    system =
        ActorSystem.create(
            Behaviors.empty(),
            "grpc-edge",
            config()
                .withFallback(ConfigFactory.parseString("pekko.actor.provider = local"))
                .withFallback(ConfigFactory.load()));
    threads = DataPath.threadsOf(system);
    server = start(settings(), GrpcEdge.calls());
    channel = channelTo(port());
  }

  GrpcBackend backend(LiveSettings settings) {
    return new GrpcBackend(
        settings,
        routers(),
        administration(),
        access(),
        meters,
        memory(settings),
        system.executionContext());
  }

  ClientMemory memory(LiveSettings settings) {
    return ClientMemory.of(system, settings.get());
  }

  /** Starts a further server, which the caller ends. */
  GrpcServer start(LiveSettings settings, List<Rpc<?, ?>> calls) {
    return GrpcServer.start(backend(settings), calls, threads, Tls.of(system).clients());
  }

  @AfterAll
  void stop() throws Exception {
    channel.shutdownNow();
    server.end(Duration.ZERO).toCompletableFuture().get(60, TimeUnit.SECONDS);
    system.terminate();
    system.getWhenTerminated().toCompletableFuture().get(60, TimeUnit.SECONDS);
  }

  @BeforeEach
  void reset() {
    router.reset();
    administration.ready = true;
    administration.silent = false;
  }

  /** The configuration of the actor system. */
  public Config config() throws Exception {
    return ConfigFactory.empty();
  }

  public Routers routers() {
    return new Routers(List.of(router));
  }

  public ClusterAdministration administration() {
    return administration;
  }

  /** By default, everyone may use the server. */
  public Access access() {
    return FixedAccess.OPEN;
  }

  public LiveSettings settings() {
    return SETTINGS;
  }

  public int port() {
    return server.address().getPort();
  }

  public ManagedChannel channel() {
    return channel;
  }

  /** The channel, with the secret of a user in each call. */
  public Channel channelAs(String user, String secret) {
    byte[] pair = (user + ":" + secret).getBytes(StandardCharsets.UTF_8);
    return channelWith("authorization", "Basic " + Base64.getEncoder().encodeToString(pair));
  }

  /** The channel, with a header in each call. */
  public Channel channelWith(String header, String value) {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of(header, Metadata.ASCII_STRING_MARSHALLER), value);
    return ClientInterceptors.intercept(
        channel, MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  /** A new channel without TLS and without retries, which the caller shuts down. */
  public static ManagedChannel channelTo(int port) {
    return NettyChannelBuilder.forAddress(new InetSocketAddress("127.0.0.1", port))
        .usePlaintext()
        .disableRetry()
        .build();
  }

  public static StatusRuntimeException failure(Executable call) {
    return assertThrows(StatusRuntimeException.class, call);
  }

  /** The trailer {@code memdi-outcome}; null without it. */
  public static String outcome(StatusRuntimeException failure) {
    return failure.getTrailers() == null ? null : failure.getTrailers().get(CallFailure.OUTCOME);
  }
}
