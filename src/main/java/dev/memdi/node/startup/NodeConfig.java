package dev.memdi.node.startup;

import static com.typesafe.config.ConfigValueFactory.fromAnyRef;
import static dev.memdi.config.NodeSettings.Storage.EMBEDDED_JOURNAL;
import static dev.memdi.config.NodeSettings.Storage.EMBEDDED_SNAPSHOT_STORE;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import dev.memdi.api.ClientSession;
import dev.memdi.api.KeyspaceLayout;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.api.NodeId;
import dev.memdi.cluster.ClusterNameCheck;
import dev.memdi.cluster.CopiesCheck;
import dev.memdi.cluster.KeyspacesCheck;
import dev.memdi.cluster.KeyspacesRole;
import dev.memdi.cluster.NodeRole;
import dev.memdi.cluster.PortRole;
import dev.memdi.cluster.SharedSettingsRole;
import dev.memdi.cluster.discovery.SeedHostMatcher;
import dev.memdi.config.Address;
import dev.memdi.config.ClusterSettings;
import dev.memdi.config.NodeSettings;
import dev.memdi.config.RaftSettings;
import dev.memdi.config.Settings;
import dev.memdi.node.storage.UnusedInitialShards;
import dev.memdi.tls.RemotingTls;
import dev.memdi.tls.Tls;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Builds the configuration of an actor system for memdi. */
public final class NodeConfig {
  private static final String SERVER = "memdi-server.conf";
  private static final String TRANSPORT = "pekko.remote.artery.transport";
  private static final String TLS = "tls-tcp";

  /** Settings for a process that runs nothing but memdi, not for an application that embeds it. */
  private static final List<String> OF_A_PROCESS =
      List.of(
          "pekko.coordinated-shutdown.exit-jvm",
          "pekko.java-flight-recorder",
          "pekko.actor.default-dispatcher",
          "pekko.actor.internal-dispatcher",
          "pekko.io.tcp.worker-dispatcher");

  private NodeConfig() {}

  /** Implements {@code Memdi.configure}. */
  public static Config of(Config config) {
    return of(config, System.getenv(), true);
  }

  /** Like {@link #of}, but creates no file. */
  static Config preview(Config config, Map<String, String> environment) {
    return of(config, environment, false);
  }

  private static Config of(Config config, Map<String, String> environment, boolean creates) {
    PekkoVersion.require();
    Config given =
        UnusedInitialShards.keep(
            withNeedsOfPekko(config.withFallback(ConfigFactory.load()).resolve()));
    Settings settings = Settings.from(given);
    Config whole = withData(given, settings.node().storage());
    whole = withFlush(whole, settings.raft().flush());
    whole = withNameOfTheSeeds(whole, settings.cluster());
    if (settings.tls().isOn()) {
      Tls.check(settings);
      whole = withTls(whole);
    } else if (!hasTls(whole)) { // else the application has its own keys
      whole =
          new SecretChoice(settings, environment)
              .apply(whole, creates)
              .map(NodeConfig::withTls)
              .orElse(whole);
    }
    NodeId id = new NodeId(settings.node().name(), ClientSession.other(new SecureRandom()));
    List<String> roles = new ArrayList<>(whole.getStringList("pekko.cluster.roles"));
    roles.add(NodeRole.of(id, settings).encode());
    KeyspaceLayout keyspaces = settings.cluster().keyspaces().layout();
    roles.add(KeyspacesRole.encode(keyspaces));
    for (PortRole port : PortRole.values()) {
      port.encode(settings).ifPresent(roles::add);
    }
    roles.add(SharedSettingsRole.encode(settings.cluster()));
    List<String> copies =
        settings.cluster().leaderless().stream()
            .map(it -> (it.copies() == LeaderlessKeyspace.EVERYWHERE ? "-" : "+") + it.name())
            .toList();
    return whole
        .withValue(CopiesCheck.KEY, fromAnyRef(String.join(",", copies)))
        .withValue("pekko.cluster.roles", ConfigValueFactory.fromIterable(roles))
        .withValue(ClusterNameCheck.KEY, fromAnyRef(settings.cluster().discovery().clusterName()))
        .withValue(KeyspacesCheck.KEY, fromAnyRef(keyspaces.toString()));
  }

  /** Whether that is a result of {@link #of}. */
  public static boolean isApplied(Config config) {
    return config.getStringList("pekko.cluster.roles").stream()
        .anyMatch(role -> NodeRole.decode(role).isPresent());
  }

  /** Puts the files of the embedded journal and snapshot store into the node's data directory. */
  public static Config withData(Config given, NodeSettings.Storage storage) {
    if (storage.data().isBlank()) {
      return given;
    }
    Config whole = withDefault(given, EMBEDDED_JOURNAL + ".directory", storage.data());
    return withDefault(whole, EMBEDDED_SNAPSHOT_STORE + ".directory", storage.data());
  }

  /** Applies {@code memdi.raft.flush} to the background fsyncs of the embedded journal. */
  private static Config withFlush(Config given, RaftSettings.Flush flush) {
    String prefix = EMBEDDED_JOURNAL + ".unforced-flush-";
    Config whole = withDefault(given, prefix + "interval", flush.after());
    return withDefault(whole, prefix + "bytes", flush.bytes());
  }

  /** Whether remoting uses TLS: with certificates, the secret, or the application's own keys. */
  static boolean hasTls(Config config) {
    return config.getString(TRANSPORT).equals(TLS);
  }

  /** Other nodes are reached by TLS only, whatever the application has chosen for remoting. */
  private static Config withTls(Config given) {
    return given
        .withValue(TRANSPORT, fromAnyRef(TLS))
        .withValue(
            "pekko.remote.artery.ssl.ssl-engine-provider", fromAnyRef(RemotingTls.class.getName()));
  }

  /** Uses this node's host name in the seeds if it differs from {@code memdi.cluster.host}. */
  private static Config withNameOfTheSeeds(Config given, ClusterSettings cluster) {
    String name = "pekko.remote.artery.canonical.hostname";
    String listensAt = "pekko.remote.artery.bind.hostname";
    Optional<Address> own = Address.parse(cluster.host() + ":" + cluster.port());
    if (own.isEmpty() || !given.getString(name).equals(cluster.host())) {
      return given;
    }
    String host = new SeedHostMatcher(Address::resolve).of(own.get(), cluster.seeds());
    if (host.equals(own.get().host())) {
      return given;
    }
    String written = host.indexOf(':') >= 0 ? "[" + host + "]" : host;
    Config whole = given.withValue(name, fromAnyRef(written));
    return given.getString(listensAt).isEmpty()
        ? whole.withValue(listensAt, fromAnyRef(cluster.host()))
        : whole;
  }

  private static Config withNeedsOfPekko(Config given) {
    Config whole = given;
    Config needs = ConfigFactory.parseResources(SERVER);
    for (String path : OF_A_PROCESS) {
      needs = needs.withoutPath(path);
    }
    needs = needs.resolveWith(given);
    for (Map.Entry<String, ConfigValue> need : needs.entrySet()) {
      if (!isChosen(given, need.getKey())) {
        whole = whole.withValue(need.getKey(), need.getValue());
      }
    }
    return whole;
  }

  private static Config withDefault(Config config, String path, Object value) {
    return isChosen(config, path) ? config : config.withValue(path, fromAnyRef(value));
  }

  /** Whether the value was set on purpose, and is not the default of a library. */
  private static boolean isChosen(Config config, String path) {
    return config.hasPath(path)
        && !"reference.conf".equals(config.getValue(path).origin().resource());
  }
}
