package dev.memdi;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.cluster.typed.Cluster;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Two clusters of real nodes with the same names share their seeds. */
@Timeout(240)
@Tag("cluster")
@Tag("long")
class ClusterIdentityTest {
  private static final Key KEY = Key.utf8("owner");

  private final List<Integer> ports = IntStream.range(0, 4).mapToObj(_ -> Ports.free()).toList();
  private final List<Memdi> started = new ArrayList<>();
  private final Queue<String> lines = new ConcurrentLinkedQueue<>();
  private final Logger log = (Logger) LoggerFactory.getLogger("dev.memdi");
  private final AppenderBase<ILoggingEvent> listener =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
          lines.add(event.getFormattedMessage());
        }
      };

  @TempDir Path data;

  @BeforeEach
  void listen() {
    listener.start();
    log.addAppender(listener);
  }

  @AfterEach
  void stopAll() {
    log.detachAppender(listener);
    started.forEach(node -> node.system().terminate());
    started.forEach(ClusterIdentityTest::awaitEnd);
  }

  @Test
  void clustersStayApartAndRefuseWrongDirectories() throws IOException {
    List<Memdi> shop = List.of(start("shop", "a", 0, "shop-a"), start("shop", "b", 2, "shop-b"));
    List<Memdi> blog = List.of(start("blog", "a", 1, "blog-a"), start("blog", "b", 3, "blog-b"));
    started.forEach(node -> node.whenReady().toCompletableFuture().join());
    assertThat(started).allMatch(node -> Cluster.get(node.system()).state().members().size() == 2);
    carts(shop.getFirst()).set(KEY, Bytes.utf8("shop")).toCompletableFuture().join();
    assertThat(carts(blog.getFirst()).get(KEY).toCompletableFuture().join()).isEmpty();

    stop(shop.getLast());
    copy("shop-b", "copy");
    assertThat(files("copy")).containsKey("identity");
    stop(blog.getLast());
    Memdi moved = start("shop", "b", Ports.free(), "shop-b", "");
    moved.whenReady().toCompletableFuture().join();
    assertThat(carts(moved).get(KEY).toCompletableFuture().join()).isPresent();

    Map<String, Integer> before = files("copy");
    isRefused(start("shop", "b", Ports.free(), "copy", ""), "its data directory is .*copy");
    isRefused(start("blog", "b", 3, "copy"), "belongs to another cluster");
    assertThat(files("copy")).isEqualTo(before);

    isRefused(
        start("blog", "c", Ports.free(), "unused", "memdi.cluster.durability = memory"),
        "the cluster: default:1:sync\n  this node:   default:1:memory\n.*durability = sync");
    Memdi back = start("blog", "b", 3, "blog-b");
    back.whenReady().toCompletableFuture().join();
    assertThat(carts(back).get(KEY).toCompletableFuture().join()).isEmpty();
  }

  private static KeyValues carts(Memdi node) {
    return node.keyspace("carts");
  }

  private Memdi start(String cluster, String name, int seed, String directory) {
    return start(cluster, name, ports.get(seed), directory, "");
  }

  private Memdi start(String cluster, String name, int port, String directory, String more) {
    String seeds =
        ports.stream().map("\"127.0.0.1:%d\""::formatted).collect(Collectors.joining(","));
    Memdi node =
        Memdi.start(
            ConfigFactory.parseString(
                    """
                    memdi.node { name = %s, http.enabled = off, resp.enabled = off }
                    memdi.cluster {
                      name = %s, port = %d, seeds = [%s]
                      expect = 2, replicas = 2, shards = 1, durability = sync
                    }
                    memdi.keyspaces = [
                      { name = default }
                      { name = carts, mode = leaderless, durability = sync, ack = quorum }
                    ]
                    %s
                    """
                        .formatted(name, cluster, port, seeds, more))
                .withFallback(
                    ConfigFactory.parseMap(
                        Map.of("memdi.node.data", data.resolve(directory).toString()))));
    started.add(node);
    return node;
  }

  private void isRefused(Memdi node, String reason) {
    awaitEnd(node);
    assertThat(String.join("\n", lines)).containsPattern(reason);
    lines.clear();
  }

  private static void stop(Memdi node) {
    node.system().terminate();
    awaitEnd(node);
  }

  private static void awaitEnd(Memdi node) {
    node.whenTerminated().toCompletableFuture().join();
  }

  private void copy(String from, String to) throws IOException {
    Files.createDirectory(data.resolve(to));
    for (String name : files(from).keySet()) {
      Files.copy(data.resolve(from).resolve(name), data.resolve(to).resolve(name));
    }
  }

  /** A hash of each file. */
  private Map<String, Integer> files(String directory) throws IOException {
    Map<String, Integer> hashes = new TreeMap<>();
    try (Stream<Path> files = Files.list(data.resolve(directory))) {
      for (Path file : files.filter(file -> !file.endsWith("lock")).toList()) {
        hashes.put(file.getFileName().toString(), Arrays.hashCode(Files.readAllBytes(file)));
      }
    }
    return hashes;
  }
}
