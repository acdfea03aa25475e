package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.MemdiClient;
import dev.memdi.Ports;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.testing.Await;
import java.io.IOException;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Three nodes send each other large values: many with small heaps, and huge ones with large heaps.
 */
@Tag("long")
@Isolated("no node may miss a heartbeat")
class LargeMessagesIT {
  private static final String SMALL = "s".repeat(100_000);
  private static final String LARGE = "l".repeat(1 << 20);
  private static final String HUGE = "h".repeat(8 << 20);

  /** Five values exceed a frame of the transport. The real sizes are 100 and 5000000. */
  private static final int VALUE_MB = Integer.getInteger("large.megabytes", 8);

  private static final int ELEMENTS = Integer.getInteger("large.elements", 40_000);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path logs;

  private final List<Node> nodes = new ArrayList<>();
  private final List<Integer> ports = List.of(Ports.free(), Ports.free(), Ports.free());

  private void startWithSmallHeaps() throws Exception {
    start(
        256,
        Map.of(
            "memdi.requests.timeout",
            "60s", // scripts queue while 500 MiB are sent
            "memdi.keyspaces",
            "[{name=default},{name=one,mode=leaderless},"
                + "{name=quorum,mode=leaderless,read=quorum},"
                + "{name=spread,mode=leaderless,copies=1}]"));
  }

  private void start(int heapMb, Map<String, String> settings) throws Exception {
    List<String> seeds = ports.stream().map(_ -> "127.0.0.1:" + Ports.free()).toList();
    for (int i = 0; i < 3; i++) {
      List<String> jvm = List.of("-Xmx" + heapMb + "m", "-XX:-UseSerialGC", "-XX:+UseG1GC");
      Node node = new Node("n" + i, seeds.get(i), seeds, settings, "dev.memdi.Main", jvm, logs);
      node.set("memdi.cluster.shards", ShardChoice.USUALLY_ONE.shards());
      node.set("memdi.node.resp.enabled", "on");
      node.set("memdi.node.resp.port", ports.get(i));
      node.keepIn(logs.resolve("data" + i));
      nodes.add(node);
    }
    startAll(nodes);
  }

  private static void startAll(List<Node> nodes) throws Exception {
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
    startWithSmallHeaps();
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
    startWithSmallHeaps();
    for (String key : List.of("largea", "largeb", "largec")) { // not all are at the requesting node
      run(1, "spread", client -> expect(client.call("SET", key, LARGE), "+OK"));
      run(200, "spread", client -> expect(client.call("GET", key), LARGE));
      run(200, "spread", client -> expect(client.call("GETEX", key, "EX", "999"), LARGE));
    }
  }

  @Test
  void hugeValuesOnDiskPassEveryNodeAndSurviveARestart() throws Exception {
    long elections = startWithLargeHeaps("sync");
    String value = hugeValue();
    for (int i = 0; i < 3; i++) {
      String key = "k" + i;
      at(i, "SET", client -> expect(client.call("SET", key, value), "+OK"));
      at(i + 1, "GET", client -> expectBulks(client, "GET " + key, "", 1, value));
    }
    at(
        primary() + 1,
        "MGET",
        client -> expectBulks(client, "MGET k0 k1 k2 k0 k1", "*5\r\n", 5, value));
    at(0, "DEL", client -> expect(client.call("DEL", "k1", "k2"), ":2"));
    elections = elections() - elections;

    catchUpBySnapshot(value);
    Node.killAtOnce(nodes);
    startAll(nodes);
    at(0, "GET after a restart", client -> expectBulks(client, "GET k0", "", 1, value));
    at(1, "HGET after a restart", client -> expectBulks(client, "HGET h c", "", 1, value));
    assertThat(elections).as("elections while all nodes ran").isZero();
  }

  @Test
  void hugeListPassesEveryNode() throws Exception {
    long elections = startWithLargeHeaps("memory");
    readHugeList();
    assertThat(elections()).isEqualTo(elections);
  }

  @Test
  void hugeValuesPassOtherProtocolsAndBackups() throws Exception {
    startWithLargeHeaps("memory");
    useOtherProtocols(hugeValue());
    run(
        1,
        "one",
        client ->
            assertThat(client.call("HSET", "k", "a", HUGE, "b", HUGE, "c", HUGE, "d", HUGE))
                .contains("memdi.limits.session-pending-bytes"));
  }

  private static String hugeValue() {
    return "0123456789".repeat(VALUE_MB * 100_000);
  }

  /** Returns the number of elections until one node led all shards. */
  private long startWithLargeHeaps(String durability) throws Exception {
    start(
        200 + 55 * VALUE_MB,
        Map.of(
            "memdi.keyspaces",
            "[{name=default,durability=" + durability + "},{name=one,mode=leaderless}]"));
    Await.until("one node to lead all shards", this::leadersHaveGathered);
    return elections();
  }

