package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.Ports;
import dev.memdi.testing.Await;
import java.io.IOException;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes that know nothing of each other but a registry. */
@Tag("long")
class DiscoveryIT {
  private static final Path LOGS = Path.of("target", "multi-jvm", "DiscoveryIT");

  private final int registryPort = Ports.free();
  private final List<Process> registries = new ArrayList<>();
  private final List<Node> nodes = new ArrayList<>();

  @BeforeEach
  void createFolder() throws IOException {
    Files.createDirectories(LOGS);
  }

  @AfterEach
  void stop() {
    Node.killAtOnce(nodes);
    registries.forEach(Process::destroyForcibly);
  }

  @Test
  void nodesThatKnowOneRegistryFormOneClusterThatOutlivesIt() throws Exception {
    Process registry = startRegistry();
    List<Node> first = Stream.of("a", "b", "c").map(this::node).toList();
    Node.startAtOnce(first);
    awaitCluster(first);
    put(first.get(0), "1");

    registry.destroyForcibly().waitFor();
    put(first.get(1), "2");
    assertThat(first.get(2).send("GET", "/kv/key").body()).isEqualTo("2");

    Node fourth = node("d");
    fourth.start();
    startRegistry();
    awaitCluster(nodes);
    assertThat(fourth.send("GET", "/kv/key").body()).isEqualTo("2");
  }

  @Test
  void nodesWithACommonDnsNameFormOneCluster() throws Exception {
    int port = Ports.free();
    Path hosts = LOGS.resolve("hosts").toAbsolutePath();
    Files.writeString(
        hosts, "127.0.0.1 localhost\n127.0.0.2 all.test\n127.0.0.3 all.test\n127.0.0.4 all.test\n");
    for (int i = 2; i <= 4; i++) {
      Node node =
          node(
              "dns-" + i,
              "127.0.0.%d:%d".formatted(i, port),
              Map.of("memdi.cluster.dns", "\"all.test:" + port + "\""),
              List.of("-Djdk.net.hosts.file=" + hosts));
      node.start();
    }

    awaitCluster(nodes);
    put(nodes.getFirst(), "1");
  }

  private Process startRegistry() throws IOException {
    Process registry =
        MemdiProcess.of(
                List.of(),
                List.of("registry", "--stop-with-parent", "--http", "127.0.0.1:" + registryPort))
            .redirectOutput(LOGS.resolve("registry-%d.log".formatted(registries.size())).toFile())
            .start();
    registries.add(registry);
    return registry;
  }

  private Node node(String name) {
    Map<String, String> settings =
        Map.of("memdi.cluster.registries", "[\"127.0.0.1:" + registryPort + "\"]");
    return node(name, "127.0.0.1:" + Ports.free(), settings, List.of());
  }

  private Node node(
      String name, String address, Map<String, String> settings, List<String> jvmOptions) {
    Node node = new Node(name, address, List.of(), settings, "dev.memdi.Main", jvmOptions, LOGS);
    nodes.add(node);
    return node;
  }

  private static void put(Node node, String value) throws Exception {
    assertThat(node.send("PUT", "/kv/key", BodyPublishers.ofString(value)).statusCode())
        .isBetween(200, 299);
  }

  /** Waits until these nodes are ready, and each sees exactly these nodes. */
  private static void awaitCluster(List<Node> members) {
    List<String> names = members.stream().map(Node::name).toList();
    Await.until(
        "one cluster of " + names,
        () -> {
          for (Node node : members) {
            List<String> seen =
                node.cluster()
                    .path("nodes")
                    .valueStream()
                    .map(n -> n.path("node").asText())
                    .toList();
            if (!node.isReady() || !seen.equals(names)) {
              return Await.unless(false, node + " sees " + seen);
            }
          }
          return Await.unless(true, "");
        });
  }
}
