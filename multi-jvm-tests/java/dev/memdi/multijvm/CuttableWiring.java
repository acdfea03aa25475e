package dev.memdi.multijvm;

import dev.memdi.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Connects each pair of nodes through two proxies that can be cut, one for each direction.
 *
 * <p>Each node has its own host name, and each JVM resolves these names with its own hosts file
 * ({@code jdk.net.hosts.file}). So <em>b</em> resolves to one proxy on node a and to another on
 * node c, and each proxy knows its sender. A node listens on 127.0.0.1. The proxies to it listen on
 * other loopback addresses, on the node's ports for remoting and links.
 */
final class CuttableWiring implements Wiring {
  private static final String SELF = "127.0.0.1";

  private final List<String> nodes = new ArrayList<>();
  private final Map<String, Integer> ports = new TreeMap<>();
  private final Map<String, Integer> linkPorts = new TreeMap<>();
  private final List<CuttableProxy> wires = new ArrayList<>();
  private Path folder = Path.of("");

  @Override
  public void open(List<String> names, Path where) throws IOException {
    nodes.addAll(names);
    folder = where;
    for (String from : nodes) {
      ports.put(from, Ports.free());
      linkPorts.put(from, Ports.free());
    }
    for (String from : nodes) {
      StringBuilder hosts = new StringBuilder(SELF + " localhost\n");
      for (String to : nodes) {
        hosts.append(from.equals(to) ? SELF : between(from, to)).append(' ').append(to);
        hosts.append('\n');
        if (!from.equals(to)) {
          wires.add(CuttableProxy.open(from, to, between(from, to), SELF, ports.get(to)));
          wires.add(CuttableProxy.open(from, to, between(from, to), SELF, linkPorts.get(to)));
        }
      }
      Files.writeString(hosts(from), hosts);
    }
  }

  private String between(String from, String to) {
    return "127.0.%d.%d".formatted(nodes.indexOf(from) + 1, nodes.indexOf(to) + 2);
  }

  private Path hosts(String node) {
    return folder.resolve(node + ".hosts").toAbsolutePath();
  }

  @Override
  public String address(String node) {
    return node + ":" + ports.get(node);
  }

  @Override
  public Map<String, String> settings() {
    return Map.of("pekko.remote.artery.bind.hostname", SELF);
  }

  @Override
  public List<String> jvmOptions(String node) {
    return List.of(
        "-Djdk.net.hosts.file=" + hosts(node), "-Dmemdi.cluster.link.port=" + linkPorts.get(node));
  }

  /** No byte gets from this node to the others, or from the others to it. */
  void isolate(Node node) {
    wires.stream().filter(wire -> wire.isOf(node.name())).forEach(CuttableProxy::cut);
  }

  /** No byte gets from one of the two nodes to the other. */
  void cut(Node one, Node other) {
    wires.stream()
        .filter(wire -> wire.isOf(one.name()) && wire.isOf(other.name()))
        .forEach(CuttableProxy::cut);
  }

  /** Heals all proxies. Data that was sent meanwhile arrives, as with TCP. */
  void heal() {
    wires.forEach(CuttableProxy::heal);
  }

  /**
   * Heals all proxies, but not the connections from before the cut. TCP retransmits ever more
   * seldom, so these stay silent for up to two minutes.
   */
  void healForNewConnections() {
    wires.forEach(CuttableProxy::healForNewConnections);
  }

  /**
   * Kills a node, and refuses connections to it as its machine would. Behind proxies that still
   * accept them, it would only look silent. Start it with {@link #start}.
   */
  void kill(Node node) {
    wires.stream().filter(wire -> wire.isTo(node.name())).forEach(CuttableProxy::refuse);
    node.kill();
  }

  void start(Node node) throws IOException {
    for (CuttableProxy wire : wires) {
      wire.listen();
    }
    node.start();
  }

  /** How many bytes the others have sent to a node so far. */
  long sentTo(Node node) {
    return wires.stream()
        .filter(wire -> wire.isTo(node.name()))
        .mapToLong(CuttableProxy::carried)
        .sum();
  }

  @Override
  public void close() {
    wires.forEach(CuttableProxy::close);
    wires.clear();
    nodes.clear();
    ports.clear();
    linkPorts.clear();
  }
}
