package dev.memdi.edge.grpc;

import dev.memdi.access.Access;
import dev.memdi.admin.ClusterAdministration;
import dev.memdi.admin.EdgeFindings;
import dev.memdi.config.LiveSettings;
import dev.memdi.edge.grpc.admin.MembershipService;
import dev.memdi.edge.grpc.admin.ReplicationService;
import dev.memdi.edge.grpc.call.Rpc;
import dev.memdi.edge.grpc.data.KeyValueService;
import dev.memdi.edge.grpc.data.StorageService;
import dev.memdi.edge.grpc.server.GrpcBackend;
import dev.memdi.edge.grpc.server.GrpcServer;
import dev.memdi.routing.ClientMemory;
import dev.memdi.routing.LastRequests;
import dev.memdi.routing.Routers;
import dev.memdi.tls.Tls;
import io.micrometer.core.instrument.MeterRegistry;
import io.netty.channel.EventLoopGroup;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;

/** Starts and stops the gRPC server of a node. */
public final class GrpcEdge {
  /**
   * How long a node that shuts down still answers its open calls. It must be shorter than this
   * phase of Pekko's coordinated shutdown (5 s).
   */
  private static final Duration DRAINS_WITHIN = Duration.ofSeconds(4);

  /** How long the remaining calls then get, before their outcome is reported as unknown. */
  private static final Duration ENDS_WITHIN = Duration.ofSeconds(1);

  private GrpcEdge() {}

  /** Returns the calls of all services of {@code memdi.v1}. */
  static List<Rpc<?, ?>> calls() {
    List<Rpc<?, ?>> calls = new ArrayList<>();
    calls.addAll(KeyValueService.calls());
    calls.addAll(StorageService.calls());
    calls.addAll(MembershipService.calls());
    calls.addAll(ReplicationService.calls());
    return calls;
  }

  /**
   * Starts the server and returns the address that it listens on. The server stops with the actor
   * system: it stops listening, answers the calls that it has accepted, and closes its connections.
   *
   * @param threads event loops for the network; they must outlive the server
   * @throws java.io.UncheckedIOException if it can't bind to the address
   */
  public static InetSocketAddress serve(
      ActorSystem<?> system,
      EventLoopGroup threads,
      LiveSettings settings,
      Routers routers,
      ClusterAdministration administration,
      Access access,
      MeterRegistry meters) {
    GrpcBackend backend =
        new GrpcBackend(
            settings,
            routers,
            administration,
            access,
            meters,
            ClientMemory.of(system, settings.get()),
            system.executionContext());
    GrpcServer server = GrpcServer.start(backend, calls(), threads, Tls.of(system).clients());
    EdgeFindings.of(system)
        .watchClients(
            server::isRejecting,
            "new gRPC clients are rejected; raise memdi.node.grpc.max-clients or ulimit -n");
    CoordinatedShutdown shutdown = CoordinatedShutdown.get(system);
    // while leaderships are transferred, so that calls that wait for a new leader are answered
    shutdown.addTask(
        CoordinatedShutdown.PhaseBeforeServiceUnbind(),
        "memdi-grpc-drains",
        () -> server.drain(DRAINS_WITHIN));
    shutdown.addTask(
        CoordinatedShutdown.PhaseServiceRequestsDone(),
        "memdi-grpc-ends",
        () ->
            LastRequests.of(system)
                .await(server::isIdle)
                .thenCompose(_ -> server.end(ENDS_WITHIN)));
    return server.address();
  }
}
