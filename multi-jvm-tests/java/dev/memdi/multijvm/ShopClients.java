package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.memdi.testing.Await;
import dev.memdi.testing.TestProfile;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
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
import java.util.stream.IntStream;

/** Clients of {@code examples/shop} that add items with unique names, and check out. */
final class ShopClients {
  private static final int CARTS = 6;
  private static final ObjectMapper JSON = new ObjectMapper();

  private final HttpClient http = HttpClient.newHttpClient();
  private final List<String> addresses;
  private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
  private final AtomicIntegerArray progress = new AtomicIntegerArray(CARTS);
  private final List<Thread> clients = new ArrayList<>();
  private volatile boolean stopping;

  ShopClients(List<String> addresses) {
    this.addresses = addresses;
  }

  void start() {
    IntStream.range(0, CARTS)
        .forEach(cart -> clients.add(Thread.startVirtualThread(() -> shop(cart))));
    awaitProgress();
  }

  void stop() throws InterruptedException {
    stopping = true;
    for (Thread client : clients) {
      client.join();
    }
  }

  /** Stops the clients, and compares what they were told with the carts and the projection. */
  void check() throws InterruptedException {
    stop();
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
        () -> send(1, "GET", "/sales").map(ShopClients::counts),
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
      if (send(random.nextInt(addresses.size()), "POST", "/carts/c" + cart + "/items/" + item)
          .isPresent()) {
        acknowledged.add(item);
        progress.incrementAndGet(cart);
      }
      if (random.nextInt(4) == 0) {
        send(random.nextInt(addresses.size()), "POST", "/carts/c" + cart + "/checkout");
      }
      try {
        Thread.sleep(100); // the clients' pace, which keeps the carts small
      } catch (InterruptedException e) {
        return;
      }
    }
  }

  Optional<JsonNode> send(int node, String method, String path) {
    var request =
        HttpRequest.newBuilder(URI.create("http://" + addresses.get(node) + path))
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

  void awaitProgress() {
    int[] before = IntStream.range(0, CARTS).map(progress::get).toArray();
    for (int i = 0; i < CARTS; i++) {
      int cart = i;
      Await.that("writes to cart " + cart, () -> progress.get(cart) >= before[cart] + 5);
    }
  }
}
