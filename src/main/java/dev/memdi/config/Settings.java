package dev.memdi.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValue;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * All settings of memdi. {@link #from} reads and checks them, and throws an {@link
 * InvalidConfigException} that lists all problems.
 */
public record Settings(
    NodeSettings node,
    ClusterSettings cluster,
    RaftSettings raft,
    StoreSettings store,
    EngineSettings engines,
    Limits limits,
    ScriptSettings scripts,
    RequestDefaults requests,
    AccessSettings access,
    TlsSettings tls,
    SecretSettings secret,
    PlacementConfig placement) {

  /** The dispatcher that runs the actors of the data path. */
  public static final String DATA_PATH = "memdi-dispatcher";

  /** The dispatcher of the actors that run scripts, and transactions over several shards. */
  public static final String COORDINATORS = "memdi-coordinator-dispatcher";

  /** The dispatcher of the actors that run a shard's long commands, and replay its log. */
  public static final String LONG_RUNS = "memdi-long-run-dispatcher";

  /** The dispatcher that updates and searches indexes. */
  public static final String INDEXERS = "memdi-search-dispatcher";

  /** The dispatcher of actors that read a table in a storage engine. They never write to it. */
  public static final String ENGINE_READS = "memdi-engine-dispatchers.reads";

  /** The dispatcher of actors that flush to a storage engine, which may stall them. */
  public static final String ENGINE_FLUSHES = "memdi-engine-dispatchers.flushes";

  /** The dispatcher of actors that copy a whole table, in the heap or in a storage engine. */
  public static final String ENGINE_TRANSFERS = "memdi-engine-dispatchers.transfers";

  private static final Pattern NUMBER_BUT_ZERO = Pattern.compile("[0.]*[1-9][0-9.]*");

  /** Reads {@code config}, with defaults from {@code reference.conf}. */
  public static Settings from(Config config) {
    Config whole = whole(config);
    Problems problems = new Problems(whole);
    return read(whole, new ConfigReader(whole, problems), problems);
  }

  /**
   * Returns a warning for each duration without a unit, which HOCON reads as milliseconds. {@code
   * config} must be valid.
   */
  public static List<String> warnings(Config config) {
    Config whole = whole(config);
    Problems problems = new Problems(whole);
    ConfigReader reader = new ConfigReader(whole, problems);
    read(whole, reader, problems);
    List<String> warnings = new ArrayList<>();
    for (String key : reader.durations()) {
      ConfigValue value = whole.getValue(key);
      String given = String.valueOf(value.unwrapped()).strip();
      if (NUMBER_BUT_ZERO.matcher(given).matches()) {
        warnings.add(
            "%s = %s: has no unit and means milliseconds; write %sms, or %ss%s"
                .formatted(key, given, given, given, Problems.place(value.origin())));
      }
    }
    return warnings;
  }

  /** Whether leaders should gather at the primary, if that many nodes share the replicas. */
  public boolean gathersLeaders(long nodes) {
    return switch (cluster.leaders()) {
      case AUTO -> nodes <= cluster.replicas() + 1 && !node.resp().redirect();
      case PRIMARY -> true;
      case SPREAD -> false;
    };
  }

  /** Whether this node stores anything on disk. */
  public boolean storesOnDisk() {
    return node.holdsData() && cluster.areOnDisk();
  }

  /** Whether the nodes with data keep some of it in {@code memdi.node.data}. */
  public boolean usesDirectory() {
    return cluster.areOnDisk() && (node.storage().isEmbedded() || !engines.ofKeyspaces().isEmpty());
  }

  /** Adds the defaults. The keyspaces are numbered sections then. */
  static Config whole(Config config) {
    try {
      return KeyspaceEntries.numbered(
          config.withFallback(ConfigFactory.defaultReference()).resolve());
    } catch (ConfigException e) {
      throw new InvalidConfigException(List.of(String.valueOf(e.getMessage())));
    }
  }

  private static Settings read(Config whole, ConfigReader reader, Problems problems) {
    RequestDefaults requests = RequestDefaults.read(reader);
    KeyspaceEntries.All keyspaces = KeyspaceEntries.read(reader, problems, requests);
    ClusterSettings cluster = ClusterSettings.read(reader, keyspaces);
    NodeSettings node = NodeSettings.read(reader, cluster);
    RaftSettings raft = RaftSettings.read(reader);
    StoreSettings store = StoreSettings.read(reader, keyspaces);
    EngineSettings engines = EngineSettings.read(reader, keyspaces);
    Limits limits = Limits.read(reader, Runtime.getRuntime().maxMemory());
    ScriptSettings scripts = ScriptSettings.read(reader);
    AccessSettings access = AccessSettings.read(reader);
    TlsSettings tls = TlsSettings.read(reader);
    SecretSettings secret = SecretSettings.read(reader);
    PlacementConfig placement = PlacementConfig.read(reader);

    node.check(problems, cluster, limits);
    cluster.check(problems);
    raft.check(problems, limits);
    engines.check(problems, node);
    limits.check(problems);
    requests.check(problems);
    access.check(problems);
    tls.check(problems);
    placement.check(problems);
    raft.checkFrames(problems, whole);
    limits.checkFrames(problems, whole);
    new UnknownKeys(reader.known(), problems).report(whole);
    problems.throwIfAny();
    return new Settings(
        node, cluster, raft, store, engines, limits, scripts, requests, access, tls, secret,
        placement);
  }
}
