package dev.memdi.edge.http;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.access.Access;
import dev.memdi.access.OpenPorts;
import dev.memdi.admin.ClusterAdministration;
import dev.memdi.admin.EdgeFindings;
import dev.memdi.api.Durability;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.Refusal;
import dev.memdi.cluster.discovery.ClusterNodes;
import dev.memdi.cluster.discovery.NodeRegistry;
import dev.memdi.config.Limits;
import dev.memdi.config.LiveSettings;
import dev.memdi.config.NodeSettings;
import dev.memdi.config.Settings;
import dev.memdi.edge.http.admin.AccessRoute;
import dev.memdi.edge.http.admin.ClusterRoutes;
import dev.memdi.edge.http.admin.ConsoleRoutes;
import dev.memdi.edge.http.admin.KeyspaceRoutes;
import dev.memdi.edge.http.admin.LoadHistory;
import dev.memdi.edge.http.admin.ProbeRoutes;
import dev.memdi.edge.http.admin.RegistryRoutes;
import dev.memdi.edge.http.admin.SettingRoutes;
import dev.memdi.edge.http.admin.UserRoutes;
import dev.memdi.edge.http.data.ArchiveRoutes;
import dev.memdi.edge.http.data.BackupRoutes;
import dev.memdi.edge.http.data.BatchRoutes;
import dev.memdi.edge.http.data.CollectionRoutes;
import dev.memdi.edge.http.data.CommandRoute;
import dev.memdi.edge.http.data.ImportRoute;
import dev.memdi.edge.http.data.KeyRoutes;
import dev.memdi.edge.http.data.PlainTextRoutes;
import dev.memdi.edge.http.data.PrefixRoute;
import dev.memdi.edge.http.data.RespRoute;
import dev.memdi.edge.http.data.ScanRoutes;
import dev.memdi.edge.http.route.HttpBackend;
import dev.memdi.edge.http.route.Responses;
import dev.memdi.edge.http.route.Route;
import dev.memdi.edge.http.route.ShutdownSignal;
import dev.memdi.edge.http.server.ConnectionStreams;
import dev.memdi.edge.http.server.CrossOriginGuard;
import dev.memdi.edge.http.server.HttpDispatcher;
import dev.memdi.edge.http.server.HttpServer;
import dev.memdi.edge.http.server.RequestTimers;
import dev.memdi.edge.http.server.RouteTable;
import dev.memdi.edge.http.server.ServerDrain;
import dev.memdi.edge.http.server.Sockets;
import dev.memdi.edge.http.server.UnguardedServices;
import dev.memdi.edge.http.watch.WatchRoute;
import dev.memdi.routing.ClientMemory;
import dev.memdi.routing.LastRequests;
import dev.memdi.routing.Router;
import dev.memdi.routing.Routers;
import dev.memdi.routing.generation.RefusingRouter;
import dev.memdi.routing.watch.WatchPositions;
import dev.memdi.tls.Tls;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.netty.channel.EventLoopGroup;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.settings.ServerSettings;

/** Starts and stops the HTTP server of a node. */
public final class HttpEdge {
  /** How long a node that shuts down still answers on its open connections. */
  private static final Duration DRAINS_WITHIN = Duration.ofSeconds(3);

  /** How long the remaining connections then get to end. Watches never end by themselves. */
  private static final Duration STOPS_WITHIN = Duration.ofSeconds(1);

  private static final Duration HEARTBEAT = Duration.ofSeconds(15);

  private HttpEdge() {}

  /**
   * Starts the server and returns the address that it listens on; fails if it can't bind to the
   * address. The server stops with the actor system: it stops listening, answers the requests that
   * it has received, and then closes its connections.
   *
   * @param threads event loops for the network; they must outlive the server
   */
  public static CompletionStage<InetSocketAddress> serve(
      ActorSystem<?> system,
      EventLoopGroup threads,
      LiveSettings settings,
      Routers routers,
      ClusterAdministration administration,
      Access access,
      PrometheusMeterRegistry meters) {
    UnguardedServices node =
        new UnguardedServices(routers, Optional.of(administration), access, settings);
    return serve(system, threads, settings, node, routesOf(system, administration, meters), meters);
  }

