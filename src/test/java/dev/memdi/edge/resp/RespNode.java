package dev.memdi.edge.resp;

import com.typesafe.config.ConfigFactory;
import dev.memdi.MachineClock;
import dev.memdi.Memdi;
import dev.memdi.Ports;
import dev.memdi.access.Access;
import dev.memdi.access.FixedAccess;
import dev.memdi.admin.ClusterAdministration;
import dev.memdi.api.Key;
import dev.memdi.api.Status;
import dev.memdi.api.admin.AdminCommand;
import dev.memdi.client.ClientCluster;
import dev.memdi.cluster.peer.Peers;
import dev.memdi.config.LiveSettings;
import dev.memdi.link.LoopExecutor;
import dev.memdi.pubsub.Channels;
import dev.memdi.routing.LeaderDirectory;
import dev.memdi.routing.Routers;
import dev.memdi.testing.Await;
import dev.memdi.testing.SharedClusters;
import dev.memdi.testkit.MemdiTestKit;
import dev.memdi.tls.TestCertificates;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.SocketFactory;
import org.apache.pekko.actor.typed.ActorSystem;
import redis.clients.jedis.Jedis;

/** Real nodes in this JVM that serve the Redis protocol. */
public final class RespNode implements AutoCloseable {
  private static final String SETTINGS =
      """
      memdi.cluster.shards = 4
      memdi.requests.timeout = 1m
      memdi.node.resp { enabled = on, port = 0 }
      memdi.limits { key = 1KiB, value = 1MiB, session-pending-bytes = 4MiB }
      """;

  private final MemdiTestKit cluster;
  private final List<Optional<InetSocketAddress>> addresses = new CopyOnWriteArrayList<>();

  private final SocketFactory sockets;

  private final boolean owned;

  private RespNode(MemdiTestKit cluster) {
    this(cluster, SocketFactory.getDefault());
  }

  private RespNode(MemdiTestKit cluster, SocketFactory sockets) {
    this(cluster, sockets, true);
    for (int i = 0; i < cluster.size(); i++) {
      addresses.add(cluster.node(i).serveResp());
    }
  }

  private RespNode(MemdiTestKit cluster, SocketFactory sockets, boolean owned) {
    this.cluster = cluster;
    this.sockets = sockets;
    this.owned = owned;
  }

  /** The single node of {@link SharedClusters}, with a new server that no client has used. */
  public static RespNode sharedOne() {
    RespNode node = new RespNode(SharedClusters.oneNode(), SocketFactory.getDefault(), false);
    node.addresses.add(node.cluster.node(0).serveResp());
    return node;
  }

  /** The three nodes of {@link SharedClusters}. Other tests use the same servers. */
  public static RespNode sharedThree() {
    ClientCluster shared = SharedClusters.threeNodes();
    RespNode nodes = new RespNode(shared.nodes(), SocketFactory.getDefault(), false);
    shared.relays().forEach(relay -> nodes.add(relay.target()));
    return nodes;
  }

  /** A further server of the first node, with other settings. It ends with the node. */
  RespNode server(String settings) {
    Memdi node = cluster.node(0);
    RespNode further = new RespNode(cluster, sockets, false);
    further.add(serve(node, SETTINGS + settings, node.routers(), FixedAccess.OPEN));
    return further;
  }

  private void add(int port) {
    addresses.add(Optional.of(new InetSocketAddress("127.0.0.1", port)));
  }

  /** Starts a further server of a node, with parts that the test chooses. Returns its port. */
  static int serve(Memdi node, String settings, Routers routers, Access access) {
    return serve(node.system(), node, settings, routers, access);
  }

  /** Serves a node's data, but with the admission and the lifetime of {@code system}. */
  static int serve(
      ActorSystem<?> system, Memdi node, String settings, Routers routers, Access access) {
    LeaderDirectory leaders = new LeaderDirectory();
    return serve(system, node, settings, routers, access, leaders, node.clusterAdministration());
  }

  /** Serves a node's data, but with a view of the cluster that the test controls. */
  static int serve(
      ActorSystem<?> system,
      Memdi node,
      String settings,
      Routers routers,
      Access access,
      LeaderDirectory leaders,
      ClusterAdministration administration) {
    return edge(system, node, settings, routers, access, leaders, administration)
        .listen(system)
        .toCompletableFuture()
        .join()
        .getPort();
  }

  /** A further server of a node, which does not listen yet. */
  static RespEdge edgeOf(Memdi node, String settings) {
    return edgeOf(node, settings, node.routers());
  }

  static RespEdge edgeOf(Memdi node, String settings, Routers routers) {
    LeaderDirectory leaders = new LeaderDirectory();
    return edge(
        node.system(),
        node,
        settings,
        routers,
        FixedAccess.OPEN,
        leaders,
        node.clusterAdministration());
  }

