package dev.memdi;

import com.typesafe.config.Config;
import dev.memdi.access.Access;
import dev.memdi.access.OpenPorts;
import dev.memdi.admin.AdministratorClient;
import dev.memdi.admin.ClusterAdministration;
import dev.memdi.admin.EdgeFindings;
import dev.memdi.admin.RedisGateway;
import dev.memdi.api.Internal;
import dev.memdi.api.Keyspace;
import dev.memdi.api.NodeId;
import dev.memdi.api.Status;
import dev.memdi.client.RedisConnections;
import dev.memdi.cluster.Members;
import dev.memdi.cluster.NodeRole;
import dev.memdi.config.LiveSettings;
import dev.memdi.config.Settings;
import dev.memdi.durable.journal.Pace;
import dev.memdi.edge.grpc.GrpcEdge;
import dev.memdi.edge.http.HttpEdge;
import dev.memdi.edge.http.MountedRoutes;
import dev.memdi.edge.resp.RespAssembly;
import dev.memdi.edge.resp.RespEdge;
import dev.memdi.health.HealthMonitor;
import dev.memdi.link.LoopExecutor;
import dev.memdi.metrics.IndexMeters;
import dev.memdi.metrics.NodeMeters;
import dev.memdi.metrics.PlacementMeters;
import dev.memdi.metrics.ReshardingMeters;
import dev.memdi.metrics.StatusBoard;
import dev.memdi.node.NodeGuardian;
import dev.memdi.node.NodeStart;
import dev.memdi.node.OwnDrain;
import dev.memdi.node.catalog.CatalogActors;
import dev.memdi.node.embedded.EmbeddedBackend;
import dev.memdi.node.embedded.GatewayConnector;
import dev.memdi.node.embedded.PendingWatchPolls;
import dev.memdi.node.embedded.SetAllOrder;
import dev.memdi.node.engine.DiskGuard;
import dev.memdi.node.engine.NodeEngines;
import dev.memdi.node.partition.LeaderlessMeters;
import dev.memdi.node.parts.HeapWatch;
import dev.memdi.node.parts.NodeParts;
import dev.memdi.node.parts.SystemClock;
import dev.memdi.node.readiness.ReadinessMonitor;
import dev.memdi.node.readiness.ReadinessWait;
import dev.memdi.node.readiness.StartupLog;
import dev.memdi.node.startup.GrpcLibraries;
import dev.memdi.node.startup.NodeAccess;
import dev.memdi.node.startup.NodeConfig;
import dev.memdi.node.startup.PekkoVersion;
import dev.memdi.node.storage.DataClaim;
import dev.memdi.node.storage.KeyspaceRecords;
import dev.memdi.node.storage.LogReserve;
import dev.memdi.node.storage.StorageCheck;
import dev.memdi.node.storage.StoredKeyspaces;
import dev.memdi.pubsub.Channels;
import dev.memdi.raft.core.SafetyRules;
import dev.memdi.raft.core.log.Peer;
import dev.memdi.routing.Administration;
import dev.memdi.routing.ClientMemory;
import dev.memdi.routing.LeaderDirectory;
import dev.memdi.routing.Router;
import dev.memdi.routing.Routers;
import dev.memdi.statistics.NodeStatistics;
import dev.memdi.store.StoreRules;
import dev.memdi.store.capacity.DataMemory;
import dev.memdi.tls.Tls;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.typed.Cluster;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * A memdi node in an actor system. Applications embed it as a Pekko extension; memdi's own server
 * uses it too.
 *
 * <pre>{@code
 * Config config = Memdi.configure(ConfigFactory.load());
 * ActorSystem<Void> system = ActorSystem.create(behavior, "shop", config);
 * KeyValues store = Memdi.get(system).keyValues();
 * store.set(Key.utf8("greeting"), Bytes.utf8("hello"));
 * }</pre>
 *
 * <p>The actor systems of all nodes in a cluster must have the same name.
 */
public final class Memdi implements Extension {
  private static final ExtensionId<Memdi> ID = id(SafetyRules.RAFT, StoreRules.SOUND);

  /** Starts a node for an application. It depends on this class, so it is loaded by name. */
  private static final String EXTENSION = "dev.memdi.pekko.MemdiNode";

