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
 * @param clientMemory the bytes for the replies, messages and open transactions of all clients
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
  private static final Duration MAX_WARM_UP = Duration.ofMinutes(1);
  private static final Duration MAX_SLOW_READER = Duration.ofDays(1);
  static final Pattern EVENTS = Pattern.compile("[KEAg$lshzxetdnm]*");
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._:@\\[\\]-]{1,255}");
  private static final Pattern ZONE = Pattern.compile("[A-Za-z0-9._-]{0,63}");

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

    public Http {
      allowedHosts = List.copyOf(allowedHosts);
    }

    void check(Problems problems) {
      problems.expect(
          !host.isBlank(), "memdi.node.http.host", host, "must be the address to listen on");
      problems.expectPort("memdi.node.http.port", port);
      problems.expect(
          allowedHosts.stream().allMatch(name -> HOST_NAME.matcher(name).matches()),
          "memdi.node.http.allowed-hosts",
          allowedHosts,
          "must be a list of host names, without scheme and port, as in [ \"kv.example.com\" ]");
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

    private static void expectSeconds(Problems problems, String key, Duration value) {
      problems.expect(
          !value.isNegative() && value.toNanosPart() == 0,
          key,
          value,
          "must be whole seconds, such as 300s, or 0 for none");
    }

    void check(Problems problems, Limits limits, ClusterSettings cluster) {
      problems.expect(
          !host.isBlank(), "memdi.node.resp.host", host, "must be the address to listen on");
      problems.expectPort("memdi.node.resp.port", port);
      problems.expect(
          cluster.hasKeyspace(keyspace),
          "memdi.node.resp.keyspace",
          keyspace,
          "is not among memdi.keyspaces");
      problems.expect(
          advertised.isEmpty() || advertised.flatMap(Address::parse).isPresent(),
          "memdi.node.resp.advertise",
          advertised.orElse(""),
          "must be host:port or empty");
      problems.expectCount("memdi.node.resp.max-clients", maxClients);
      expectSeconds(problems, IDLE_TIMEOUT, idleTimeout);
      expectSeconds(problems, TCP_KEEPALIVE, tcpKeepalive);
      problems.expect(
          !enabled || (inFlightBytes >= 1 && inFlightBytes <= limits.sessionPendingBytes() / 2),
          "memdi.node.resp.in-flight-bytes",
          inFlightBytes,
          "must be at least 1 byte and at most half of memdi.limits.session-pending-bytes",
          "memdi.limits.session-pending-bytes");
      problems.expect(
          slowReader.isPositive() && slowReader.compareTo(MAX_SLOW_READER) <= 0,
          "memdi.node.resp.slow-reader",
          slowReader,
          "must be positive and at most a day");
      problems.expect(
          EVENTS.matcher(notifyKeyspaceEvents).matches(),
          "memdi.node.resp.notify-keyspace-events",
          notifyKeyspaceEvents,
          "must consist of the letters KEA g$lshzxetd n m");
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

  private static void checkPort(Problems problems, String key, OptionalPort port) {
    problems.expect(
        !port.host().isBlank(), key + ".host", port.host(), "must be the address to listen on");
    problems.expectPort(key + ".port", port.port());
    problems.expect(
        port.advertised().isEmpty() || port.advertised().flatMap(Address::parse).isPresent(),
        key + ".advertise",
        port.advertised().orElse(""),
        "must be host:port or empty");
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

    public Sentinel {
      names = List.copyOf(names);
    }

    void check(Problems problems) {
      checkPort(problems, "memdi.node.sentinel", this);
      problems.expect(
          !names.isEmpty()
              && names.stream().filter(MASTER_NAME.asMatchPredicate()).distinct().count()
                  == names.size(),
          "memdi.node.sentinel.names",
          names,
          "must list different names of letters, digits and . _ : -, as in [mymaster]");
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
  public record Grpc(boolean enabled, String host, int port, int maxClients, int maxCalls) {
    void check(Problems problems) {
      problems.expect(
          !host.isBlank(), "memdi.node.grpc.host", host, "must be the address to listen on");
      problems.expectPort("memdi.node.grpc.port", port);
      problems.expectCount("memdi.node.grpc.max-clients", maxClients);
      problems.expectCount("memdi.node.grpc.max-calls", maxCalls);
    }
  }

  static NodeSettings read(ConfigReader reader, ClusterSettings cluster) {
    String name = reader.text("memdi.node.name");
    return new NodeSettings(
        name.isEmpty() ? new Address(cluster.host(), cluster.port()).toString() : name,
        reader.text("memdi.node.zone"),
        reader.flag("memdi.node.holds-data"),
        new Storage(
            reader.text("memdi.node.data"),
            reader.text("memdi.node.journal"),
            reader.text("memdi.node.snapshot-store"),
            reader.flag("memdi.node.restored")),
        new Http(
            reader.flag("memdi.node.http.enabled"),
            reader.text("memdi.node.http.host"),
            reader.integer("memdi.node.http.port"),
            reader.texts("memdi.node.http.allowed-hosts")),
        new Resp(
            reader.flag("memdi.node.resp.enabled"),
            reader.text("memdi.node.resp.host"),
            reader.integer("memdi.node.resp.port"),
            reader.text("memdi.node.resp.keyspace"),
            Optional.of(reader.text("memdi.node.resp.advertise")).filter(a -> !a.isEmpty()),
            reader.flag("memdi.node.resp.redirect"),
            reader.flag(Resp.CLUSTER_COMMANDS),
            reader.flagOrAuto("memdi.node.resp.ordered-writes"),
            reader.integer("memdi.node.resp.max-clients"),
            reader.bytes("memdi.node.resp.in-flight-bytes"),
            reader.duration("memdi.node.resp.slow-reader"),
            reader.duration(Resp.IDLE_TIMEOUT),
            reader.duration(Resp.TCP_KEEPALIVE),
            reader.text("memdi.node.resp.notify-keyspace-events")),
        new Sentinel(
            reader.flag("memdi.node.sentinel.enabled"),
            reader.text("memdi.node.sentinel.host"),
            reader.integer("memdi.node.sentinel.port"),
            Optional.of(reader.text("memdi.node.sentinel.advertise")).filter(a -> !a.isEmpty()),
            reader.flag("memdi.node.sentinel.sign-in"),
            reader.texts("memdi.node.sentinel.names")),
        new RespReplica(
            reader.flag("memdi.node.resp-replica.enabled"),
            reader.text("memdi.node.resp-replica.host"),
            reader.integer("memdi.node.resp-replica.port"),
            Optional.of(reader.text("memdi.node.resp-replica.advertise"))
                .filter(a -> !a.isEmpty())),
        new Grpc(
            reader.flag("memdi.node.grpc.enabled"),
            reader.text("memdi.node.grpc.host"),
            reader.integer("memdi.node.grpc.port"),
            reader.integer("memdi.node.grpc.max-clients"),
            reader.integer("memdi.node.grpc.max-calls")),
        reader
            .bytesOrShare("memdi.node.client-memory", "the heap")
            .of(Runtime.getRuntime().maxMemory()),
        reader.durationOrAuto("memdi.node.warm-up").orElse(Duration.ZERO),
        reader.flag("memdi.node.enabled"),
        reader.duration("memdi.node.drain-on-stop"));
  }

  /** Seeds decide whether a new cluster starts, so they have to be nodes that hold data. */
  private static boolean joinsOthers(ClusterSettings cluster) {
    return !cluster.discovery().joins()
        || cluster.discovery().findsOthers()
        || !(cluster.seeds().isEmpty()
            || cluster.seeds().contains(new Address(cluster.host(), cluster.port())));
  }

  void check(Problems problems, ClusterSettings cluster, Limits limits) {
    problems.expect(
        clientMemory >= 1 << 20, "memdi.node.client-memory", clientMemory, "must be at least 1MiB");
    String derived = new Address(cluster.host(), 0).toString();
    problems.expect(
        !name.equals(derived),
        "memdi.node.name",
        name,
        "must be set if memdi.cluster.port is 0, because the default name would not be unique",
        "memdi.cluster.port",
        "memdi.cluster.host");
    problems.expect(
        NAME.matcher(name).matches(),
        "memdi.node.name",
        name,
        "must be 1 to 255 letters, digits and . _ : @ [ ] -",
        "memdi.cluster.host");
    problems.expect(
        ZONE.matcher(zone).matches(),
        "memdi.node.zone",
        zone,
        "must be at most 63 letters, digits and . _ -");
    problems.expect(
        !holdsData || !cluster.areOnDisk() || !storage.isEmbedded() || !storage.data.isBlank(),
        "memdi.node.data",
        storage.data,
        "must be the directory for this node's data, because memdi.cluster.durability or that of a"
            + " keyspace is not memory",
        "memdi.cluster.durability");
    problems.expect(
        !warmUp.isNegative() && warmUp.compareTo(MAX_WARM_UP) <= 0,
        "memdi.node.warm-up",
        warmUp,
        "must be from 0 to 60 seconds");
    problems.expect(
        holdsData || joinsOthers(cluster),
        "memdi.node.holds-data",
        "off",
        "needs a cluster to join: set memdi.cluster.seeds to nodes that hold data, without this node",
        "memdi.cluster.seeds");
    problems.expect(
        !drainOnStop.isNegative(), "memdi.node.drain-on-stop", drainOnStop, "must not be negative");
    http.check(problems);
    resp.check(problems, limits, cluster);
    sentinel.check(problems);
    checkPort(problems, "memdi.node.resp-replica", respReplica);
    grpc.check(problems);
  }
}
