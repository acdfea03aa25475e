package dev.memdi.multijvm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.Ports;
import dev.memdi.clients.NpmPrograms;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.testing.Await;
import dev.memdi.testing.TestProfile;
import io.lettuce.core.ReadFrom;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisException;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.sync.RedisCommands;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.masterreplica.MasterReplica;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import redis.clients.jedis.Jedis;

/**
 * Real client libraries on one cluster of eight shards. Those with queues, scripts, searches and
 * gRPC share the kills of the primary. Others read from the replica ports that Sentinels list.
 */
@Tag("long")
@Tag("programs")
class ClientLibrariesIT {
  private static final String HOST = "127.0.0.1";
  private static final List<String> LIBRARIES = List.of("ioredis", "node-redis", "lettuce");
  private static final Map<Node, Integer> SENTINELS = new ConcurrentHashMap<>();
  private static final Map<Node, Integer> REPLICAS = new ConcurrentHashMap<>();
  private static final Map<Node, Integer> GRPC = new ConcurrentHashMap<>();

  @RegisterExtension
  static final RealCluster CLUSTER =
      RealCluster.direct(8)
          .with("memdi.raft.suspect-after.min", "8s")
          .with("memdi.raft.suspect-after.max", "9s")
          .with("memdi.requests.timeout", "30s")
          .preparing(node -> {
            node.serveResp();
            serve(node, "sentinel", SENTINELS);
            serve(node, "resp-replica", REPLICAS);
            serve(node, "grpc", GRPC);
          });

  private final List<KillWorkload> workloads = new ArrayList<>();
  private int writes;

  private static void serve(Node node, String edge, Map<Node, Integer> ports) {
    ports.put(node, Ports.free());
    node.set("memdi.node.%s.enabled".formatted(edge), "on");
    node.set("memdi.node.%s.port".formatted(edge), ports.get(node));
  }

  @BeforeAll
  static void install() throws Exception {
    NpmPrograms.require();
  }

  @AfterEach
  void closeWorkloads() {
    workloads.forEach(KillWorkload::close);
    workloads.clear();
  }

  /**
   * The primary leads all shards, and coordinates commands over several. LangGraph's store writes a
   * duplicate whenever a search lags or fails. From the second round on, it updates the same items,
   * also through the node that was restarted.
   */
  @Test
  void librariesLoseAndDoubleNothingWhenThePrimaryIsKilled() throws Exception {
    try (ReadmeQueue readme = new ReadmeQueue(CLUSTER.nodes(), CLUSTER.logs())) {
      for (int round = 0; round < TestProfile.size(2, 3); round++) {
        Node primary = awaitGatheredLeaders();
        startWorkloads(round, primary);
        readme.awaitJobs(1);
        for (KillWorkload workload : workloads) {
          workload.awaitWork();
        }
        assertThat(CLUSTER.leads(primary, 0)).as("%s leads", primary).isTrue();

        primary.kill();

        long jobsAtKill = readme.jobs();
        for (KillWorkload workload : workloads) {
          workload.noteKill();
        }
        for (KillWorkload workload : workloads) {
          workload.check();
        }
        readme.awaitJobs(jobsAtKill + 2);
        closeWorkloads();
        primary.start();
        CLUSTER.awaitWhole();
      }
    }
  }

  /** Sidekiq comes last, so that the kill meets its backlog. */
  private void startWorkloads(int round, Node primary) throws Exception {
    List<Node> others = CLUSTER.without(primary);
    Path logs = Files.createDirectory(CLUSTER.logs().resolve("round-" + round));
    workloads.add(new QueuePrograms("" + round, others));
    workloads.add(
        new NpmWorkload("langgraph-updates.mjs", "\\d+ updates, no duplicate", others, logs));
    if (round == 0) {
      workloads.add(new NpmWorkload("bullmq.mjs", "\\d+ jobs, each performed once", others, logs));
      workloads.add(new NpmWorkload("redlock.mjs", "\\d+ locks, none held twice", others, logs));
      workloads.add(new SidekiqJobs(others, logs));
    } else if (round == 1) {
      workloads.add(new GrpcClients(CLUSTER, GRPC, primary));
    }
  }

  private static Node awaitGatheredLeaders() {
    return Await.success(
        "a primary that leads all shards",
        () -> {
          Node primary = awaitAgreement();
          for (int shard = 0; shard < CLUSTER.shards(); shard++) {
            assertThat(CLUSTER.leads(primary, shard)).as("the leader of shard %d", shard).isTrue();
          }
          return primary;
        });
  }

  @Test
  void sentinelsAnnounceReplicaPortsAndAStoppingNodeClosesItsWaiters() throws Exception {
    Node before = awaitAgreement();
    try (RawRespClient sentinel = new RawRespClient(SENTINELS.get(before));
        RawRespClient onSentinelPort = new RawRespClient(SENTINELS.get(before));
        RawRespClient onRedisPort = new RawRespClient(before.respPort());
        RawRespClient replica = new RawRespClient(REPLICAS.get(before))) {
      assertThat(sentinel.call("SENTINEL", "MASTER", "mymaster")).contains("num-slaves, 2");
      assertThat(sentinel.call("INFO")).contains("slaves=2");
      List<RawRespClient> listeners = List.of(onSentinelPort, onRedisPort);
      listeners.forEach(listener -> listener.call("SUBSCRIBE", "+slave", "+sdown"));

      assertThat(sentinel.call("SENTINEL", "FAILOVER", "mymaster")).isEqualTo("+OK");

      Node now = awaitAgreement();
      assertThat(replica.call("ROLE"))
          .isEqualTo("[slave, %s, :%d, connected, :0]".formatted(HOST, now.respPort()));
      listeners.forEach(listener -> awaitEvent(listener, "+slave", before, now));
      Node third = CLUSTER.without(before).stream().filter(it -> it != now).findAny().orElseThrow();
      stopWithAWaiterThatTakesNothing(third, now);
      listeners.forEach(listener -> awaitEvent(listener, "+sdown", third, now));
      third.start();
    }
  }