  private final ActorSystem<?> system;
  private final LiveSettings live;
  private final Settings settings; // as the node started
  private final NodeId id;
  private final Routers routers;
  private final PendingWatchPolls questions;
  private final Map<String, SetAllOrder> setAllOrders = new ConcurrentHashMap<>();
  private final RedisConnections redis;
  private final Queue<RespEdge> respWithoutPort = new ConcurrentLinkedQueue<>(); // at most one
  private final ClusterAdministration administration;
  private final Access access;
  private final Channels channels;
  private final LeaderDirectory placement;
  private final StatusBoard board;
  private final Map<String, Optional<InetSocketAddress>> served = new TreeMap<>();
  private final StartupLog startupLog;
  private final PrometheusMeterRegistry meters =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private @Nullable MountedRoutes mounted; // guarded by this

  private Memdi(ActorSystem<?> system, SafetyRules safety, StoreRules storeRules) {
    if (!isConfigured(system)) {
      throw new IllegalStateException(
          "this actor system was not configured for memdi: add the line"
              + " pekko.actor.typed.extensions += \"dev.memdi.pekko.MemdiNode\" to its"
              + " application.conf, or create it with Memdi.configure(config)");
    }
    this.system = system;
    this.live = LiveSettings.of(system.settings().config());
    this.settings = live.get();
    this.id = NodeRole.of(Cluster.get(system).selfMember()).orElseThrow().id();
    this.startupLog =
        new StartupLog(
            LoggerFactory.getLogger(Memdi.class)::info, version(), id.name(), address(), settings);
    Settings.warnings(system.settings().config())
        .forEach(LoggerFactory.getLogger(Memdi.class)::warn);
    PekkoVersion.warning().ifPresent(LoggerFactory.getLogger(Memdi.class)::warn);
    this.access = NodeAccess.open(system, live, new SystemClock(), meters);
    DataMemory memory = new DataMemory(settings.limits().memory());
    this.board =
        new StatusBoard(id, version(), settings.cluster(), memory, new SystemClock(), meters);
    NodeStatistics.of(system).countKeysBy(board);
    Pace.Load.of(system.classicSystem()).countRequestsBy(NodeStatistics.of(system)::requests);
    NodeMeters.register(NodeStatistics.of(system), meters);
    ClientMemory clientMemory = ClientMemory.of(system, settings);
    NodeParts.count(
        memory, clientMemory.account(), system.settings().config().hasPath(NodeParts.OWNS_HEAP));
    NodeMeters.register(clientMemory, meters);
    IndexMeters.register(board, meters);
    HeapWatch.start(system, clientMemory.account().guard(), new SystemClock());
    StoredKeyspaces stored = DataClaim.make(system, settings);
    NodeEngines engines = NodeEngines.start(system, settings, stored);
    DiskGuard.start(system, live, board, engines, meters);
    StorageCheck.Found onDisk =
        StorageCheck.run(system, settings, stored, board.findings(), engines::deleteUnused);
    LogReserve.start(system, settings.node(), memory);
    Tls.of(system).report(meters, board.findings());
    board.findings().watch(EdgeFindings.of(system)::current);
    NodeGuardian.Sessions parts =
        new NodeStart(system, new Peer(id, address()), live, settings, board, access)
            .start(
                safety,
                storeRules,
                new KeyspaceRecords(
                    onDisk.keyspaces(), onDisk.data(), board::created, board::dropped),
                engines);
    this.routers = parts.routers().andInternal(board::keyspaceOf);
    this.questions = new PendingWatchPolls(routers);
    var _ = system.getWhenTerminated().thenRun(questions::end);
    this.redis = GatewayConnector.connections(system, settings);
    CatalogActors catalog = parts.catalog().orElseThrow();
    PlacementMeters.register(board::node, catalog::assignments, meters);
    ReshardingMeters.register(catalog::reshardings, catalog::missingNodes, meters);
    PlacementMeters.register(parts.leaders().primary(), board.node().id().name(), meters);
    this.administration =
        catalog.addTo(new AdministratorClient(parts.administrator(), routers::inOrder), routers);
    new ReadinessMonitor(system, administration, board.findings(), routers, startupLog)
        .start(meters);
    LeaderlessMeters.start(system, routers, meters);
    this.channels = parts.channels();
    this.placement = parts.leaders();
    watchHealth();
  }

  private void watchHealth() {
    HealthMonitor health = HealthMonitor.start(system, new SystemClock(), channels.peers(), meters);
    board
        .findings()
        .watch(() ->
            health.findings(
                routers.all().stream()
                    .map(Router::keyspace)
                    .filter(Keyspace::isOnDisk)
                    .map(Keyspace::name)
                    .toList()));
  }

  private static ExtensionId<Memdi> id(SafetyRules safety, StoreRules storeRules) {
    return new ExtensionId<>() {
      @Override
      public Memdi createExtension(ActorSystem<?> system) {
        Memdi memdi = new Memdi(system, safety, storeRules);
        RedisGateway.of(system).startOnDemand(() -> memdi.respWithoutPort.add(memdi.startResp()));
        return memdi;
      }
    };
  }

