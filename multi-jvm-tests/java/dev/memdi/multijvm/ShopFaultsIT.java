package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.memdi.Ports;
import dev.memdi.testing.Await;
import dev.memdi.testing.TestProfile;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicIntegerArray;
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
class ShopFaultsIT {
  private static final int CARTS = 6;
  private static final ObjectMapper JSON = new ObjectMapper();

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  private final HttpClient http = HttpClient.newHttpClient();
  private final List<Integer> httpPorts = freePorts();
  private final List<Integer> memdiPorts = freePorts();
  private final List<Integer> pekkoPorts = freePorts();
  private final Process[] nodes = new Process[3];
  private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
  private final AtomicIntegerArray progress = new AtomicIntegerArray(CARTS);
  private final List<Thread> clients = new ArrayList<>();
  private volatile boolean stopping;
  private String classPath;

  private static List<Integer> freePorts() {
    return List.of(Ports.free(), Ports.free(), Ports.free());
  }

  @AfterEach
  void stop() throws Exception {
    stopping = true;
    for (int node = 0; node < 3; node++) {
      kill(node);
    }
    TestCommand.run(folder, List.of("rm", "-r", "repository"));
  }

  @Test
  void eachAcknowledgedEventIsRecoveredOnceAndTheProjectionIsExact() throws Exception {
    build();
    startAll();
    IntStream.range(0, CARTS)
        .forEach(cart -> clients.add(Thread.startVirtualThread(() -> shop(cart))));
    awaitProgress();
    int chosen = Math.floorMod(TestProfile.firstSeed(), 3);
    for (int node : TestProfile.size(List.of((chosen + 2) % 3), List.of(0, 1, 2))) {
      kill(node);
      awaitProgress();
      restart(node);
    }

    signal("STOP", chosen); // until the others have taken over its carts
    awaitProgress();
    signal("CONT", chosen); // its old incarnations now handle the requests that have waited
    Await.that("the removed node to stop", () -> !nodes[chosen].isAlive());
    restart(chosen);

    for (int node = 0; node < 3; node++) {
      kill(node);
    }
    startAll();
    awaitProgress();
    stopping = true;
    for (Thread client : clients) {
      client.join();
    }
    check();
  }

  private void check() {
    Map<String, Integer> bought = new TreeMap<>();
    for (int cart = 0; cart < CARTS; cart++) {
      String path = "/carts/c" + cart + "/checkout";
      JsonNode state = Await.success("a checkout", () -> send(0, "POST", path).orElseThrow());
      bought.putAll(counts(state.get("bought")));
    }
    assertThat(bought.keySet()).containsAll(acknowledged);
    assertThat(bought.values()).containsOnly(1);
    Await.value(
        "the projection",
        () -> send(1, "GET", "/sales").map(ShopFaultsIT::counts),
        Optional.of(bought)::equals);
    System.out.printf(
        "%d items were acknowledged, and %d stored%n", acknowledged.size(), bought.size());
  }

  private static Map<String, Integer> counts(JsonNode object) {
    Map<String, Integer> counts = new TreeMap<>();
    object.properties().forEach(field -> counts.put(field.getKey(), field.getValue().asInt()));
    return counts;
  }

  /** Never retries an addition, so no item may be stored twice. */
  private void shop(int cart) {
    Random random = new Random(TestProfile.firstSeed() + cart);
    for (int i = 0; !stopping; i++) {
      String item = cart + "-" + i;
      if (send(random.nextInt(3), "POST", "/carts/c" + cart + "/items/" + item).isPresent()) {
        acknowledged.add(item);
        progress.incrementAndGet(cart);
      }
      if (random.nextInt(4) == 0) {
        send(random.nextInt(3), "POST", "/carts/c" + cart + "/checkout");
      }
      try {
        Thread.sleep(100); // the clients' pace, which keeps the carts small
      } catch (InterruptedException e) {
        return;
      }
    }
  }

  private Optional<JsonNode> send(int node, String method, String path) {
    var request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + httpPorts.get(node) + path))
            .method(method, HttpRequest.BodyPublishers.noBody())
            .timeout(Duration.ofSeconds(3))
            .build();
    try {
      var response = http.send(request, HttpResponse.BodyHandlers.ofString());
      return response.statusCode() == 200
          ? Optional.of(JSON.readTree(response.body()))
          : Optional.empty();
    } catch (IOException | InterruptedException e) {
      return Optional.empty();
    }
  }

  private void awaitProgress() {
    int[] before = IntStream.range(0, CARTS).map(progress::get).toArray();
    for (int i = 0; i < CARTS; i++) {
      int cart = i;
      Await.that("writes to cart " + cart, () -> progress.get(cart) >= before[cart] + 5);
    }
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
    awaitProgress();
  }

  private void awaitCarts(int node) {
    Await.that(
        "the port of node " + node,
        () -> !nodes[node].isAlive() || send(node, "GET", "/sales").isPresent());
    assertThat(nodes[node].isAlive()).as("node %d runs; see its log in %s", node, folder).isTrue();
    Await.that("the carts at node " + node, () -> send(node, "GET", "/carts/c0").isPresent());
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
