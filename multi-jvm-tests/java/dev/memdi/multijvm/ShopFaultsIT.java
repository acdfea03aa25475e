package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.Ports;
import dev.memdi.testing.Await;
import dev.memdi.testing.TestProfile;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three processes of {@code examples/shop} run sharded entities and a projection. Clients add items
 * with unique names, while one node is killed, another is frozen, and then all are killed. The soak
 * kills each in turn.
 */
@Tag("long")
@Tag("release")
class ShopFaultsIT {
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  private final List<Integer> httpPorts = freePorts();
  private final List<Integer> memdiPorts = freePorts();
  private final List<Integer> pekkoPorts = freePorts();
  private final Process[] nodes = new Process[3];
  private final ShopClients clients =
      new ShopClients(httpPorts.stream().map(port -> "127.0.0.1:" + port).toList());
  private String classPath;

  private static List<Integer> freePorts() {
    return List.of(Ports.free(), Ports.free(), Ports.free());
  }

  @AfterEach
  void stop() throws Exception {
    clients.stop();
    for (int node = 0; node < 3; node++) {
      kill(node);
    }
    TestCommand.run(folder, List.of("rm", "-r", "repository"));
  }

  @Test
  void eachAcknowledgedEventIsRecoveredOnceAndTheProjectionIsExact() throws Exception {
    build();
    startAll();
    clients.start();
    int chosen = Math.floorMod(TestProfile.firstSeed(), 3);
    for (int node : TestProfile.size(List.of((chosen + 2) % 3), List.of(0, 1, 2))) {
      kill(node);
      clients.awaitProgress();
      restart(node);
    }

    signal("STOP", chosen); // until the others have taken over its carts
    clients.awaitProgress();
    signal("CONT", chosen); // its old incarnations now handle the requests that have waited
    Await.that("the removed node to stop", () -> !nodes[chosen].isAlive());
    restart(chosen);

    for (int node = 0; node < 3; node++) {
      kill(node);
    }
    startAll();
    clients.awaitProgress();
    clients.check();
  }

  private void build() throws Exception {
    Path shop = Maven.copy(Path.of("examples/shop"), folder.resolve("shop"));
    TestCommand.run(
        Maven.in(
            shop,
            Maven.repositoryWithMemdi(folder),
            "compile",
            "org.apache.maven.plugins:maven-dependency-plugin:3.9.0:build-classpath",
            "-Dmdep.outputFile=libraries"));
    classPath =
        shop.resolve("target/classes")
            + File.pathSeparator
            + Files.readString(shop.resolve("libraries"));
  }

  private void startAll() throws IOException {
    for (int node = 0; node < 3; node++) {
      launch(node);
    }
    IntStream.range(0, 3).forEach(this::awaitCarts);
  }

  private void restart(int node) throws IOException {
    launch(node);
    awaitCarts(node);
    clients.awaitProgress();
  }

  private void awaitCarts(int node) {
    Await.that(
        "the port of node " + node,
        () -> !nodes[node].isAlive() || clients.send(node, "GET", "/sales").isPresent());
    assertThat(nodes[node].isAlive()).as("node %d runs; see its log in %s", node, folder).isTrue();
    Await.that(
        "the carts at node " + node, () -> clients.send(node, "GET", "/carts/c0").isPresent());
  }

  private void launch(int node) throws IOException {
    Path config = folder.resolve(node + ".conf");
    Files.writeString(
        config,
        """
        include classpath("application.conf")
        shop { node = %d, http-port = %d }
        memdi.node { http.enabled = off, resp.enabled = off }
        memdi.cluster { port = %d, seeds = [%s] }
        pekko.remote.artery.canonical.port = %d
        """
            .formatted(
                node + 1,
                httpPorts.get(node),
                memdiPorts.get(node),
                addresses(memdiPorts),
                pekkoPorts.get(node)));
    String options = "-Xmx320m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Dconfig.file=" + config;
    List<String> command = new ArrayList<>(List.of(MemdiProcess.JAVA.toString()));
    command.addAll(List.of(options.split(" ")));
    command.addAll(List.of("-cp", classPath, "shop.Main"));
    nodes[node] =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(
                ProcessBuilder.Redirect.appendTo(folder.resolve(node + ".log").toFile()))
            .start();
  }

  private static String addresses(List<Integer> ports) {
    return ports.stream()
        .map(port -> "\"127.0.0.1:%d\"".formatted(port))
        .collect(Collectors.joining(", "));
  }

  private void kill(int node) throws InterruptedException {
    if (nodes[node] != null) {
      nodes[node].destroyForcibly().waitFor();
    }
  }

  private void signal(String name, int node) throws Exception {
    TestCommand.run(folder, List.of("kill", "-" + name, Long.toString(nodes[node].pid())));
  }
}
