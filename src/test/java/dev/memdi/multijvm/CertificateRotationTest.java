package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.Ports;
import dev.memdi.config.Address;
import dev.memdi.testing.Await;
import dev.memdi.tls.TestCertificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Nodes and clients use TLS while all certificates are replaced, and then their CA. */
@Tag("cluster")
@Tag("long")
class CertificateRotationTest {
  private static final TestCertificates USED = TestCertificates.create();
  private static final TestCertificates NEXT = TestCertificates.create();
  private static final int REDIS_PORT = Ports.free();
  private static final Set<Integer> LINK_PORTS = new TreeSet<>();
  private static final String TAKEN = "new connections use the changed certificates";

  @RegisterExtension
  static final RealCluster CLUSTER =
      RealCluster.direct(3)
          .outwaitingStalls()
          .with("memdi.tls.cert-file", USED.file("node.crt"))
          .with("memdi.tls.key-file", USED.file("node.key"))
          .with("memdi.tls.ca-file", USED.file("ca.crt"))
          .with("memdi.tls.reload-every", "200ms")
          .withTls(USED.clientOfBoth(NEXT))
          .preparing(CertificateRotationTest::prepare);

  private static void prepare(Node node) {
    EmbeddedNode.embed(node);
    int link = Ports.free();
    LINK_PORTS.add(link);
    node.set("memdi.cluster.link.port", link);
    if (node.name().equals("c")) {
      node.set("memdi.node.resp.enabled", "on");
      node.set("memdi.node.resp.port", REDIS_PORT);
    }
  }

  private int changes;

  /** Replaces the files as {@code mv} does, and returns when all nodes use them. */
  private void replace(Path... from) throws Exception {
    for (Path file : from) {
      Path copy = Files.copy(file, USED.file("copy"), StandardCopyOption.REPLACE_EXISTING);
      Files.move(copy, USED.file(file.getFileName().toString()), StandardCopyOption.ATOMIC_MOVE);
    }
    awaitChange();
  }

  private void awaitChange() {
    changes++;
    Await.until(
        "change " + changes + " of the certificates",
        () -> {
          for (Node node : CLUSTER.nodes()) {
            long taken = node.said().lines().filter(line -> line.contains(TAKEN)).count();
            if (taken < changes) {
              return Optional.of(node + " has taken " + taken);
            }
          }
          return Optional.empty();
        });
  }

  /** On connections that are opened now, and on those that are open. */
  private static void serves(HttpClients clients) throws Exception {
    clients.awaitProgress();
    try (HttpClients others = HttpClients.start(CLUSTER)) {
      others.judge();
      assertThat(others.troubles()).isEmpty();
    }
  }

  private static Set<String> connectionsBetweenNodes() throws IOException {
    Set<Integer> ports = new TreeSet<>(LINK_PORTS);
    for (Node node : CLUSTER.nodes()) {
      ports.add(Address.parse(EmbeddedNode.address(node)).orElseThrow().port());
    }
    return NodeConnections.at(ports);
  }

  private static Path joined(Path one, Path other) throws IOException {
    Path both = Files.createTempDirectory("memdi-both").resolve("ca.crt");
    return Files.writeString(both, Files.readString(one) + Files.readString(other));
  }

  @Test
  void noRequestFailsAndNoConnectionBetweenNodesIsLost() throws Exception {
    RedisWriter writer = RedisWriter.start(USED.clientOfBoth(NEXT), REDIS_PORT);
    try (HttpClients clients = HttpClients.start(CLUSTER)) {
      Set<String> before = connectionsBetweenNodes();
      assertThat(before).hasSizeGreaterThan(10);

      USED.authority()
          .issueNode("node", List.of("127.0.0.1", "localhost"), "memdi-node", Duration.ofDays(2));
      awaitChange();
      serves(clients);

      Path both = joined(USED.file("ca.crt"), NEXT.file("ca.crt"));
      replace(both);
      serves(clients);
      replace(NEXT.file("node.key"), NEXT.file("node.crt"));
      serves(clients);
      replace(NEXT.file("ca.crt"));
      serves(clients);

      assertThat(connectionsBetweenNodes()).containsAll(before);
      clients.judge();
      assertThat(clients.troubles()).isEmpty();
      writer.stop();
      assertThat(writer.trouble()).isEmpty();
      assertThat(writer.written()).isPositive();
    }
    Node restarted = CLUSTER.nodes().getFirst();
    restarted.terminate();
    restarted.start();
    CLUSTER.awaitWhole();
  }
}
