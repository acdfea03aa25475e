package dev.memdi.multijvm;

import dev.memdi.Ports;
import dev.memdi.testing.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three nodes with disks are stopped one after the other. They return apart, or without their data.
 */
@Tag("cluster")
@Tag("long")
class SplitOutageTest {
  private static final Path LOGS = Path.of("target", "multi-jvm", "SplitOutageTest");

  private final List<Node> nodes = new ArrayList<>();

  @TempDir Path data;

  @AfterEach
  void stop() {
    Node.killAtOnce(nodes);
  }

  @Test
  void nodeWithoutMostVotersStartsNoClusterUntilAnOperatorGivesThemUp() throws Exception {
    Files.createDirectories(LOGS);
    List.of("a", "b", "c").forEach(this::add);
    start(nodes);
    awaitMembers(nodes);
    nodes.forEach(SplitOutageTest::awaitCopy);
    nodes.forEach(Node::terminate);

    List<Node> max = nodes.subList(0, 2);
    Node alone = nodes.getLast();
    nodes.forEach(node -> node.set("memdi.cluster.expect", 1));
    start(List.of(alone));
    Await.until(
        "the reason why " + alone + " waits",
        () ->
            Await.unless(
                alone.said().contains("vote in the catalog are needed, a, b, c; not found: a, b"),
                alone.said()));

    Node.killAtOnce(List.of(alone));
    start(max);
    awaitMembers(max);
    start(List.of(alone)); // its registry lacks the others, but its directory has their addresses
    awaitMembers(nodes);

    Node.killAtOnce(nodes);
    alone.set("memdi.cluster.others-lost", "on");
    start(List.of(alone));
    awaitMembers(List.of(alone));
    Await.until(
        "a rebuilt catalog",
        () -> {
          String said = Commands.rebuildCatalog(alone);
          return Await.unless(said.contains("was rebuilt from the cached catalog of"), said);
        });
  }

  /** The others are enough to serve, but not to lead the catalog. */
  @Test
  void operatorStartsTheClusterWithoutTheDisksThatMostVotersLost() throws Exception {
    Files.createDirectories(LOGS);
    List.of("a", "b", "c").forEach(this::add);
    start(nodes);
    awaitMembers(nodes);
    nodes.forEach(SplitOutageTest::awaitCopy);
    Node.killAtOnce(nodes);
    for (String name : List.of("b", "c")) {
      Files.move(data.resolve(name), data.resolve(name + "-lost"));
    }

    start(nodes);
    Await.until(
        "what became of the data",
        () -> {
          String said = nodes.get(0).said() + nodes.get(1).said() + nodes.get(2).said();
          return Await.unless(
              said.contains("found, but their data is gone: b, c"), "logged: " + said);
        });

    Node last = nodes.getLast();
    Node.killAtOnce(List.of(last));
    last.set("memdi.cluster.others-lost", "on");
    last.start();
    awaitMembers(nodes);
    Await.until(
        "a rebuilt catalog",
        () -> {
          String said = Commands.rebuildCatalog(last);
          return Await.unless(said.contains("was rebuilt from the cached catalog of a"), said);
        });
  }

  private void add(String name) {
    String address = "127.0.0.1:" + Ports.free();
    Map<String, String> settings = Map.of("memdi.cluster.expect", "3");
    Node node = new Node(name, address, List.of(), settings, "dev.memdi.Main", List.of(), LOGS);
    EmbeddedNode.embed(node);
    node.keepIn(data.resolve(name));
    nodes.add(node);
  }

  /** Starts these nodes. The first is the registry of all. */
  private static void start(List<Node> together) throws IOException {
    String registry = together.getFirst().url("").getAuthority();
    for (Node node : together) {
      node.set("memdi.cluster.registries", "[\"" + registry + "\"]");
      node.start();
    }
  }

  private static void awaitMembers(List<Node> members) {
    List<String> names = members.stream().map(Node::name).toList();
    for (Node node : members) {
      Await.until(
          names + " at " + node,
          () -> {
            Stream<String> seen =
                node.cluster().path("nodes").valueStream().map(n -> n.path("node").asText());
            List<String> all = seen.toList();
            return Await.unless(all.equals(names), all.toString());
          });
    }
  }

  private static void awaitCopy(Node node) {
    Path copy = node.data().resolve("catalog");
    Await.until("the catalog at " + node, () -> Await.unless(Files.exists(copy), "no file"));
  }
}