  private static void stopWithAWaiterThatTakesNothing(Node stopping, Node primary) {
    try (RawRespClient waiter = new RawRespClient(stopping.respPort());
        RawRespClient other = new RawRespClient(primary.respPort())) {
      waiter.send("BLPOP", "left", "0");
      Await.until(
          "the client waits",
          () -> Await.unless(stopping.metric("memdi_blocked_clients") == 1, "it is not counted"));
      stopping.terminate();
      assertThat(waiter.read()).isEqualTo("closed");
      assertThat(other.call("RPUSH", "left", "kept")).isEqualTo(":1");
      assertThat(other.call("LPOP", "left")).isEqualTo("kept");
    }
  }

  private void awaitEvent(RawRespClient listener, String event, Node replica, Node primary) {
    String expected =
        "[message, %s, slave %2$s:%3$d %2$s %3$d @ mymaster %2$s %4$d]"
            .formatted(event, HOST, REPLICAS.get(replica), primary.respPort());
    Await.value(expected, listener::read, expected::equals);
  }

  @Test
  void librariesReadTheLatestWriteFromReplicasAlsoAfterTheirNodeHasGone() throws Exception {
    Node primary = awaitAgreement();
    List<String> arguments = new ArrayList<>(List.of("replicas.mjs"));
    CLUSTER.nodes().forEach(node -> arguments.add(SENTINELS.get(node).toString()));
    Process javaScript =
        NpmPrograms.node(arguments).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    RedisURI.Builder uri = RedisURI.builder().withSentinelMasterId("mymaster");
    CLUSTER.nodes().forEach(node -> uri.withSentinel(HOST, SENTINELS.get(node)));
    uri.withClientName("lettuce").withTimeout(Duration.ofSeconds(20));
    try (RedisClient client = RedisClient.create();
        var lettuce = MasterReplica.connect(client, StringCodec.UTF8, uri.build())) {
      lettuce.setReadFrom(ReadFrom.REPLICA);
      for (int i = 0; i < 20; i++) {
        assertThat(readsAfterWrite(lettuce.sync(), javaScript)).as("all have read").isTrue();
      }
      // CLIENT LIST leaves out a node that answers late.
      Await.that("reads at replica ports", () -> readOnlyAtReplicaPorts(primary));

      // each library must leave a node, whichever replica it has chosen
      for (Node node : CLUSTER.without(primary)) {
        node.kill();
        Node current = awaitAgreement();
        Await.that(
            "reads without node " + node,
            () -> readsAfterWrite(lettuce.sync(), javaScript) && readOnlyAtReplicaPorts(current));
        node.start();
        CLUSTER.awaitWhole();
        var _ = awaitAgreement();
      }
    } finally {
      javaScript.destroyForcibly().waitFor();
    }
  }

  /** Returns false if a client has lost its connection. Fails if one reads an old value. */
  private boolean readsAfterWrite(RedisCommands<String, String> lettuce, Process javaScript) {
    String value = "" + ++writes;
    try {
      lettuce.set("k", value);
      assertThat(lettuce.get("k")).isEqualTo(value);
      javaScript.outputWriter(UTF_8).append("k\n").flush();
      List<String> reads = List.of(javaScript.inputReader(UTF_8).readLine().split("\t", 2));
      assertThat(reads).allMatch(read -> read.equals(value) || read.startsWith("failed: "));
      return reads.equals(List.of(value, value));
    } catch (RedisException e) {
      return false;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private boolean readOnlyAtReplicaPorts(Node primary) {
    try (Jedis redis = new Jedis(HOST, primary.respPort(), 30_000)) {
      List<String> readers =
          redis.clientList().lines().filter(line -> line.contains(" cmd=get ")).toList();
      List<String> ports =
          REPLICAS.values().stream().map(port -> "laddr=" + HOST + ":" + port).toList();
      return readers.stream().allMatch(line -> ports.stream().anyMatch(line::contains))
          && LIBRARIES.stream()
              .allMatch(name -> readers.stream().anyMatch(it -> it.contains(" name=" + name)));
    }
  }

  /** Returns the primary, once all Sentinels name it, and list the other running nodes as up. */
  private static Node awaitAgreement() {
    List<Node> running = CLUSTER.nodes().stream().filter(node -> !node.isStopped()).toList();
    return Await.success(
        "one primary with its replicas",
        () -> {
          Set<Node> named =
              running.stream().map(node -> primaryAt(node, running)).collect(Collectors.toSet());
          assertThat(named).hasSize(1);
          return named.iterator().next();
        });
  }

  private static Node primaryAt(Node node, List<Node> running) {
    try (Jedis sentinel = new Jedis(HOST, SENTINELS.get(node))) {
      String port = sentinel.sentinelGetMasterAddrByName("mymaster").getLast();
      Node primary =
          running.stream().filter(it -> port.equals("" + it.respPort())).findFirst().orElseThrow();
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
                  .map(it -> "" + REPLICAS.get(it))
                  .toList());
      return primary;
    }
  }
}