  /** The routes of {@link #serve}, for a server of the application. */
  public static MountedRoutes mount(
      ActorSystem<?> system,
      LiveSettings settings,
      Routers routers,
      ClusterAdministration administration,
      Access access,
      PrometheusMeterRegistry meters) {
    UnguardedServices node =
        new UnguardedServices(routers, Optional.of(administration), access, settings);
    HttpBackend backend = backend(system, settings, node, new ShutdownSignal());
    return new MountedRoutes(
        new HttpDispatcher(
            CrossOriginGuard.of(settings.get().node().http()),
            routesOf(system, administration, meters),
            backend,
            new RequestTimers(meters)),
        origin -> node.callersOf(origin, Optional.empty(), backend.executor()));
  }

  private static RouteTable routesOf(
      ActorSystem<?> system, ClusterAdministration administration, PrometheusMeterRegistry meters) {
    LoadHistory history = new LoadHistory();
    history.start(system, administration);
    return routes(administration, meters, HEARTBEAT, history);
  }

  /** Starts a server that is a registry of nodes and nothing else. Otherwise as {@link #serve}. */
  public static CompletionStage<InetSocketAddress> serveRegistry(
      ActorSystem<?> system,
      EventLoopGroup threads,
      Settings settings,
      Access access,
      PrometheusMeterRegistry meters) {
    Router absent =
        new RefusingRouter(
            Keyspaces.single(1, Durability.MEMORY).byDefault(),
            new Refusal.Unavailable("this is a registry, not a node"));
    List<Route> routes = new ArrayList<>();
    routes.addAll(RegistryRoutes.routes());
    routes.addAll(RegistryRoutes.standaloneRoutes());
    routes.addAll(new ProbeRoutes(Optional.empty(), meters).routes());
    LiveSettings fixed = LiveSettings.fixed(settings);
    UnguardedServices node =
        new UnguardedServices(new Routers(List.of(absent)), Optional.empty(), access, fixed);
    return serve(system, threads, fixed, node, new RouteTable(routes), meters);
  }

  private static CompletionStage<InetSocketAddress> serve(
      ActorSystem<?> system,
      EventLoopGroup threads,
      LiveSettings settings,
      UnguardedServices node,
      RouteTable routes,
      PrometheusMeterRegistry meters) {
    ServerDrain drain = ServerDrain.of(system);
    return bind(system, threads, settings, node, routes, meters, drain)
        .thenApply(server -> {
          stopInOrder(server, drain, system);
          EdgeFindings.of(system)
              .watchClients(
                  server::isFull,
                  "new HTTP clients are not accepted; raise pekko.http.server.max-connections,"
                      + " ulimit -n or the heap");
          return server.localAddress();
        });
  }

  /** HTTP ends last: a load balancer cuts all Redis connections as soon as its checks break off. */
  private static void stopInOrder(HttpServer server, ServerDrain drain, ActorSystem<?> system) {
    CoordinatedShutdown.get(system)
        .addTask(
            CoordinatedShutdown.PhaseServiceRequestsDone(),
            "memdi-http-ends",
            () ->
                server
                    .unbind(drain::announce)
                    .thenCompose(unbound -> drain.begin(DRAINS_WITHIN))
                    .thenCompose(drained -> LastRequests.of(system).await(drain::isIdle))
                    .thenCompose(drained -> server.terminate(STOPS_WITHIN)));
  }

