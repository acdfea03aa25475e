package dev.memdi.node.startup;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.CannotStartException;
import dev.memdi.access.AccessControl;
import dev.memdi.access.OpenPorts;
import dev.memdi.catalog.entry.UserEntries;
import dev.memdi.config.NodeSettings;
import dev.memdi.config.Settings;
import dev.memdi.config.UserFeed;
import dev.memdi.edge.resp.StandardCommands;
import dev.memdi.node.parts.SystemClock;
import dev.memdi.node.storage.CatalogFiles;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Checks ports and directories before a server starts. A node that joined its cluster and then
 * failed would disturb the others.
 */
public final class PreflightChecks {
  private static final String BIND = "pekko.remote.artery.bind.";

  /** The files of a node in its data directory. */
  private static final Pattern OWN =
      Pattern.compile("journal-.*|snapshot-.*|engine-.*|lock|identity|memdi\\.properties");

  private final Config config;
  private final Settings settings;
  private final List<String> problems = new ArrayList<>();
  private final Map<InetSocketAddress, String> listeners = new HashMap<>();

  /** Gets the ports that are in use; without it, they are problems. */
  private final Optional<Consumer<String>> inUse;

  private PreflightChecks(Config config, Optional<Consumer<String>> inUse) {
    this.config = config;
    this.settings = Settings.from(config);
    this.inUse = inUse;
  }

  /**
   * Checks the ports and the data directory in {@code config}. First waits until this machine's own
   * host name can be resolved.
   *
   * @throws dev.memdi.config.InvalidConfigException if the file of users is wrong
   * @throws CannotStartException lists each problem with its setting and what to do
   */
  public static void check(Config config) {
    PreflightChecks preflight = new PreflightChecks(config, Optional.empty());
    OwnHostName.ofThisMachine().await(preflight.clusterHost());
    preflight.checkPorts();
    preflight.checkData();
    preflight.problems.addAll(ofUsers(preflight.settings, System.getenv(), _ -> {}));
    if (!preflight.problems.isEmpty()) {
      throw new CannotStartException(preflight.problems);
    }
  }

  /**
   * Returns the problems of the ports and the data directory, and waits for nothing.
   *
   * @param inUse gets the ports that are in use, since the node itself may be running
   */
  static List<String> ofMachine(Config config, Consumer<String> inUse) {
    PreflightChecks preflight = new PreflightChecks(config, Optional.of(inUse));
    preflight.checkPorts();
    preflight.checkData();
    return preflight.problems;
  }

  private void checkPorts() {
    NodeSettings.Http http = settings.node().http();
    NodeSettings.Resp resp = settings.node().resp();
    if (http.enabled()) {
      checkPort(http.host(), http.port(), "memdi.node.http, --http");
    }
    if (resp.enabled()) {
      checkPort(resp.host(), resp.port(), "memdi.node.resp, --resp");
    }
    NodeSettings.Sentinel sentinel = settings.node().sentinel();
    if (settings.node().opens(sentinel)) {
      checkPort(sentinel.host(), sentinel.port(), "memdi.node.sentinel, --sentinel");
    }
    NodeSettings.RespReplica replica = settings.node().respReplica();
    if (settings.node().opens(replica)) {
      checkPort(replica.host(), replica.port(), "memdi.node.resp-replica, --resp-replica");
    }
    NodeSettings.Grpc grpc = settings.node().grpc();
    if (grpc.enabled()) {
      checkPort(grpc.host(), grpc.port(), "memdi.node.grpc, --grpc");
    }
    int port = bound("port").map(Integer::parseInt).orElse(settings.cluster().port());
    checkPort(clusterHost(), port, "memdi.cluster, --cluster");
  }

  private String clusterHost() {
    return bound("hostname").orElse(settings.cluster().host());
  }

  /** The address that remoting listens on, if it differs from the one that other nodes use. */
  private Optional<String> bound(String key) {
    return config.hasPath(BIND + key)
        ? Optional.of(config.getString(BIND + key)).filter(given -> given.matches("[^<]+"))
        : Optional.empty();
  }

  /** Binds the port without listening, so that no client connects to this check by mistake. */
  private void checkPort(String host, int port, String setting) {
    InetSocketAddress address = new InetSocketAddress(host, port);
    if (address.isUnresolved()) {
      refuse(host, port, "the host name cannot be resolved", setting);
      return;
    }
    Optional<String> other = Optional.ofNullable(listeners.put(address, setting));
    if (port != 0 && other.isPresent()) {
      refuse(host, port, "the same address is set for " + other.get(), setting);
      return;
    }
    try (Socket socket = new Socket()) {
      socket.setReuseAddress(true); // ignore connections that closed a moment ago
      socket.bind(address);
    } catch (IOException e) {
      if (inUse.isPresent() && isInUse(e)) {
        inUse
            .get()
            .accept("%s:%d is in use, perhaps by this node (%s)".formatted(host, port, setting));
      } else {
        refuse(host, port, why(address, e), setting);
      }
    }
  }