  /** Returns the node of an actor system. The first call starts it. */
  public static Memdi get(ActorSystem<?> system) {
    return listsExtension(system) && !isConfigured(system)
        ? (Memdi) extension().apply(system)
        : ID.apply(system);
  }

  private static boolean listsExtension(ActorSystem<?> system) {
    Config typed = system.settings().config().getConfig("pekko.actor.typed");
    return typed.getStringList("extensions").contains(EXTENSION)
        || typed.getStringList("library-extensions").contains(EXTENSION);
  }

  private static ExtensionId<?> extension() {
    try {
      return (ExtensionId<?>) Class.forName(EXTENSION).getMethod("getInstance").invoke(null);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("cannot load " + EXTENSION, e);
    }
  }

  /** Whether the actor system was created with {@link #configure}, and so can host a node. */
  public static boolean isConfigured(ActorSystem<?> system) {
    return NodeConfig.isApplied(system.settings().config());
  }

  /**
   * Adds the Pekko settings that memdi needs to {@code config}. Create the actor system with the
   * result. Settings of the application take precedence, but Pekko's own defaults, which {@code
   * ConfigFactory.load()} includes, do not. Each call creates a new incarnation of the node, so use
   * each result for one actor system only.
   *
   * @throws dev.memdi.config.InvalidConfigException lists every problem under {@code memdi}
   * @throws CannotStartException if the version of Pekko is too old
   */
  public static Config configure(Config config) {
    return NodeConfig.of(config);
  }

  /** Starts a server: creates an actor system, joins the cluster, and serves clients. */
  public static Memdi start(Config config) {
    return start(config, ID);
  }

  /** Starts a server with other rules, for tests that break a rule on purpose. */
  static Memdi start(Config config, SafetyRules safety, StoreRules storeRules) {
    return start(config, id(safety, storeRules));
  }

  private static Memdi start(Config config, ExtensionId<Memdi> id) {
    ActorSystem<Void> system =
        ActorSystem.create(Behaviors.<Void>empty(), NodeGuardian.NAME, configure(config));
    try {
      Memdi memdi = id.apply(system);
      memdi.startupLog.awaitPorts();
      memdi.serveResp();
      memdi.serveGrpc();
      memdi.serveHttp(); // last, since /health/ready promises the other ports too

      return memdi;
    } catch (RuntimeException e) {
      system.terminate();
      throw e;
    }
  }

  /**
   * Serves HTTP until the actor system stops, if it is enabled in the settings. Returns the address
   * that it listens on. Fails if the address cannot be used. A second call returns the same
   * address, except with port 0, where each call opens another port.
   */
  public Optional<InetSocketAddress> serveHttp() {
    return serveOnce("http", settings.node().http().port(), this::openHttp);
  }

  private Optional<InetSocketAddress> serveOnce(
      String protocol, int port, Supplier<Optional<InetSocketAddress>> open) {
    synchronized (served) {
      return port == 0 ? open.get() : served.computeIfAbsent(protocol, _ -> open.get());
    }
  }

  private Optional<InetSocketAddress> openHttp() {
    NodeAccess.check(OpenPorts.http(settings.node()), access, settings);
    return settings.node().http().enabled()
        ? Optional.of(
            HttpEdge.serve(
                    system,
                    LoopExecutor.threadsOf(system).toCompletableFuture().join(),
                    live,
                    NodeStatistics.of(system).measuring(NodeStatistics.Protocol.HTTP, routers),
                    administration,
                    access,
                    meters)
                .thenApply(address -> startupLog.opened(StartupLog.Port.HTTP, address))
                .toCompletableFuture()
                .join())
        : Optional.empty();
  }

  /** Serves the Redis protocol, in the same way as {@link #serveHttp}. */
  public Optional<InetSocketAddress> serveResp() {
    return serveOnce("resp", settings.node().resp().port(), this::openResp);
  }

  private Optional<InetSocketAddress> openResp() {
    NodeAccess.check(OpenPorts.resp(settings.node()), access, settings);
    if (settings.node().resp().enabled()) {
      var _ = RedisGateway.of(system).server(); // waits for a server that is starting on demand
    }
    return settings.node().resp().enabled()
        ? Optional.of(
            Objects.requireNonNullElseGet(respWithoutPort.poll(), this::startResp)
                .listen(system)
                .thenApply(address -> startupLog.opened(StartupLog.Port.REDIS, address))
                .toCompletableFuture()
                .join())
        : Optional.empty();
  }

