package dev.memdi.testkit;

import static com.typesafe.config.ConfigValueFactory.fromAnyRef;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValue;
import dev.memdi.api.jdk.Directories;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The directories and client ports of one node, which replace those of the application. They stay
 * the same when the node restarts. All other settings of the application apply.
 */
final class Sandbox implements AutoCloseable {
  private static final String DEFAULTS = "testkit-sandbox.conf";
  private static final String DATA = "memdi.node.data";
  private static final String DURABILITY = "memdi.cluster.durability";
  private static final List<String> PLUGIN_DIRECTORIES =
      List.of("memdi-journal.directory", "memdi-snapshot-store.directory");
  private static final List<String> LISTENERS =
      List.of("resp", "resp-replica", "sentinel", "grpc", "http");

  // Below the ephemeral ports, so that no outgoing connection takes a port while it is closed.
  private static final int FIRST_PORT = 10_000;
  private static final int PORT_COUNT = 10_000;
  private static final AtomicInteger NEXT_PORT =
      new AtomicInteger(ThreadLocalRandom.current().nextInt(PORT_COUNT));

  private final Path directory;
  private final Map<String, Integer> ports = new HashMap<>();

  Sandbox() {
    try {
      directory = Files.createTempDirectory("memdi-test-");
    } catch (IOException e) {
      throw new UncheckedIOException("can't create a temporary directory for a node", e);
    }
  }

  /**
   * Returns the node's whole configuration, resolved.
   *
   * @param given takes precedence over the sandbox and the application
   * @param fullyEquipped whether the node has the Redis protocol, HTTP and a data directory even if
   *     no setting asks for them
   */
  Config configure(Config given, boolean fullyEquipped) {
    Config application = ConfigFactory.load();
    boolean hasData = fullyEquipped || namesStorage(application);
    Map<String, Object> defaults = new HashMap<>();
    defaults.put("memdi-testkit.directory", directory.toString());
    defaults.put(DATA, hasData ? directory.resolve("data").toString() : "");
    if (fullyEquipped) {
      defaults.put(key("resp", "enabled"), true);
    }
    defaults.put(key("http", "enabled"), fullyEquipped);
    Config config =
        given
            .withFallback(ConfigFactory.parseMap(defaults, DEFAULTS))
            .withFallback(ConfigFactory.parseResources(Sandbox.class, DEFAULTS))
            .withFallback(application)
            .resolve();
    if (!isExplicit(config, key("http", "enabled"))) {
      boolean enabled = fullyEquipped || isExplicit(config, key("http", "port"));
      config = config.withValue(key("http", "enabled"), fromAnyRef(enabled));
    }
    // A test's data is temporary on purpose, and the sandbox's own directory asks for no fsyncs.
    boolean isNamed = namesStorage(isDefault(config, DATA) ? application : config);
    if (!isNamed && config.getString(DURABILITY).equals("auto")) {
      config = config.withValue(DURABILITY, fromAnyRef("memory", DEFAULTS));
    }
    return withPorts(withPluginsInData(config));
  }

  private static boolean namesStorage(Config config) {
    return !config.getString(DATA).isBlank()
        || !config.getString("memdi.node.journal").equals("memdi-journal");
  }

  private static Config withPluginsInData(Config config) {
    for (String key : PLUGIN_DIRECTORIES) {
      if (isDefault(config, key) && !config.getString(DATA).isBlank()) {
        config = config.withValue(key, fromAnyRef(config.getString(DATA)));
      }
    }
    return config;
  }

  /** Ports are chosen before the start, because a node publishes them when it joins. */
  private Config withPorts(Config config) {
    for (String listener : LISTENERS) {
      String key = key(listener, "port");
      if (isDefault(config, key) && config.getBoolean(key(listener, "enabled"))) {
        ports.computeIfAbsent(listener, _ -> freePort());
      }
      if (ports.containsKey(listener) && config.getInt(key) == 0) {
        config = config.withValue(key, fromAnyRef(ports.get(listener), DEFAULTS));
      }
    }
    return config;
  }

  /** Replaces port 0 of a listener from the next start on. */
  void keepPort(String listener, int port) {
    ports.put(listener, port);
  }

  /** The key of a listener's setting, such as {@code memdi.node.resp.port}. */
  static String key(String listener, String setting) {
    return "memdi.node." + listener + "." + setting;
  }

  /** Whether the test has set the value itself, and not merely passed on the application's. */
  static boolean isExplicit(Config config, String key) {
    return !isDefault(config, key) && !isInherited(key, config.getValue(key));
  }

  /** Removes what {@code ConfigFactory.load} adds: the application's settings and all defaults. */
  static Config withoutInherited(Config config) {
    Config own = config;
    Config resolved = config.resolveWith(config.withFallback(ConfigFactory.load()));
    for (Map.Entry<String, ConfigValue> entry : resolved.entrySet()) {
      if (isInherited(entry.getKey(), entry.getValue())) {
        own = own.withoutPath(entry.getKey());
      }
    }
    return own;
  }

  private static boolean isInherited(String key, ConfigValue value) {
    Config application = ConfigFactory.load();
    return "reference.conf".equals(value.origin().resource())
        || (application.hasPath(key) && application.getValue(key).origin().equals(value.origin()));
  }

  private static boolean isDefault(Config config, String key) {
    return config.getValue(key).origin().description().contains(DEFAULTS);
  }

  private static int freePort() {
    for (int attempt = 0; attempt < PORT_COUNT; attempt++) {
      int port = FIRST_PORT + NEXT_PORT.getAndIncrement() % PORT_COUNT;
      try (ServerSocket _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
        return port;
      } catch (IOException e) {
        // in use: try the next port
      }
    }
    throw new IllegalStateException(
        "no loopback port from %d to %d is free"
            .formatted(FIRST_PORT, FIRST_PORT + PORT_COUNT - 1));
  }

  /** Deletes the temporary directory. A directory that the test has given stays. */
  @Override
  public void close() {
    Directories.deleteTemporary(directory);
  }
}
