package dev.memdi.config;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The settings in {@code memdi.node}.
 *
 * @param name unique in the cluster, and the same when the node restarts
 * @param zone the node's failure domain, such as a rack; empty if that is not known
 * @param holdsData false if the node serves requests, but never has a replica
 * @param clientMemory caps the replies of all clients, and their state; the largest long for {@code
 *     auto}
 * @param warmUp the length of the training run before a server starts
 * @param enabled whether an application's extension starts the node
 * @param drainOnStop how long that node may move its replicas away when the application stops
 */
public record NodeSettings(
    String name,
    String zone,
    boolean holdsData,
    Storage storage,
    Http http,
    Resp resp,
    Sentinel sentinel,
    RespReplica respReplica,
    Grpc grpc,
    long clientMemory,
    Duration warmUp,
    boolean enabled,
    Duration drainOnStop) {
  static final Pattern EVENTS = Pattern.compile("[KEAg$lshzxetdnm]*");
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._:@\\[\\]-]{1,255}");
  private static final Pattern ZONE = Pattern.compile("[A-Za-z0-9._-]{0,63}");
  private static final SettingRange<String> HOST =
      new SettingRange<>(host -> !host.isBlank(), "must be the address to listen on");
  private static final SettingRange<Duration> SECONDS =
      new SettingRange<>(
          time -> !time.isNegative() && time.toNanosPart() == 0,
          "must be whole seconds, such as 300s, or 0 for none");

  /**
   * Where the node keeps its log and its snapshots.
   *
   * @param data the directory of the embedded journal; may be empty if nothing is on disk
   * @param journal the key of a Pekko Persistence journal's configuration
   * @param snapshotStore the key of a Pekko Persistence snapshot store's configuration
   * @param restored whether the directory was restored on purpose, with those of all other nodes
   */
  public record Storage(String data, String journal, String snapshotStore, boolean restored) {
    /** memdi's own journal. */
    public static final String EMBEDDED_JOURNAL = "memdi-journal";

    /** memdi's own snapshot store. */
    public static final String EMBEDDED_SNAPSHOT_STORE = "memdi-snapshot-store";

    public boolean hasEmbeddedJournal() {
      return journal.equals(EMBEDDED_JOURNAL);
    }

    public boolean hasEmbeddedSnapshots() {
      return snapshotStore.equals(EMBEDDED_SNAPSHOT_STORE);
    }

    /** Whether at least one of the two plugins uses the data directory. */
    public boolean isEmbedded() {
      return hasEmbeddedJournal() || hasEmbeddedSnapshots();
    }
  }

  /**
   * The settings of HTTP. Port 0 is any free port.
   *
   * @param allowedHosts host names that requests may use, in addition to local ones
   */
  public record Http(boolean enabled, String host, int port, List<String> allowedHosts) {
    private static final Pattern HOST_NAME = Pattern.compile("[^\\s/:@\\[\\]]+");
    private static final SettingRange<List<String>> HOST_NAMES =
        new SettingRange<>(
            names -> names.stream().allMatch(HOST_NAME.asMatchPredicate()),
            "must be a list of host names, without scheme and port, as in [ \"kv.example.com\" ]");

    public Http {
      allowedHosts = List.copyOf(allowedHosts);
    }
  }

  /**
   * The settings of the Redis protocol. Port 0 is any free port.
   *
   * @param keyspace the keyspace of a new connection
   * @param advertised {@code host:port} at which clients reach this node, if it differs from the
   *     address that it listens on
   * @param redirect whether to redirect clients to the leader of a key, like Redis Cluster
   * @param clusterCommands whether {@code CLUSTER} works without redirects
   * @param orderedWrites whether the commands of a pipeline take effect in order; empty for auto
   * @param inFlightBytes the size of a connection's pending requests at which the node stops
   *     reading from it
   * @param slowReader how long a client may leave its answers unread
   * @param notifyKeyspaceEvents the key changes to publish, in Redis' letters
   */
  public record Resp(
      boolean enabled,
      String host,
      int port,
      String keyspace,
      Optional<String> advertised,
      boolean redirect,
      boolean clusterCommands,
      Optional<Boolean> orderedWrites,
      int maxClients,
      long inFlightBytes,
      Duration slowReader,
      Duration idleTimeout,
      Duration tcpKeepalive,
      String notifyKeyspaceEvents) {
    public static final String CLUSTER_COMMANDS = "memdi.node.resp.cluster-commands";
    static final String IDLE_TIMEOUT = "memdi.node.resp.idle-timeout";
    static final String TCP_KEEPALIVE = "memdi.node.resp.tcp-keepalive";

    void check(Problems problems, Limits limits, ClusterSettings cluster) {
      problems.expect(
          cluster.hasKeyspace(keyspace),
          "memdi.node.resp.keyspace",
          "is not among memdi.keyspaces");
      problems.expect(
          !enabled || (inFlightBytes >= 1 && inFlightBytes <= limits.sessionPendingBytes() / 2),
          "memdi.node.resp.in-flight-bytes",
          "must be at least 1 byte and at most half of memdi.limits.session-pending-bytes",
          "memdi.limits.session-pending-bytes");
    }
  }

  /** A further port of the server of the Redis protocol. Port 0 is any free port. */
  public sealed interface OptionalPort {
    boolean enabled();

    String host();

    int port();

    /** {@code host:port} at which clients reach this port. */
    Optional<String> advertised();
  }

  /** The settings of the port that answers as a Redis replica. */
  public record RespReplica(boolean enabled, String host, int port, Optional<String> advertised)
      implements OptionalPort {}

  /**
   * The settings for clients of Redis Sentinel.
   *
   * @param enabled whether there is a second port, which is only a Sentinel
   * @param advertised {@code host:port} at which clients reach that port
   * @param signIn whether its clients have to authenticate
   * @param names the names of the master, on both ports
   */
  public record Sentinel(
      boolean enabled,
      String host,
      int port,
      Optional<String> advertised,
      boolean signIn,
      List<String> names)
      implements OptionalPort {
    private static final Pattern MASTER_NAME = Pattern.compile("[A-Za-z0-9._:-]{1,255}");
    private static final SettingRange<List<String>> NAMES =
        new SettingRange<>(
            names ->
                !names.isEmpty()
                    && names.stream().filter(MASTER_NAME.asMatchPredicate()).distinct().count()
                        == names.size(),
            "must list different names of letters, digits and . _ : -, as in [mymaster]");

    public Sentinel {
      names = List.copyOf(names);
    }
  }

  /** Whether a port is open. It needs the server of the Redis protocol. */
  public boolean opens(OptionalPort port) {
    return resp.enabled() && port.enabled();
  }

  /**
   * The settings of gRPC. Port 0 is any free port.
   *
   * @param maxCalls the calls that one connection may have open
   */
  public record Grpc(boolean enabled, String host, int port, int maxClients, int maxCalls) {}

  static NodeSettings read(ConfigReader reader, ClusterSettings cluster) {
    String name = reader.text("memdi.node.name");
    return new NodeSettings(
        name.isEmpty() ? new Address(cluster.host(), cluster.port()).toString() : name,
        reader.text(
            "memdi.node.zone",
            SettingRange.matching(ZONE, "must be at most 63 letters, digits and . _ -")),
        reader.flag("memdi.node.holds-data"),
        new Storage(
            reader.text("memdi.node.data"),
            reader.text("memdi.node.journal"),
            reader.text("memdi.node.snapshot-store"),
            reader.flag("memdi.node.restored")),
        new Http(
            reader.flag("memdi.node.http.enabled"),
            reader.text("memdi.node.http.host", HOST),
            reader.integer("memdi.node.http.port", SettingRange.PORT),
            reader.texts("memdi.node.http.allowed-hosts", Http.HOST_NAMES)),
        new Resp(
            reader.flag("memdi.node.resp.enabled"),
            reader.text("memdi.node.resp.host", HOST),
            reader.integer("memdi.node.resp.port", SettingRange.PORT),
            reader.text("memdi.node.resp.keyspace"),
            advertised(reader, "memdi.node.resp.advertise"),
            reader.flag("memdi.node.resp.redirect"),
            reader.flag(Resp.CLUSTER_COMMANDS),
            reader.flagOrAuto("memdi.node.resp.ordered-writes"),
            reader.integer("memdi.node.resp.max-clients", SettingRange.COUNT),
            reader.bytes("memdi.node.resp.in-flight-bytes"),
            reader.duration("memdi.node.resp.slow-reader", SettingRange.UP_TO_A_DAY),
            reader.duration(Resp.IDLE_TIMEOUT, SECONDS),
            reader.duration(Resp.TCP_KEEPALIVE, SECONDS),
            reader.text(
                "memdi.node.resp.notify-keyspace-events",
                SettingRange.matching(EVENTS, "must consist of the letters KEA g$lshzxetd n m"))),
        new Sentinel(
            reader.flag("memdi.node.sentinel.enabled"),
            reader.text("memdi.node.sentinel.host", HOST),
            reader.integer("memdi.node.sentinel.port", SettingRange.PORT),
            advertised(reader, "memdi.node.sentinel.advertise"),
            reader.flag("memdi.node.sentinel.sign-in"),
            reader.texts("memdi.node.sentinel.names", Sentinel.NAMES)),
        new RespReplica(
            reader.flag("memdi.node.resp-replica.enabled"),
            reader.text("memdi.node.resp-replica.host", HOST),
            reader.integer("memdi.node.resp-replica.port", SettingRange.PORT),
            advertised(reader, "memdi.node.resp-replica.advertise")),
        new Grpc(
            reader.flag("memdi.node.grpc.enabled"),
            reader.text("memdi.node.grpc.host", HOST),
            reader.integer("memdi.node.grpc.port", SettingRange.PORT),
            reader.integer("memdi.node.grpc.max-clients", SettingRange.COUNT),
            reader.integer("memdi.node.grpc.max-calls", SettingRange.COUNT)),
        reader.isAuto("memdi.node.client-memory")
            ? Long.MAX_VALUE
            : reader
                .bytesOrShare("memdi.node.client-memory", "the heap")
                .of(Runtime.getRuntime().maxMemory()),
        reader
            .durationOrAuto(
                "memdi.node.warm-up",
                SettingRange.from(Duration.ZERO, Duration.ofMinutes(1), "0 to 60 seconds"))
            .orElse(Duration.ZERO),
        reader.flag("memdi.node.enabled"),
        reader.duration("memdi.node.drain-on-stop", SettingRange.ZERO_OR_POSITIVE));
  }

  private static Optional<String> advertised(ConfigReader reader, String key) {
    SettingRange<String> range =
        new SettingRange<>(
            a -> a.isEmpty() || Address.parse(a).isPresent(), "must be host:port or empty");
    return Optional.of(reader.text(key, range)).filter(a -> !a.isEmpty());
  }

  /** Seeds decide whether a new cluster starts, so they have to be nodes that hold data. */
  private static boolean joinsOthers(ClusterSettings cluster) {
    return !cluster.discovery().joins()
        || cluster.discovery().findsOthers()
        || !(cluster.seeds().isEmpty()
            || cluster.seeds().contains(new Address(cluster.host(), cluster.port())));
  }

  void check(Problems problems, ClusterSettings cluster, Limits limits) {
    problems.expect(clientMemory >= 1 << 20, "memdi.node.client-memory", "must be at least 1MiB");
    String derived = new Address(cluster.host(), 0).toString();
    problems.expect(
        !name.equals(derived),
        "memdi.node.name",
        "must be set if memdi.cluster.port is 0, because the default name would not be unique",
        "memdi.cluster.port",
        "memdi.cluster.host");
    problems.expect(
        NAME.matcher(name).matches(),
        "memdi.node.name",
        "must be 1 to 255 letters, digits and . _ : @ [ ] -",
        "memdi.cluster.host");
    problems.expect(
        !holdsData || !cluster.areOnDisk() || !storage.isEmbedded() || !storage.data.isBlank(),
        "memdi.node.data",
        "must be the directory for this node's data, because memdi.cluster.durability or that of a"
            + " keyspace is not memory",
        "memdi.cluster.durability");
    problems.expect(
        holdsData || joinsOthers(cluster),
        "memdi.node.holds-data",
        "needs a cluster to join: set memdi.cluster.seeds to nodes that hold data, without this node",
        "memdi.cluster.seeds");
    resp.check(problems, limits, cluster);
  }
}