  /** The HTTP routes for a server of the application. {@code MemdiRoutes} uses them. */
  @Internal
  public synchronized MountedRoutes mountedRoutes() {
    if (mounted == null) {
      mounted =
          HttpEdge.mount(
              system,
              live,
              NodeStatistics.of(system).measuring(NodeStatistics.Protocol.HTTP, routers),
              administration,
              access,
              meters);
    }
    return mounted;
  }

  private RespEdge startResp() {
    RespEdge edge =
        RespAssembly.start(
            system,
            LoopExecutor.threadsOf(system).toCompletableFuture().join(),
            live,
            id,
            version(),
            routers,
            administration,
            access,
            channels,
            placement,
            new SystemClock(),
            meters);
    RedisGateway.of(system).register(edge.acceptLocally(system));
    return edge;
  }

  /**
   * Serves gRPC, in the same way as {@link #serveHttp}.
   *
   * @throws CannotStartException names the libraries that the application has to add
   */
  public Optional<InetSocketAddress> serveGrpc() {
    return serveOnce("grpc", settings.node().grpc().port(), this::openGrpc);
  }

  private Optional<InetSocketAddress> openGrpc() {
    if (!settings.node().grpc().enabled()) {
      return Optional.empty();
    }
    GrpcLibraries.require(Memdi.class.getClassLoader());
    NodeAccess.check(OpenPorts.grpc(settings.node()), access, settings);
    return Optional.of(
            GrpcEdge.serve(
                system,
                LoopExecutor.threadsOf(system).toCompletableFuture().join(),
                live,
                NodeStatistics.of(system).measuring(NodeStatistics.Protocol.GRPC, routers),
                administration,
                access,
                meters))
        .map(address -> startupLog.opened(StartupLog.Port.GRPC, address));
  }

  /**
   * Completes when this node can serve: for each shard, it has a replica that has caught up, or the
   * replicas are on other nodes. Fails if the actor system stops before. Earlier requests are
   * allowed; they wait until their timeout.
   */
  public CompletionStage<Done> whenReady() {
    return ReadinessWait.of(system, administration);
  }

  /** Whether this node can serve now, as {@code /health/ready} answers. */
  public CompletionStage<Boolean> isReady() {
    return administration.node().thenApply(Status.Node::ready);
  }

  /**
   * Moves all replicas of this node to others, and completes when it has none. It gets none again
   * until an operator cancels the drain. The stage fails, and the drain is cancelled, if too few
   * other nodes hold data, or after the timeout.
   */
  public CompletionStage<Done> drain(Duration timeout) {
    return settings.node().holdsData()
        ? new OwnDrain(administration, id.name(), settings.cluster().replicas()).run(timeout)
        : CompletableFuture.completedStage(Done.getInstance());
  }

  /** Returns the Java API of the default keyspace. */
  public KeyValues keyValues() {
    return keyValues(routers.byDefault());
  }

  /**
   * Returns the Java API of a keyspace. It is in {@code memdi.keyspaces}, or was created while the
   * cluster ran.
   *
   * @throws IllegalArgumentException if there is no keyspace with that name
   */
  public KeyValues keyspace(String name) {
    return keyValues(
        routers
            .named(name)
            .orElseThrow(() -> new IllegalArgumentException("there is no keyspace " + name)));
  }

  private KeyValues keyValues(Router router) {
    SetAllOrder order =
        setAllOrders.computeIfAbsent(router.keyspace().name(), _ -> new SetAllOrder());
    return new KeyValues(
        new EmbeddedBackend(live, router, administration, questions, redis, order));
  }

  /** The routers of all keyspaces, for code that serves clients. */
  @Internal
  public Routers routers() {
    return routers;
  }

  /** Says whether this node can stop safely, and removes nodes. */
  public Administration administration() {
    return administration;
  }

  /** All of an operator's queries and commands. */
  @Internal
  public ClusterAdministration clusterAdministration() {
    return administration;
  }

  /** The ID of this node: its name and its incarnation. */
  public NodeId id() {
    return id;
  }

  /** The address at which other nodes reach this one, as {@code host:port}. */
  public String address() {
    return Members.address(Cluster.get(system).selfMember()).toString();
  }

  public ActorSystem<?> system() {
    return system;
  }

  public CompletionStage<Done> whenTerminated() {
    return system.getWhenTerminated();
  }

  private static String version() {
    String version = Memdi.class.getPackage().getImplementationVersion();
    return version == null ? "development" : version;
  }
}
