package example;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.KeyValues;
import dev.memdi.Memdi;
import dev.memdi.api.Key;
import dev.memdi.testkit.MemdiTestKit;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.Bean;
import org.springframework.dao.DataAccessException;

/**
 * Counts in a cluster of one node, reads that over HTTP, counts in a cluster of three, which is the
 * cache of {@link Prices} as well, and ends.
 */
@SpringBootApplication
@EnableCaching
public class Application {
  public static void main(String[] arguments) throws IOException {
    List<Integer> ports = freePorts(3);
    try (MemdiTestKit cluster = MemdiTestKit.start(ports.size(), node -> redis(ports.get(node)))) {
      for (int node = 0; node < cluster.size(); node++) {
        cluster.node(node).serveResp();
      }
      SpringApplication application = new SpringApplication(Application.class);
      application.setDefaultProperties(
          Map.of(
              "memdi.nodes",
              ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","))));
      application.addInitializers(
          context -> context.getBeanFactory().registerSingleton("cluster", cluster));
      application.run(arguments).close();
    }
    OnlyCache.printProviderWith("spring.cache.type=jcache");
    OnlyCache.printProviderWith(
        "spring.cache.jcache.provider=dev.memdi.jcache.MemdiCachingProvider");
  }

  private static Config redis(int port) {
    return ConfigFactory.parseString("memdi.node.resp { enabled = on, port = " + port + " }");
  }

  private static List<Integer> freePorts(int count) throws IOException {
    List<ServerSocket> sockets = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      sockets.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
    }
    List<Integer> ports = sockets.stream().map(ServerSocket::getLocalPort).toList();
    for (ServerSocket socket : sockets) {
      socket.close();
    }
    return ports;
  }

  @Bean(destroyMethod = "terminate")
  ActorSystem<Void> actorSystem() {
    return ActorSystem.create(
        Behaviors.empty(), "application", Memdi.configure(ConfigFactory.load()));
  }

  @Bean
  Memdi memdi(ActorSystem<Void> system) {
    return Memdi.get(system);
  }

  @Bean
  CommandLineRunner runner(Memdi memdi, Prices prices, MemdiTestKit cluster) {
    return arguments -> {
      count(memdi, cluster);
      shop(prices, cluster);
    };
  }

  private static void count(Memdi memdi, MemdiTestKit cluster) throws Exception {
    increment(memdi.keyValues());
    int port = memdi.serveHttp().orElseThrow().getPort();
    URI visits = URI.create("http://127.0.0.1:" + port + "/kv/visits");
    try (HttpClient client = HttpClient.newHttpClient()) {
      String body =
          client.send(HttpRequest.newBuilder(visits).build(), BodyHandlers.ofString()).body();
      System.out.println("read over HTTP: " + body);
    }
    increment(cluster.keyValues(0));
    System.out.println("counted by two nodes: " + increment(cluster.keyValues(1)));
  }

  private static void shop(Prices prices, MemdiTestKit cluster) {
    System.out.println("tea: " + prices.of("tea") + ", then " + prices.of("tea"));
    prices.changed("tea");
    System.out.println("tea has changed: " + prices.of("tea") + ", then " + prices.of("tea"));
    prices.of("milk");
    prices.allChanged();
    System.out.println("all have changed: " + prices.of("tea") + ", milk: " + prices.of("milk"));
    Key tea = Key.utf8("prices::tea");
    cluster
        .keyValues(0)
        .get(tea)
        .thenAccept(found ->
            System.out.println("tea has a time to live: " + found.orElseThrow().ttl().isPresent()))
        .toCompletableFuture()
        .join();
    evictOften(prices);
    cluster.kill(cluster.leaderOf(tea));
    System.out.println("a node was killed: " + patiently(prices, "tea"));
    System.out.println("milk is still there: " + patiently(prices, "milk"));
  }

  /** With asynchronous writes, most of these reads would overtake the write before them. */
  private static void evictOften(Prices prices) {
    int misses = 0;
    int stale = 0;
    for (int round = 0; round < 50; round++) {
      int first = prices.of("coffee");
      int cached = prices.of("coffee");
      misses += cached == first ? 0 : 1;
      prices.changed("coffee");
      stale += prices.of("coffee") > cached ? 0 : 1;
      prices.changed("coffee");
    }
    System.out.println("misses after a put: " + misses + ", evicted values: " + stale);
  }

  /** Asks again if a command was in flight to the node that was killed. */
  private static int patiently(Prices prices, String product) {
    while (true) {
      try {
        return prices.of(product);
      } catch (DataAccessException e) {
        System.out.println("once more: " + e.getMessage());
      }
    }
  }

  private static long increment(KeyValues store) {
    return store.increment(Key.utf8("visits"), 1).toCompletableFuture().join();
  }
}