  private void readHugeList() {
    String element = "e".repeat(5 * VALUE_MB * 1_000_000 / ELEMENTS);
    List<String> push = new ArrayList<>(List.of("RPUSH", "l"));
    push.addAll(Collections.nCopies(ELEMENTS / 2, element));
    String head = "*" + ELEMENTS + "\r\n";
    for (int i = 0; i < 2; i++) {
      at(
          primary() + i,
          "RPUSH",
          client -> assertThat(client.call(push.toArray(String[]::new))).startsWith(":"));
    }
    for (int i = 0; i < 2; i++) {
      at(
          primary() + i,
          "LRANGE",
          client -> expectBulks(client, "LRANGE l 0 -1", head, ELEMENTS, element));
    }
    int follower = (primary() + 1) % 3;
    String multi = "MULTI\r\nLRANGE l 0 -1\r\nEXEC";
    at(
        follower,
        "MULTI",
        client -> expectBulks(client, multi, "+OK\r\n+QUEUED\r\n*1\r\n" + head, ELEMENTS, element));

    at(
        follower,
        "LPOP",
        client -> expectBulks(client, "LPOP l " + ELEMENTS, head, ELEMENTS, element));
  }

  private void useOtherProtocols(String value) throws Exception {
    int follower = (primary() + 1) % 3;
    Node node = nodes.get(follower);
    assertThat(node.send("PUT", "/kv/http", BodyPublishers.ofString(value)).statusCode())
        .isEqualTo(201);
    expect(node.send("GET", "/kv/http").body(), value);
    try (MemdiClient client = MemdiClient.connect("memdi://127.0.0.1:" + ports.get(follower))) {
      Key key = Key.utf8("http");
      client.keyValues().set(key, Bytes.utf8(value)).toCompletableFuture().get();
      expect(
          client.keyValues().get(key).toCompletableFuture().get().orElseThrow().value().utf8(),
          value);
    }
    String script = "EVAL \"return redis.call('mget', 'http', 'http', 'http')\" 1 http";
    at(follower, "EVAL", client -> expectBulks(client, script, "*3\r\n", 3, value));
    String file = logs.resolve("backup").toString();
    at(follower, "HSET", client -> expect(client.call("HSET", "h", "a", value), ":1"));
    assertThat(Commands.memdi(node, "backup", file).exitCode()).isZero();
    at(follower, "DEL", client -> expect(client.call("DEL", "http", "h"), ":2"));
    Commands.Said restored = Commands.memdi(node, "restore", "--into-existing", file);
    assertThat(restored.exitCode()).as("%s", restored).isZero();
    at(follower, "HGET", client -> expectBulks(client, "HGET h a", "", 1, value));
    at(follower, "GET", client -> expectBulks(client, "GET http", "", 1, value));
  }

  private void catchUpBySnapshot(String value) throws Exception {
    int primary = primary();
    Node follower = nodes.get((primary + 1) % 3);
    follower.kill();
    for (String field : List.of("a", "b", "c")) {
      at(primary, "HSET", client -> expect(client.call("HSET", "h", field, value), ":1"));
    }
    startAll(List.of(follower));
    Await.until(
        "a snapshot",
        () -> Await.unless(follower.metric("memdi_raft_snapshots_installed_total") > 0, "none"));
    nodes.get((primary + 2) % 3).kill(); // so that writes need the follower
    at(
        primary,
        "HSET with the follower",
        client -> expect(client.call("HSET", "h", "e", "1"), ":1"));
  }

  private Optional<String> leadersHaveGathered() throws Exception {
    for (Node node : nodes) {
      if (node.metric("memdi_raft_role{keyspace=\"default\"")
          == ShardChoice.USUALLY_ONE.shards() * 4) {
        return Optional.empty();
      }
    }
    return Optional.of("they have not");
  }

  private int primary() {
    try (RawRespClient client = new RawRespClient(ports.getFirst())) {
      String address = client.call("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "mymaster");
      return ports.indexOf(Integer.valueOf(address.replaceAll(".* |]", "")));
    }
  }

  private long elections() throws IOException {
    long count = 0;
    for (Node node : nodes) {
      count += node.said().lines().filter(line -> line.contains("became leader")).count();
    }
    return count;
  }

  /** Prints the time that a step takes, for the manual. */
  private void at(int node, String what, Consumer<RawRespClient> step) {
    long begin = System.nanoTime();
    try (RawRespClient client = new RawRespClient(ports.get(node % 3))) {
      step.accept(client);
    }
    System.out.printf(
        "%s at n%d: %d ms%n", what, node % 3, (System.nanoTime() - begin) / 1_000_000);
  }

  private static void expectBulks(
      RawRespClient client, String request, String head, int count, String each) {
    client.write(request + "\r\n");
    String start = head + "$" + each.length() + "\r\n";
    if (!client.readRaw(start)) {
      throw new AssertionError(
          "%s: the reply goes on with %.200s".formatted(request, client.read()));
    }
    String next = each + "\r\n$" + each.length() + "\r\n";
    assertThat(
            IntStream.range(1, count).allMatch(_ -> client.readRaw(next))
                && client.readRaw(each + "\r\n"))
        .as(request)
        .isTrue();
  }

  @Test
  void scriptsThatPublishAreServed() throws Exception {
    startWithSmallHeaps();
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