  static RespEdge edge(
      ActorSystem<?> system,
      Memdi node,
      String settings,
      Routers routers,
      Access access,
      LeaderDirectory leaders,
      ClusterAdministration administration) {
    LiveSettings live =
        LiveSettings.of(
            ConfigFactory.parseString(settings)
                .withFallback(
                    ConfigFactory.parseString("memdi.node.resp { enabled = on, port = 0 }")));
    return RespAssembly.start(
        system,
        LoopExecutor.ownThreads(system),
        live,
        node.id(),
        "test",
        routers,
        ParameterFollower.around(administration, live),
        access,
        new Channels(Peers.none(), false),
        leaders,
        new MachineClock(),
        new SimpleMeterRegistry());
  }

  public static RespNode start(int nodes) {
    return start(nodes, "");
  }

  /** Those that tell clients which of them leads what, and continue leading it. All know it. */
  public static RespNode startRedirecting(int nodes) {
    return startRedirecting(nodes, "");
  }

  public static RespNode startRedirecting(int nodes, String settings) {
    RespNode started =
        startAtPorts(
            nodes, _ -> SharedClusters.STEADY + "memdi.node.resp.redirect = on\n" + settings);
    for (int node = 0; node < nodes; node++) {
      started.awaitMap(node);
    }
    return started;
  }

  /** A node that can serve need not have seen all the others yet. */
  void awaitMap(int node) {
    try (RawRespClient client = raw(node)) {
      Await.value(
          "the map of the cluster",
          () -> client.call("CLUSTER", "INFO"),
          map ->
              map.contains("cluster_state:ok")
                  && map.contains("cluster_known_nodes:" + addresses.size()));
    }
  }

  /**
   * Each node has a port from the beginning, which it tells the others, and settings of its own.
   */
  static RespNode startAtPorts(int nodes, IntFunction<String> settings) {
    List<Integer> ports = Stream.generate(Ports::free).limit(nodes).toList();
    return new RespNode(
        MemdiTestKit.start(
            nodes,
            node ->
                ConfigFactory.parseString("memdi.node.resp.port = " + ports.get(node))
                    .withFallback(ConfigFactory.parseString(settings.apply(node)))
                    .withFallback(ConfigFactory.parseString(SETTINGS))));
  }

  public static RespNode start(int nodes, String settings) {
    return startEach(nodes, _ -> settings);
  }

  public static RespNode startEach(int nodes, IntFunction<String> settings) {
    return new RespNode(
        MemdiTestKit.start(
            nodes,
            node ->
                ConfigFactory.parseString(settings.apply(node))
                    .withFallback(ConfigFactory.parseString(SETTINGS))));
  }

  /** All connections use TLS. */
  static RespNode startWithTls(int nodes, String settings, TestCertificates certificates) {
    return new RespNode(
        MemdiTestKit.start(
            nodes,
            ConfigFactory.parseString(settings)
                .withFallback(certificates.config())
                .withFallback(ConfigFactory.parseString(SETTINGS))),
        certificates.client().getSocketFactory());
  }

  public MemdiTestKit cluster() {
    return cluster;
  }

  /** Comes back when that node leads the key's shard, as every node knows. */
  void handOver(Key key, int to) {
    int shard = cluster.node(to).routers().byDefault().shardOf(key);
    String name = "node-" + to;
    Await.that(
        name + " leads shard " + shard,
        () -> {
          Status.Node status = await(cluster.node(to).clusterAdministration().node());
          if (!leads(name, shard, status)) { // a transfer may come to nothing
            var _ =
                await(
                    cluster
                        .node(to)
                        .clusterAdministration()
                        .execute(new AdminCommand.TransferLeadership(shard, name)));
          }
          return allKnow(name, shard);
        });
  }

  private boolean allKnow(String leader, int shard) {
    return IntStream.range(0, cluster.size())
        .allMatch(
            node -> leads(leader, shard, await(cluster.node(node).clusterAdministration().node())));
  }

  private static boolean leads(String name, int shard, Status.Node toldBy) {
    return toldBy.replicas().stream()
        .filter(replica -> replica.shard() == shard)
        .flatMap(replica -> replica.leader().stream())
        .anyMatch(leader -> leader.name().equals(name));
  }

  private static <T> T await(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(30, TimeUnit.SECONDS).join();
  }

  /** Without a word to anybody, as if its process had been killed. */
  void kill(int node) {
    cluster.kill(node);
    addresses.set(node, Optional.empty());
  }

  /** Starts one that was killed. */
  void restart(int node) {
    cluster.restart(node);
    addresses.set(node, cluster.node(node).serveResp());
  }

  boolean serves(int node) {
    return addresses.get(node).isPresent();
  }

  public int port(int node) {
    return addresses.get(node).orElseThrow().getPort();
  }

  Jedis jedis(int node) {
    return new Jedis("127.0.0.1", port(node), 70_000);
  }

  public RawRespClient raw(int node) {
    return new RawRespClient(port(node), sockets);
  }

  @Override
  public void close() {
    if (owned) {
      cluster.close();
    }
  }
}
