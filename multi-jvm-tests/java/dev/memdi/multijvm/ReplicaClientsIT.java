package dev.memdi.multijvm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.memdi.Ports;
import dev.memdi.clients.NpmPrograms;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.testing.Await;
import io.lettuce.core.ReadFrom;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.sync.RedisCommands;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.masterreplica.MasterReplica;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import redis.clients.jedis.Jedis;

/** Sentinels list the replica ports of three nodes, and real libraries read from them. */
@Tag("long")
class ReplicaClientsIT {
  private static final String HOST = "127.0.0.1";
  private static final List<String> LIBRARIES = List.of("ioredis", "node-redis", "lettuce");

  private static final List<Integer> sentinels = new ArrayList<>();
  private static final List<Integer> replicas = new ArrayList<>();
  private static final List<Node> nodes = new ArrayList<>();

  @RegisterExtension
  static final RealCluster CLUSTER = RealCluster.direct(2).preparing(ReplicaClientsIT::prepare);

  private final List<Integer> running = new ArrayList<>(List.of(0, 1, 2));
  private int writes;

  private static void prepare(Node node) {
    if (nodes.size() == 3) { // after a failed test, the next one gets a new cluster
      List.of(nodes, sentinels, replicas).forEach(List::clear);
    }
    nodes.add(node);
    sentinels.add(Ports.free());
    replicas.add(Ports.free());
    node.serveResp();
    node.set("memdi.node.sentinel.enabled", "on");
    node.set("memdi.node.sentinel.port", sentinels.getLast());
    node.set("memdi.node.resp-replica.enabled", "on");
    node.set("memdi.node.resp-replica.port", replicas.getLast());
  }

  private static int port(int node) {
    return nodes.get(node).respPort();
  }

  @Test
  void sentinelsListAndAnnounceTheReplicaPortsOfAllButThePrimary() throws Exception {
    int before = awaitAgreement();
    try (RawRespClient sentinel = new RawRespClient(sentinels.get(before));
        RawRespClient onSentinelPort = new RawRespClient(sentinels.get(before));
        RawRespClient onRedisPort = new RawRespClient(port(before));
        RawRespClient replica = new RawRespClient(replicas.get(before))) {
      assertThat(sentinel.call("SENTINEL", "MASTER", "mymaster")).contains("num-slaves, 2");
      assertThat(sentinel.call("INFO")).contains("slaves=2");
      List<RawRespClient> listeners = List.of(onSentinelPort, onRedisPort);
      listeners.forEach(listener -> listener.call("SUBSCRIBE", "+slave", "+sdown"));

      assertThat(sentinel.call("SENTINEL", "FAILOVER", "mymaster")).isEqualTo("+OK");

      int now = awaitAgreement();
      assertThat(replica.call("ROLE"))
          .isEqualTo("[slave, %s, :%d, connected, :0]".formatted(HOST, port(now)));
      listeners.forEach(listener -> awaitEvent(listener, "+slave", before, now));
      int third = 3 - before - now;
      nodes.get(third).terminate();
      listeners.forEach(listener -> awaitEvent(listener, "+sdown", third, now));
      nodes.get(third).start();
    }
  }

  private void awaitEvent(RawRespClient listener, String event, int replica, int primary) {
    String expected =
        "[message, %s, slave %2$s:%3$d %2$s %3$d @ mymaster %2$s %4$d]"
            .formatted(event, HOST, replicas.get(replica), port(primary));
    Await.value(expected, listener::read, expected::equals);
  }

  @Test
  void librariesReadTheLatestWriteFromReplicasAlsoAfterTheirNodeHasGone() throws Exception {
    assumeTrue(
        NpmPrograms.install(), "there is no Node.js, or no package: see target/node/npm.log");
    int primary = awaitAgreement();
    List<String> arguments = new ArrayList<>(List.of("replicas.mjs"));
    sentinels.forEach(port -> arguments.add(port.toString()));
    Process javaScript =
        NpmPrograms.node(arguments).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    RedisURI.Builder uri = RedisURI.builder().withSentinelMasterId("mymaster");
    sentinels.forEach(port -> uri.withSentinel(HOST, port));
    uri.withClientName("lettuce").withTimeout(Duration.ofSeconds(20));
    try (RedisClient client = RedisClient.create();
        var lettuce = MasterReplica.connect(client, StringCodec.UTF8, uri.build())) {
      lettuce.setReadFrom(ReadFrom.REPLICA);
      for (int i = 0; i < 20; i++) {
        readAfterWrite(lettuce.sync(), javaScript);
      }
      assertAllReadAtReplicaPorts(primary);

      // each library must leave a node, whichever replica it has chosen
      for (int node : List.of((primary + 1) % 3, (primary + 2) % 3)) {
        nodes.get(node).kill();
        running.remove((Integer) node);
        int current = awaitAgreement();
        Await.success(
            "reads without node " + node,
            () -> {
              readAfterWrite(lettuce.sync(), javaScript);
              assertAllReadAtReplicaPorts(current);
              return true;
            });
        nodes.get(node).start();
        CLUSTER.awaitWhole();
        running.add(node);
        var _ = awaitAgreement();
      }
    } finally {
      javaScript.destroyForcibly().waitFor();
    }
  }

  private void readAfterWrite(RedisCommands<String, String> lettuce, Process javaScript) {
    String value = "" + ++writes;
    lettuce.set("k", value);
    assertThat(lettuce.get("k")).isEqualTo(value);
    try {
      javaScript.outputWriter(UTF_8).append("k\n").flush();
      assertThat(javaScript.inputReader(UTF_8).readLine()).isEqualTo(value + " " + value);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void assertAllReadAtReplicaPorts(int primary) {
    try (Jedis redis = new Jedis(HOST, port(primary), 30_000)) {
      List<String> readers =
          redis.clientList().lines().filter(line -> line.contains(" cmd=get ")).toList();
      assertThat(readers)
          .allMatch(line ->
              replicas.stream().anyMatch(port -> line.contains("laddr=" + HOST + ":" + port)));
      LIBRARIES.forEach(name -> assertThat(readers).anyMatch(it -> it.contains(" name=" + name)));
    }
  }

  /** Returns the primary, once all Sentinels name it, and list the other running nodes as up. */
  private int awaitAgreement() {
    return Await.success(
        "one primary with its replicas",
        () -> {
          Set<Integer> named = running.stream().map(this::primaryAt).collect(Collectors.toSet());
          assertThat(named).hasSize(1);
          return named.iterator().next();
        });
  }

  private int primaryAt(int node) {
    try (Jedis sentinel = new Jedis(HOST, sentinels.get(node))) {
      String port = sentinel.sentinelGetMasterAddrByName("mymaster").getLast();
      int primary =
          running.stream().filter(it -> port.equals("" + port(it))).findFirst().orElseThrow();
      assertThat(sentinel.sentinelReplicas("mymaster"))
          .filteredOn(fields -> "slave".equals(fields.get("flags")))
          .allSatisfy(fields ->
              assertThat(fields)
                  .containsEntry("master-port", port)
                  .containsEntry("master-link-status", "ok"))
          .extracting(fields -> fields.get("port"))
          .containsExactlyInAnyOrderElementsOf(
              running.stream()
                  .filter(it -> it != primary)
                  .map(it -> "" + replicas.get(it))
                  .toList());
      return primary;
    }
  }
}
