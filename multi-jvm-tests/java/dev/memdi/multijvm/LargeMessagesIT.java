package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.MemdiClient;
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
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes with large heaps send each other huge values. */
@Tag("long")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class LargeMessagesIT {
  private static final String HUGE = "h".repeat(8 << 20);

  /** Five values exceed a frame of the transport. The real sizes are 100 and 5000000. */
  private static final int VALUE_MB = Integer.getInteger("large.megabytes", 8);

  private static final int ELEMENTS = Integer.getInteger("large.elements", 40_000);

  @RegisterExtension
  static final RealCluster cluster =
      RealCluster.direct(ShardChoice.USUALLY_ONE.shards())
          .withDefaultsOn(new PlainDisks())
          .withJvmOptions("-Xmx" + (200 + 55 * VALUE_MB) + "m", "-XX:-UseSerialGC", "-XX:+UseG1GC")
          .with(
              "memdi.keyspaces",
              "[{name=default},{name=cache,durability=memory,shards=1},{name=one,mode=leaderless,durability=memory}]")
          .with("memdi.requests.timeout", "60s")
          .with("memdi.placement.balance", "off") // its planned moves would count as elections
          .with("memdi.raft.suspect-after.min", "8s")
          .with("memdi.raft.suspect-after.max", "9s")
          .preparing(Node::serveResp);

  private List<Node> nodes = List.of();
  private String keyspace = "default";

  private static void startAll(List<Node> nodes) throws Exception {
    Node.startAtOnce(nodes);
    for (Node node : nodes) {
      Await.until(node + " to be ready", () -> Await.unless(node.isReady(), "it is not"));
    }
  }

  @BeforeEach
  void awaitPrimary() {
    nodes = cluster.nodes();
    Await.until("one node to lead all shards", this::leadersHaveGathered);
  }

  @AfterEach
  void empty() throws IOException {
    for (Node node : nodes) {
      assertThat(node.said().contains("OutOfMemoryError")).as("%s ran out", node).isFalse();
    }
    keyspace = "default";
    at(0, "FLUSHALL", client -> expect(client.call("FLUSHALL"), "+OK"));
  }

  /** Runs last: after the restart, the catalog's leader may move while elections are counted. */
  @Order(Integer.MAX_VALUE)
  @Test
  void hugeValuesOnDiskPassEveryNodeAndSurviveARestart() throws Exception {
    long elections = elections();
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
    long elections = elections();
    keyspace = "cache";
    readHugeList();
    assertThat(elections()).isEqualTo(elections);
  }

  @Test
  void hugeValuesPassOtherProtocolsAndBackups(@TempDir Path folder) throws Exception {
    useOtherProtocols(hugeValue(), folder);
    keyspace = "one";
    at(
        0,
        "HSET",
        client ->
            assertThat(client.call("HSET", "k", "a", HUGE, "b", HUGE, "c", HUGE, "d", HUGE))
                .contains("memdi.limits.session-pending-bytes"));
  }

  private static String hugeValue() {
    return "0123456789".repeat(VALUE_MB * 100_000);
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

  private void useOtherProtocols(String value, Path folder) throws Exception {
    int follower = (primary() + 1) % 3;
    Node node = nodes.get(follower);
    assertThat(node.send("PUT", "/kv/http", BodyPublishers.ofString(value)).statusCode())
        .isEqualTo(201);
    expect(node.send("GET", "/kv/http").body(), value);
    try (MemdiClient client = MemdiClient.connect("memdi://127.0.0.1:" + node.respPort())) {
      Key key = Key.utf8("http");
      client.keyValues().set(key, Bytes.utf8(value)).toCompletableFuture().get();
      expect(
          client.keyValues().get(key).toCompletableFuture().get().orElseThrow().value().utf8(),
          value);
    }
    String script = "EVAL \"return redis.call('mget', 'http', 'http', 'http')\" 1 http";
    at(follower, "EVAL", client -> expectBulks(client, script, "*3\r\n", 3, value));
    String file = folder.resolve("backup").toString();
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
      if (node.metric("memdi_raft_role{keyspace=\"default\"") == cluster.shards() * 4L
          && node.metric("memdi_raft_role{keyspace=\"cache\"") == 4) {
        return Optional.empty();
      }
    }
    return Optional.of("they have not");
  }

  private int primary() {
    try (RawRespClient client = new RawRespClient(nodes.getFirst().respPort())) {
      String address = client.call("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "mymaster");
      List<Integer> ports = nodes.stream().map(Node::respPort).toList();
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
    try (RawRespClient client = new RawRespClient(nodes.get(node % 3).respPort())) {
      expect(client.call("CLIENT", "KEYSPACE", keyspace), "+OK");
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

  private static void expect(String reply, String expected) {
    assertThat(reply.equals(expected)).as("the reply %.200s", reply).isTrue();
  }
}