  /** Starts a server that the caller stops. */
  static CompletionStage<HttpServer> bind(
      ActorSystem<?> system,
      EventLoopGroup threads,
      LiveSettings live,
      UnguardedServices node,
      RouteTable routes,
      PrometheusMeterRegistry meters,
      ServerDrain drain) {
    Settings settings = live.get();
    ShutdownSignal ending = new ShutdownSignal();
    HttpBackend backend = backend(system, live, node, ending);
    NodeSettings.Http http = settings.node().http();
    HttpDispatcher dispatch =
        new HttpDispatcher(CrossOriginGuard.of(http), routes, backend, new RequestTimers(meters));
    Config config = config(system.settings().config(), settings.limits());
    ServerSettings server = ServerSettings.create(config);
    return HttpServer.listen(
        Sockets.of(
            threads, server, config.getConfig("pekko.http.server"), backend.memory().account()),
        new InetSocketAddress(http.host(), http.port()),
        Tls.of(system).clients(),
        new ConnectionStreams(
                system,
                server,
                channel -> {
                  var callers = node.callersOf(channel, backend.executor());
                  return drain.around(request -> dispatch.answer(request, callers));
                },
                drain::isAnnounced,
                ClientMemory.of(system, settings),
                settings.node())
            ::serve,
        ending);
  }

  private static HttpBackend backend(
      ActorSystem<?> system, LiveSettings live, UnguardedServices node, ShutdownSignal ending) {
    Settings settings = live.get();
    OpenPorts ports = OpenPorts.of(settings.node());
    return new HttpBackend(
        system,
        live,
        node.access(),
        ClientMemory.of(system, settings),
        ending,
        new NodeRegistry(() -> ClusterNodes.of(system)),
        () -> ports.warnings(node.access()));
  }

  /** Creates the table of all routes. */
  public static RouteTable routes(
      ClusterAdministration administration,
      PrometheusMeterRegistry meters,
      Duration heartbeat,
      LoadHistory history) {
    List<Route> routes = new ArrayList<>();
    routes.addAll(KeyRoutes.routes());
    routes.addAll(CollectionRoutes.routes());
    routes.addAll(ScanRoutes.routes());
    routes.add(PrefixRoute.route());
    routes.addAll(BatchRoutes.routes());
    routes.add(CommandRoute.route());
    routes.add(RespRoute.route());
    routes.add(new WatchRoute(heartbeat, meters).route());
    routes.replaceAll(Route::inAnyDatabase);
    routes.add(ScanRoutes.databases());
    routes.addAll(ClusterRoutes.routes());
    routes.add(history.route());
    routes.addAll(SettingRoutes.routes());
    routes.addAll(UserRoutes.routes());
    routes.addAll(KeyspaceRoutes.routes());
    routes.addAll(RegistryRoutes.routes());
    routes.addAll(BackupRoutes.routes());
    routes.addAll(ArchiveRoutes.routes());
    routes.add(ImportRoute.route());
    routes.add(ImportRoute.limits());
    routes.addAll(new ProbeRoutes(Optional.of(administration), meters).routes());
    routes.addAll(AccessRoute.routes());
    routes.addAll(ConsoleRoutes.routes());
    routes.addAll(PlainTextRoutes.routes());
    return new RouteTable(routes);
  }

  /**
   * Overrides the settings of Pekko HTTP that the routes rely on; operators can change the others.
   */
  private static Config config(Config config, Limits limits) {
    // space for two keys with every byte escaped, a resume token, and the names of parameters
    int target = 2 * 3 * limits.key() + WatchPositions.MAX_TOKEN + 1024;
    Config relied =
        ConfigFactory.parseMap(
            Map.ofEntries(
                Map.entry("pekko.http.server.raw-request-uri-header", "on"),
                Map.entry("pekko.http.server.server-header", Responses.SERVER),
                // HTTP/1.0 probes send no Host header, and routes don't need it
                Map.entry("pekko.http.server.default-host-header", "localhost"),
                // off: operations have their own timeout, and this would cost a timer each
                Map.entry("pekko.http.server.request-timeout", "0s"),
                Map.entry(
                    "pekko.http.server.parsing.error-handler", MalformedRequests.class.getName()),
                Map.entry("pekko.http.server.parsing.max-uri-length", target),
                // allows unescaped braces, since people type {hash tags} by hand
                Map.entry("pekko.http.server.parsing.uri-parsing-mode", "relaxed"),
                // a resume token holds a position for every shard
                Map.entry("pekko.http.server.parsing.max-header-value-length", "32k"),
                // off: Conditions parses conditional headers itself and needs them unchanged
                Map.entry("pekko.http.server.parsing.modeled-header-parsing", "off")));
    return relied.withFallback(config);
  }
}
