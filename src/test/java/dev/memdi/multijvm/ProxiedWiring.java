package dev.memdi.multijvm;

import dev.memdi.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Puts proxies before each node, so that traffic between nodes takes longer than that of clients.
 * Unlike {@link CuttableWiring}, it needs no JVM for each node. Each node must be {@linkplain
 * #prepare prepared}.
 */
final class ProxiedWiring implements Wiring {
  private static final String NODES = "127.0.0.1";
  private static final String PROXIES = "127.0.0.2";

  /** The port of remoting. That of links follows it. */
  private final Map<String, Integer> ports = new TreeMap<>();

  private final List<CuttableProxy> proxies = new ArrayList<>();

  @Override
  public void open(List<String> nodes, Path folder) throws IOException {
    for (String node : nodes) {
      int port = Ports.free(2);
      ports.put(node, port);
      proxies.add(CuttableProxy.open("any", node, PROXIES, NODES, port));
      proxies.add(CuttableProxy.open("any", node, PROXIES, NODES, port + 1));
    }
  }

  void prepare(Node node) {
    node.set("memdi.cluster.link.port", ports.get(node.name()) + 1);
  }

  @Override
  public String address(String node) {
    return PROXIES + ":" + ports.get(node);
  }

  @Override
  public Map<String, String> settings() {
    return Map.of("pekko.remote.artery.bind.hostname", NODES);
  }

  @Override
  public List<String> jvmOptions(String node) {
    return List.of();
  }

  @Override
  public void close() {
    proxies.forEach(CuttableProxy::close);
    proxies.clear();
    ports.clear();
  }
}
