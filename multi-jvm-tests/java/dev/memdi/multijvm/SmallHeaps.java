package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.Ports;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.testing.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Nodes with heaps of 256 MiB under G1 for the tests of one class. None may end, or log an error. A
 * test finds the nodes of the test before it or, if that failed, new ones. Their database 0 is
 * empty, and database 1 holds the last {@link #fill}. Register it in a static field.
 */
final class SmallHeaps implements BeforeEachCallback, AfterEachCallback, AfterAllCallback {
  /** How much of {@code memdi.limits.memory} the data take, in values of 100 kB. */
  enum Fill {
    EMPTY(0),
    TWO_THIRDS(760),
    FULL(Integer.MAX_VALUE);

    private final int values;

    Fill(int values) {
      this.values = values;
    }

    long freeBytes() {
      return Math.max(0, (112L << 20) - 103_000L * values);
    }
  }

  private static final List<String> JVM = List.of("-Xmx256m", "-XX:-UseSerialGC", "-XX:+UseG1GC");

  private static final String VALUE = randomText(100_000);

  final List<Node> nodes = new ArrayList<>();
  private final int size;
  private final boolean onDisk;
  private final Map<String, String> settings = new TreeMap<>();
  private Path folder = Path.of("");

  private SmallHeaps(int size, int shards, boolean onDisk) {
    this.size = size;
    this.onDisk = onDisk;
    with("memdi.cluster.expect", size);
    with("memdi.cluster.shards", shards);
    // On a busy machine, a full collection stops a node for seconds.
    with("memdi.requests.timeout", "60s");
    with("memdi.raft.suspect-after.min", "10s");
    with("memdi.raft.suspect-after.max", "11s");
  }

  static SmallHeaps onDisk(int size, int shards) {
    return new SmallHeaps(size, shards, true);
  }

  static SmallHeaps inMemory(int size, int shards) {
    return new SmallHeaps(size, shards, false);
  }

  /** Adds a setting for every node. */
  SmallHeaps with(String key, Object value) {
    settings.put(key, value.toString());
    return this;
  }

  /** Returns text that neither the log nor a commit can compress. */
  static String randomText(int length) {
    return new String(new Random(1).ints(length, '!', '~').toArray(), 0, length);
  }

  @Override
  public void beforeEach(ExtensionContext test) throws IOException {
    if (!nodes.isEmpty()) {
      return;
    }
    Path parent = Path.of("target", "multi-jvm", test.getRequiredTestClass().getSimpleName());
    folder = Files.createTempDirectory(Files.createDirectories(parent), "cluster-");
    List<String> seeds =
        IntStream.range(0, size).mapToObj(_ -> "127.0.0.1:" + Ports.free()).toList();
    for (int i = 0; i < size; i++) {
      Node node = new Node("n" + i, seeds.get(i), seeds, settings, "dev.memdi.Main", JVM, folder);
      node.serveResp();
      if (onDisk) {
        node.keepIn(folder.resolve("data" + i));
      }
      nodes.add(node);
    }
    Node.startAtOnce(nodes);
    for (Node node : nodes) {
      Await.until(node + " to be ready", () -> Await.unless(node.isReady(), "it is not"));
    }
  }

  @Override
  public void afterEach(ExtensionContext test) throws IOException {
    boolean passed = false;
    try {
      assertAlive("the test");
      if (test.getExecutionException().isEmpty()) {
        emptyDatabase();
        passed = true;
      }
    } finally {
      if (!passed) {
        stop(); // their folder stays
      }
    }
  }

  @Override
  public void afterAll(ExtensionContext tests) throws IOException {
    if (!nodes.isEmpty()) {
      stop();
      try (Stream<Path> all = Files.walk(folder)) {
        for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(path);
        }
      }
    }
  }

  private void stop() {
    Node.killAtOnce(nodes);
    nodes.clear();
  }

  RawRespClient client(int number) {
    return new RawRespClient(nodes.get(number % nodes.size()).respPort());
  }

  /** Adds values to database 1 or removes some, so that a test can empty database 0. */
  void fill(Fill fill) {
    try (RawRespClient client = client(0)) {
      assertThat(client.call("SELECT", "1")).isEqualTo("+OK");
      int values = Integer.parseInt(client.call("DBSIZE").substring(1));
      if (values > fill.values) {
        Stream<String> keys = IntStream.range(fill.values, values).mapToObj(i -> "fill" + i);
        assertThat(client.call(Stream.concat(Stream.of("DEL"), keys).toArray(String[]::new)))
            .startsWith(":");
        values = fill.values;
      }
      while (values < fill.values
          && !client.call("SET", "fill" + values, VALUE).startsWith("-OOM")) {
        values++;
      }
    }
  }

  /** Returns the beginning of the last reply, or of the first error. */
  String send(int node, String[] arguments, boolean inTransaction) {
    try (RawRespClient client = client(node).withoutTimeout()) {
      String reply = inTransaction ? client.call("MULTI") : "";
      reply = reply.startsWith("-") ? reply : client.call(arguments);
      reply = reply.equals("+QUEUED") ? client.call("EXEC") : reply;
      return reply.substring(0, Math.min(reply.length(), 120));
    } catch (UncheckedIOException e) {
      return "closed"; // the heap guard may do that
    }
  }

  /** Also shows that the cluster serves again. */
  void emptyDatabase() {
    Await.value(
        "the cluster to serve", () -> send(0, new String[] {"FLUSHDB"}, false), "+OK"::equals);
  }

  /** Runs that many tasks at once, and returns their results. */
  static <T> List<T> atOnce(int count, IntFunction<T> task) throws Exception {
    List<Callable<T>> tasks =
        IntStream.range(0, count).<Callable<T>>mapToObj(i -> () -> task.apply(i)).toList();
    List<T> results = new ArrayList<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (Future<T> result : threads.invokeAll(tasks)) {
        results.add(result.get());
      }
    }
    return results;
  }

  void assertAlive(String after) throws IOException {
    for (Node node : nodes) {
      assertThat(node.isAlive() && !node.said().contains("OutOfMemoryError"))
          .as("%s lives after %s", node, after)
          .isTrue();
      assertThat(node.said().contains("StackOverflowError") || node.said().contains(" ERROR "))
          .as("%s has logged an error after %s", node, after)
          .isFalse();
    }
  }
}