  private static String why(InetSocketAddress address, IOException e) {
    if (isElsewhere(address.getAddress())) {
      return "this machine does not have that address";
    }
    return isInUse(e)
        ? "the port is in use; stop the process that uses it, or choose another port"
        : String.valueOf(e.getMessage());
  }

  private static boolean isInUse(IOException e) {
    return String.valueOf(e.getMessage()).contains("in use");
  }

  private static boolean isElsewhere(InetAddress address) {
    try {
      return !address.isAnyLocalAddress() && NetworkInterface.getByInetAddress(address) == null;
    } catch (SocketException e) {
      return false;
    }
  }

  private void refuse(String host, int port, String why, String setting) {
    problems.add("cannot listen at %s:%d: %s (%s)".formatted(host, port, why, setting));
  }

  /**
   * Reads the file of users and the cached ones, and returns the open ports that forbid a start.
   *
   * @param warnings gets all ports that everyone can use
   */
  static List<String> ofUsers(
      Settings settings, Map<String, String> environment, Consumer<String> warnings) {
    UserFeed cached = new UserFeed();
    OpenPorts ports = OpenPorts.of(settings.node());
    // a cached catalog in a database can't be read yet: the node checks each port as it opens it
    boolean isInDatabase = settings.storesOnDisk() && !settings.node().storage().isEmbedded();
    List<String> all = new ArrayList<>(isInDatabase ? List.of() : ports.settings());
    OpenPorts ofNodes = OpenPorts.of("memdi.cluster.host", true, settings.cluster().host());
    if (!ofNodes.settings().isEmpty() && admitsAnyNode(settings, environment)) {
      all.addAll(ofNodes.settings());
    }
    cached.follow(UserEntries.all(CatalogFiles.peek(settings)));
    var cluster =
        new AccessControl.Cluster(
            cached, () -> StandardCommands.table().ruled(), Duration.ZERO, Optional::empty);
    try (AccessControl access =
        new AccessControl(
            settings.access(),
            settings.node().name(),
            new SystemClock(),
            new SimpleMeterRegistry(),
            cluster)) {
      List<String> refusals = NodeAccess.refusals(new OpenPorts(all), access, settings);
      if (refusals.isEmpty()) {
        ports.warnings(access).forEach(warnings);
      }
      return refusals;
    }
  }

  /** Whether a node can join without a proof, and so read all keys. */
  private static boolean admitsAnyNode(Settings settings, Map<String, String> environment) {
    return settings.tls().certFile().isEmpty()
        && new SecretChoice(settings, environment).apply(ConfigFactory.empty(), false).isEmpty();
  }

  private void checkData() {
    NodeSettings.Storage storage = settings.node().storage();
    if (settings.node().holdsData() && settings.usesDirectory()) {
      Path directory = Path.of(storage.data()).toAbsolutePath();
      String orInMemory =
          Files.exists(directory)
              ? ""
              : ". To keep the data only in memory, set memdi.cluster.durability = memory";
      dataProblem(directory)
          .ifPresent(why ->
              problems.add(
                  "memdi.node.data = %s: %s (--data)%s"
                      .formatted(storage.data(), why, orInMemory)));
    }
  }

  private static Optional<String> dataProblem(Path directory) {
    Path there = directory;
    while (!Files.exists(there) && there.getParent() != null) {
      there = there.getParent();
    }
    String user = String.valueOf(System.getProperty("user.name"));
    if (!Files.isDirectory(there)) {
      return Optional.of(there + " is a file, not a directory; choose another directory");
    }
    if (!Files.isWritable(there) || !Files.isExecutable(there)) {
      return Optional.of(
          "user %s cannot write to %s; make that user its owner, or choose another directory"
              .formatted(user, there));
    }
    return there.equals(directory) ? foreignFile(directory, user) : Optional.empty();
  }

  /**
   * Finds a file of memdi that this user cannot use, for example because the node once ran as root.
   * Ignores other files, such as the {@code lost+found} of a disk.
   */
  private static Optional<String> foreignFile(Path directory, String user) {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .filter(file -> OWN.matcher(file.getFileName().toString()).matches())
          .filter(file -> !Files.isReadable(file) || !Files.isWritable(file))
          .findFirst()
          .map(file ->
              "user %s cannot read and write %s; make that user the owner of all files"
                  .formatted(user, file));
    } catch (IOException e) {
      return Optional.of("cannot be read: " + e);
    }
  }
}
