package dev.memdi.node.readiness;

import dev.memdi.config.Address;
import dev.memdi.config.NodeSettings;
import dev.memdi.config.Settings;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Logs one line when a node starts and one when it is first ready, each with the version, the ports
 * and the data directory. Thread-safe.
 */
public final class StartupLog {
  /** A port for clients. */
  public enum Port {
    REDIS("Redis"),
    REPLICA("Redis replica"),
    SENTINEL("Sentinel"),
    HTTP("HTTP"),
    GRPC("gRPC");

    private final String label;

    Port(String label) {
      this.label = label;
    }
  }

  private final Consumer<String> log;
  private final String node;
  private final String clusterAndData;
  private final Map<Port, Address> enabled = new EnumMap<>(Port.class);
  private final Map<Port, Address> open = new EnumMap<>(Port.class);
  private boolean awaitsPorts;
  private boolean hasLoggedReady;

  /**
   * Logs the first line, with the ports that the settings enable.
   *
   * @param address at which other nodes reach this one
   */
  public StartupLog(
      Consumer<String> log, String version, String name, String address, Settings settings) {
    NodeSettings own = settings.node();
    this.log = log;
    this.node = "memdi %s, node %s,".formatted(version, name);
    String data = settings.storesOnDisk() ? own.storage().data() : "";
    this.clusterAndData =
        "cluster %s; %s"
            .formatted(
                address,
                data.isEmpty() ? "no data directory" : "data in " + Path.of(data).toAbsolutePath());
    enable(Port.REDIS, own.resp().enabled(), own.resp().host(), own.resp().port());
    enableBesideRedis(Port.REPLICA, own.respReplica());
    enableBesideRedis(Port.SENTINEL, own.sentinel());
    enable(Port.HTTP, own.http().enabled(), own.http().host(), own.http().port());
    enable(Port.GRPC, own.grpc().enabled(), own.grpc().host(), own.grpc().port());
    log.accept("%s is starting: %s".formatted(node, details(enabled)));
  }

  private void enableBesideRedis(Port port, NodeSettings.OptionalPort its) {
    enable(port, its.enabled() && enabled.containsKey(Port.REDIS), its.host(), its.port());
  }

  private void enable(Port port, boolean isEnabled, String host, int number) {
    if (isEnabled) {
      enabled.put(port, new Address(host, number));
    }
  }

  /** Delays the second line until all enabled ports are open. An embedded node may open none. */
  public synchronized void awaitPorts() {
    awaitsPorts = true;
  }

  /** Records a port that the node has opened, and returns its address. */
  public synchronized InetSocketAddress opened(Port port, InetSocketAddress address) {
    Address bound = new Address(address.getHostString(), address.getPort());
    if (open.put(port, bound) == null && hasLoggedReady) {
      log.accept("%s listens at a further port: %s %s".formatted(node, port.label, bound));
    }
    if (port == Port.REDIS) { // its server also opens these two
      open.compute(Port.REPLICA, (replica, _) -> enabled.get(replica));
      open.compute(Port.SENTINEL, (sentinel, _) -> enabled.get(sentinel));
    }
    return address;
  }

  /** The node is ready. Returns whether the log has the second line now. */
  synchronized boolean ready(Duration uptime) {
    if (!hasLoggedReady && (!awaitsPorts || open.keySet().containsAll(enabled.keySet()))) {
      hasLoggedReady = true;
      double seconds = uptime.toMillis() / 1000.0;
      log.accept(
          String.format(Locale.ROOT, "%s is ready after %.1f s: %s", node, seconds, details(open)));
    }
    return hasLoggedReady;
  }

  private String details(Map<Port, Address> ports) {
    return ports.entrySet().stream()
            .map(port -> port.getKey().label + " " + port.getValue() + ", ")
            .collect(Collectors.joining())
        + clusterAndData;
  }
}
