package dev.memdi.clients;

import static java.util.stream.Collectors.joining;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.Memdi;
import dev.memdi.Ports;
import dev.memdi.testkit.MemdiTestKit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;

/** Three nodes with HTTP, for a browser. */
final class ConsoleCluster implements AutoCloseable {
  private static final int NODES = 3;

  private final List<Memdi> nodes = new ArrayList<>();
  private final List<Integer> ports = new ArrayList<>();

  /** {@code settings} are further ones of all nodes. */
  ConsoleCluster(String settings) throws Exception {
    this(settings, _ -> "");
  }

  ConsoleCluster(String settings, IntFunction<String> ofNode) throws Exception {
    try {
      for (int i = 0; i < NODES; i++) {
        ports.add(Ports.free());
        nodes.add(Memdi.start(config(i, settings + "\n" + ofNode.apply(i))));
      }
      for (Memdi node : nodes) {
        node.whenReady().toCompletableFuture().get(60, TimeUnit.SECONDS);
      }
    } catch (Exception e) {
      close();
      throw e;
    }
  }

  private Config config(int node, String settings) {
    String seeds =
        nodes.stream().map(other -> "\"%s\"".formatted(other.address())).collect(joining(","));
    return ConfigFactory.parseString(settings)
        .withFallback(
            ConfigFactory.parseString(
                """
                memdi {
                  node { name = node-%d, http.port = %d, resp { enabled = on, port = 0 } }
                  cluster { host = "127.0.0.1", port = 0, seeds = [ %s ], expect = 3, shards = 4 }
                }
                """
                    .formatted(node, ports.get(node), seeds)))
        .withFallback(ConfigFactory.parseResources(MemdiTestKit.class, "testkit.conf"));
  }

  /** Where a node serves the console, and {@code place} in it. */
  String console(int node, String place) {
    return "http://127.0.0.1:%d/console%s".formatted(ports.get(node), place);
  }

  Memdi node(int index) {
    return nodes.get(index);
  }

  /** Ends a node without notice to the others. */
  void kill(int node) {
    nodes.get(node).system().terminate();
    nodes.get(node).whenTerminated().toCompletableFuture().join();
  }

  @Override
  public void close() {
    nodes.forEach(node -> node.system().terminate());
    nodes.forEach(node -> node.whenTerminated().toCompletableFuture().join());
  }
}
