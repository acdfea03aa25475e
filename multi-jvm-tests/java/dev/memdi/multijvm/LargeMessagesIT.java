package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.Ports;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.testing.Await;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes with small heaps bear clients that make them send each other large values. */
@Tag("long")
class LargeMessagesIT {
  private static final String SMALL = "s".repeat(100_000);
  private static final String LARGE = "l".repeat(1 << 20);
  private static final String HUGE = "h".repeat(8 << 20);

  private final List<Node> nodes = new ArrayList<>();
  private final List<Integer> ports = List.of(Ports.free(), Ports.free(), Ports.free());

  @BeforeEach
  void start(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path logs) throws Exception {
    List<String> seeds = ports.stream().map(_ -> "127.0.0.1:" + Ports.free()).toList();
    for (int i = 0; i < 3; i++) {
      Map<String, String> settings =
          Map.of(
              "memdi.cluster.expect", "3",
              "memdi.requests.timeout", "60s", // scripts queue while 500 MiB are sent
              "memdi.node.resp.enabled", "on",
              "memdi.node.resp.port", ports.get(i).toString(),
              "memdi.keyspaces",
                  "[{name=default},{name=one,mode=leaderless},"
                      + "{name=quorum,mode=leaderless,read=quorum},"
                      + "{name=spread,mode=leaderless,copies=1}]");
      List<String> jvm = List.of("-Xmx256m", "-XX:-UseSerialGC", "-XX:+UseG1GC");
      nodes.add(new Node("n" + i, seeds.get(i), seeds, settings, "dev.memdi.Main", jvm, logs));
    }
    Node.startAtOnce(nodes);
    for (Node node : nodes) {
      Await.until(node + " to be ready", () -> Await.unless(node.isReady(), "it is not"));
    }
  }

  @AfterEach
  void stop() throws Exception {
    Node.killAtOnce(nodes);
    for (Node node : nodes) {
      assertThat(node.said().contains("OutOfMemoryError")).as("%s ran out", node).isFalse();
    }
  }

  @Test
  void readersOfALeaderlessKeyspaceAreServed() throws Exception {
    for (String keyspace : List.of("quorum", "one")) {
      run(1, keyspace, client -> expect(client.call("SET", "large", LARGE), "+OK"));
      run(1, keyspace, client -> expect(client.call("SET", "huge", HUGE), "+OK"));
      run(200, keyspace, client -> expect(client.call("GET", "large"), LARGE));
      run(20, keyspace, client -> expect(client.call("GET", "huge"), HUGE));
      run(200, keyspace, client -> expect(client.call("GETEX", "large", "EX", "999"), LARGE));
      run(16, keyspace, client -> expect(client.call("GETSET", "large", LARGE), LARGE));
      run(200, keyspace, LargeMessagesIT::swapUnlessBusy);
    }
    run(
        1,
        "quorum",
        client -> {
          IntStream.range(0, 800).forEach(i -> expect(client.call("SET", "k" + i, SMALL), "+OK"));
          pipeline(client, 800, i -> "GET k" + i + "\r\n", SMALL);
        });
  }

  @Test
  void readersAtANodeWithoutTheKeyAreServed() throws Exception {
    for (String key : List.of("largea", "largeb", "largec")) { // not all are at the asked node
      run(1, "spread", client -> expect(client.call("SET", key, LARGE), "+OK"));
      run(200, "spread", client -> expect(client.call("GET", key), LARGE));
      run(200, "spread", client -> expect(client.call("GETEX", key, "EX", "999"), LARGE));
    }
  }

  @Test
  void scriptsThatPublishAreServed() throws Exception {
    String publish = "EVAL \"return redis.call('publish', 'news', redis.call('get', 'k'))\" 0\r\n";
    run(1, "default", client -> expect(client.call("SET", "k", LARGE), "+OK"));
    run(100, "default", client -> pipeline(client, 5, _ -> publish, ":0"));
    run(1, "default", client -> pipeline(client, 400, _ -> publish, ":0"));
  }

  /** A node refuses large writes if too many wait. */
  private static void swapUnlessBusy(RawRespClient client) {
    String reply = client.call("GETSET", "large", LARGE);
    expect(reply.endsWith(": try again later") ? LARGE : reply, LARGE);
  }

  private static void pipeline(
      RawRespClient client, int count, IntFunction<String> request, String reply) {
    client.write(String.join("", IntStream.range(0, count).mapToObj(request).toList()));
    IntStream.range(0, count).forEach(_ -> expect(client.read(), reply));
  }

  private static void expect(String reply, String expected) {
    assertThat(reply.equals(expected)).as("the reply %.200s", reply).isTrue();
  }

  private void run(int clients, String keyspace, Consumer<RawRespClient> each) throws Exception {
    Callable<Void> one =
        () -> {
          try (RawRespClient client = new RawRespClient(ports.getFirst())) {
            expect(client.call("CLIENT", "KEYSPACE", keyspace), "+OK");
            each.accept(client);
          }
          return null;
        };
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (Future<Void> done : threads.invokeAll(Collections.nCopies(clients, one))) {
        done.get();
      }
    }
  }
}
