package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.Ports;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.testing.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** A cluster on disk whose nodes have heaps of 256 MiB under G1, and none may end. */
final class SmallHeaps implements AutoCloseable {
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

  final List<Node> nodes = new ArrayList<>();

  SmallHeaps(int size, Map<String, String> settings, Path folder) throws Exception {
    List<String> seeds =
        IntStream.range(0, size).mapToObj(_ -> "127.0.0.1:" + Ports.free()).toList();
    for (int i = 0; i < size; i++) {
      Node node = new Node("n" + i, seeds.get(i), seeds, settings, "dev.memdi.Main", JVM, folder);
      node.set("memdi.cluster.expect", size);
      node.set("memdi.cluster.shards", ShardChoice.SHARDS);
      node.serveResp();
      node.keepIn(folder.resolve("data" + i));
      nodes.add(node);
    }
    Node.startAtOnce(nodes);
    awaitReadiness();
  }

  RawRespClient client(int number) {
    return new RawRespClient(nodes.get(number % nodes.size()).respPort());
  }

  /** Puts the values into database 1, so that a test can empty database 0. */
  void fill(Fill fill) {
    String value = new String(new Random(1).ints(100_000, '!', '~').toArray(), 0, 100_000);
    try (RawRespClient client = client(0)) {
      assertThat(client.call("SELECT", "1")).isEqualTo("+OK");
      String reply = "";
      for (int i = 0; i < fill.values && !reply.startsWith("-OOM"); i++) {
        reply = client.call("SET", "fill" + i, value);
      }
    }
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

  /** Starts the nodes again that have ended, and returns whether there were any. */
  boolean restartEnded() throws Exception {
    boolean any = false;
    for (Node node : nodes) {
      if (!node.isAlive() || node.said().contains("OutOfMemoryError")) {
        any = true;
        node.kill();
        node.start();
      }
    }
    if (any) {
      awaitReadiness();
    }
    return any;
  }

  private void awaitReadiness() throws Exception {
    for (Node node : nodes) {
      Await.until(node + " to be ready", () -> Await.unless(node.isReady(), "it is not"));
    }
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

  @Override
  public void close() throws IOException {
    try {
      assertAlive("the test");
    } finally {
      Node.killAtOnce(nodes);
    }
  }
}
