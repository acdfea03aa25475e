package dev.memdi.edge.resp;

import dev.memdi.access.Access;
import dev.memdi.admin.ClusterAdministration;
import dev.memdi.admin.EdgeFindings;
import dev.memdi.api.Bytes;
import dev.memdi.api.Clock;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.NodeId;
import dev.memdi.cluster.PortRole;
import dev.memdi.cluster.admission.AdmissionStatus;
import dev.memdi.config.LiveSettings;
import dev.memdi.config.NodeSettings;
import dev.memdi.config.Settings;
import dev.memdi.edge.resp.client.Clients;
import dev.memdi.edge.resp.client.SessionNumbers;
import dev.memdi.edge.resp.client.Tracking;
import dev.memdi.edge.resp.client.UnguardedNode;
import dev.memdi.edge.resp.cluster.MinReplicas;
import dev.memdi.edge.resp.cluster.Outages;
import dev.memdi.edge.resp.cluster.Redirection;
import dev.memdi.edge.resp.cluster.Sentinels;
import dev.memdi.edge.resp.cluster.Topology;
import dev.memdi.edge.resp.command.hot.HotKeysCommands;
import dev.memdi.edge.resp.command.server.ClusterClients;
import dev.memdi.edge.resp.command.server.InfoSections;
import dev.memdi.edge.resp.dispatch.CommandStatistics;
import dev.memdi.edge.resp.dispatch.DenialLog;
import dev.memdi.edge.resp.dispatch.Monitors;
import dev.memdi.edge.resp.dispatch.NodeParameters;
import dev.memdi.edge.resp.dispatch.RespBackend;
import dev.memdi.edge.resp.dispatch.RespServices;
import dev.memdi.edge.resp.dispatch.SlowCommands;
import dev.memdi.edge.resp.pubsub.KeyspaceEvents;
import dev.memdi.edge.resp.pubsub.Subscriptions;
import dev.memdi.memory.ChildAccount;
import dev.memdi.memory.Use;
import dev.memdi.pubsub.Channels;
import dev.memdi.routing.ClientMemory;
import dev.memdi.routing.LeaderDirectory;
import dev.memdi.routing.Router;
import dev.memdi.routing.Routers;
import dev.memdi.routing.command.NodeCursors;
import dev.memdi.routing.search.AggregateCursors;
import dev.memdi.statistics.NodeStatistics;
import dev.memdi.tls.Tls;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.netty.channel.EventLoopGroup;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;

/** Builds a node's {@link RespEdge}, and connects it to the node's metrics, settings and timer. */
public final class RespAssembly {
  private final RespEdge edge;
  private final RespBackend backend;
  private final UnguardedNode node;

  private RespAssembly(RespEdge edge, RespBackend backend, UnguardedNode node) {
    this.edge = edge;
    this.backend = backend;
    this.node = node;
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
      ClusterAdministration administration,
      Access access,
      Channels channels,
      LeaderDirectory leaders,
      Clock clock,
      MeterRegistry meters) {
    Settings settings = live.get();
    NodeSettings.Resp resp = settings.node().resp();
    Router home = routers.home(resp.keyspace());
    ClientMemory memory = ClientMemory.of(system, settings);
    memory.countedOn(threads);
    Subscriptions subscriptions = new Subscriptions();
    Topology topology = new Topology(administration, self, leaders);
    Clients clients = new Clients(channels.peers());
    RespServices shared =
        new RespServices(
            self,
            version,
            live,
            access,
            new DenialLog(access.audit()),
            topology,
            new MinReplicas(topology::followers),
            new Redirection(resp.redirect(), self, leaders),
            new Outages(
                administration::probe,
                self,
                leaders,
                home::keyspace,
                NodeStatistics.of(system)::uptime),
            clock,
            memory,
            new KeyspaceEvents(home, subscriptions),
            new Tracking(routers, threads.next(), memory.account()),
            new NodeParameters(),
            NodeCursors.of(system),
            AggregateCursors.of(channels.peers(), clock, memory.account().reserve(Use.STATE)),
            new SessionNumbers(
                new SecureRandom(), AdmissionStatus.of(system).seals(), clock.nanos()),
            new ConcurrentHashMap<>(),
            system.dispatchers().lookup(DispatcherSelector.blocking()));
    RespBackend backend =
        new RespBackend(
            shared,
            new Sentinels(
                settings.node().sentinel(),
                self,
                leaders,
                id -> PortRole.REPLICA.addressOf(id, system),
                Optional.empty()),
            StandardCommands.table(),
            clients,
            new CommandStatistics(NodeStatistics.of(system), clients.errors()),
            new SlowCommands(),
            new Monitors(),
            subscriptions,
            false);
    UnguardedNode node = new UnguardedNode(routers, administration, channels, access, live::limits);
    RespEdge edge = new RespEdge(backend, node, threads, Tls.of(system).clients());
    new RespAssembly(edge, backend, node).connect(system, channels, meters);
    return edge;
  }

  private void connect(ActorSystem<?> system, Channels channels, MeterRegistry meters) {
    FunctionCounter.builder("memdi.resp.requests", backend.clients(), Clients::requests)
        .description("Requests of clients of the Redis protocol, and of Java clients")
        .register(meters);
    Gauge.builder("memdi.resp.connections", edge, RespEdge::connectionCount)
        .description("Open connections of Redis and Java clients")
        .register(meters);
    Gauge.builder(
            "memdi.resp.input.bytes",
            backend.memory().account().child(Use.REQUESTS),
            ChildAccount::used)
        .description("Memory of the queued requests of clients, and of uploads")
        .register(meters);
    backend.statistics().node().countScriptsIn(backend.statistics());
    backend.statistics().node().answerInfoBy(this::infoForScript);
    backend.statistics().sample(0, backend.clock().nanos());
    Runnable apply = () -> backend.shared().parameters().apply(backend, () -> {});
    backend.live().listen(apply);
    backend.access().listen(edge.sweep(Connection::closeIfUserRemoved));
    apply.run();
    backend.subscriptions().join(channels);
    backend.clients().publishPause().askThrough(node.routers());
    ClusterClients.serve(backend);
    HotKeysCommands.serve(backend);
    Duration second = Duration.ofSeconds(1);
    var _ =
        system
            .scheduler()
            .scheduleWithFixedDelay(
                second, second, () -> eachSecond(system), system.executionContext());
    EdgeFindings.of(system)
        .watchClients(
            edge::isRejecting,
            "new Redis clients are rejected; raise memdi.node.resp.max-clients or ulimit -n");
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
    edge.failovers().watchLeaders(system);
    edge.failovers().announceReplicas();
    backend.statistics().sample(backend.clients().requests(), backend.clock().nanos());
    var _ = backend.shared().minReplicas().refresh();
    edge.closeIdleConnections();
  }
}
