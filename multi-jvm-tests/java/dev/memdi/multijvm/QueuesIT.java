package dev.memdi.multijvm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.Ports;
import dev.memdi.api.HashSlot;
import dev.memdi.api.Key;
import dev.memdi.testing.Await;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.StreamEntryID;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.params.XReadGroupParams;

/** Producers and blocking consumers with default settings, while leaders are killed. */
@Tag("long")
class QueuesIT {
  private static final int SHARDS = 8;

  private static final Path JOBS =
      Path.of("src/test/resources/dev/memdi/multijvm/sidekiq-jobs.rb").toAbsolutePath();
  private static final Map<Node, Integer> PORTS = new HashMap<>();

  @RegisterExtension
  static final RealCluster CLUSTER = RealCluster.direct(SHARDS).preparing(QueuesIT::prepare);

  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final List<Jedis> connections = new ArrayList<>();
  private final List<Process> processes = new ArrayList<>();

  private static void prepare(Node node) {
    PORTS.put(node, Ports.free());
    node.set("memdi.node.resp.enabled", "on");
    node.set("memdi.node.resp.port", PORTS.get(node));
  }

  @AfterEach
  void stop() {
    processes.forEach(Process::destroyForcibly);
    threads.shutdownNow();
    connections.forEach(Jedis::close);
  }

  private Jedis connect(Node node) {
    connections.add(new Jedis("127.0.0.1", PORTS.get(node), 120_000));
    return connections.getLast();
  }

  private static Node leaderOf(String key) {
    return CLUSTER.awaitLeader(
        HashSlot.shardOf(HashSlot.of(Key.utf8(key)), SHARDS), CLUSTER.nodes());
  }

  private static void restart(Node node) throws IOException {
    node.start();
    CLUSTER.awaitWhole();
  }

  @Test
  void noAcknowledgedElementIsLostOrHandedOutTwice() throws Exception {
    for (int round = 0; round < 2; round++) {
      String list = "list{" + round + "}";
      String stream = "stream{" + round + "}";
      Node leader = leaderOf(list);
      Queue<String> acknowledged = new ConcurrentLinkedQueue<>();
      Queue<String> received = new ConcurrentLinkedQueue<>();
      AtomicBoolean producing = new AtomicBoolean(true);
      connect(leader).xgroupCreate(stream, "g", new StreamEntryID(), true);
      List<Future<?>> producers = new ArrayList<>();
      List<Future<?>> consumers = new ArrayList<>();
      for (Node node : CLUSTER.without(leader)) {
        consumers.add(consume(node, received, redis -> redis.blpop(0, list)));
        consumers.add(consume(node, received, redis -> redis.brpop(1, list)));
        consumers.add(consume(node, received, redis -> readGroup(redis, node.name(), stream)));
        Jedis redis = connect(node);
        producers.add(
            threads.submit(() -> {
              for (int i = 0; producing.get(); i++) {
                produce(redis, i % 2 == 0 ? list : stream, "#" + node.name() + i, acknowledged);
              }
            }));
      }
      Await.that("elements before the kill", () -> received.size() > 300);
      leader.kill();
      int atKill = acknowledged.size();
      Await.that("elements after the kill", () -> acknowledged.size() > atKill + 300);
      producing.set(false);
      for (Future<?> producer : producers) {
        producer.get();
      }
      Await.value("all elements", () -> missing(acknowledged, received), List::isEmpty);
      assertThat(received).doesNotHaveDuplicates();
      assertThat(consumers).as("no consumer has got an error").noneMatch(Future::isDone);
      restart(leader);
    }
  }

  private static List<String> missing(Collection<String> wanted, Collection<String> found) {
    var known = new HashSet<>(found);
    return wanted.stream().filter(element -> !known.contains(element)).toList();
  }

  private static void produce(Jedis redis, String key, String element, Queue<String> acknowledged) {
    try {
      if (key.startsWith("list")) {
        redis.rpush(key, element);
      } else {
        redis.xadd(key, StreamEntryID.NEW_ENTRY, Map.of("f", element));
      }
      acknowledged.add(element);
    } catch (JedisDataException e) { // the failover was slower than the request's timeout
      assertThat(e.getMessage()).containsAnyOf("UNKNOWN", "TRYAGAIN", "CLUSTERDOWN");
    }
  }

  private static List<String> readGroup(Jedis redis, String consumer, String stream) {
    return redis
        .xreadGroup(
            "g",
            consumer,
            XReadGroupParams.xReadGroupParams().count(1).block(0),
            Map.of(stream, StreamEntryID.XREADGROUP_UNDELIVERED_ENTRY))
        .getFirst()
        .getValue()
        .stream()
        .map(entry -> entry.getFields().get("f"))
        .toList();
  }

  /** The consumer continues until the test ends. */
  private Future<?> consume(Node node, Queue<String> into, Function<Jedis, List<String>> take) {
    Jedis redis = connect(node);
    return threads.submit(() -> {
      while (!Thread.interrupted()) {
        List<String> taken = take.apply(redis);
        if (taken != null) {
          taken.stream().filter(word -> word.startsWith("#")).forEach(into::add);
        }
      }
    });
  }

  @Test
  void aNodeThatStopsClosesTheConnectionsOfWaitersWhichTakeNothing() throws Exception {
    Node leader = leaderOf("left");
    Node stopping = CLUSTER.without(leader).getFirst();
    Jedis waiter = connect(stopping);
    Future<?> popped = threads.submit(() -> waiter.blpop(0, "left"));
    Await.until(
        "the client waits",
        () -> Await.unless(stopping.metric("memdi_blocked_clients") == 1, "it is not counted"));
    stopping.terminate();
    assertThatThrownBy(popped::get).hasCauseInstanceOf(JedisConnectionException.class);
    Jedis other = connect(leader);
    other.rpush("left", "kept");
    assertThat(other.lpop("left")).isEqualTo("kept");
    restart(stopping);
  }

  @Test
  void sidekiqDoesEachJobOnce() throws Exception {
    Node leader = CLUSTER.awaitLeader(0, CLUSTER.nodes()); // it coordinates commands over shards
    Node edge = CLUSTER.without(leader).getFirst();
    Jedis redis = connect(edge);
    Process sidekiq =
        ruby(edge, "sidekiq", "-c", "5", "-q", "critical", "-q", "default", "-r", JOBS.toString());
    Process client = ruby(CLUSTER.without(leader).getLast(), "ruby", JOBS.toString());
    List<String> jobs = new ArrayList<>();
    try (PrintStream toClient = new PrintStream(client.getOutputStream(), true, UTF_8)) {
      enqueue(toClient, jobs, 50);
      Await.that("the first jobs", () -> redis.llen("performed") >= jobs.size());
      enqueue(toClient, jobs, 500);
      Await.that("further jobs", () -> redis.llen("performed") > 100);
      leader.kill();
      enqueue(toClient, jobs, 50);
    }
    assertThat(client.waitFor()).as(said("ruby")).isZero();
    Await.that("all jobs", () -> redis.llen("performed") >= jobs.size());
    Await.that("a heartbeat", () -> ("" + jobs.size()).equals(redis.get("stat:processed")));
    assertThat(redis.smembers("processes")).hasSize(1).allMatch(it -> redis.hexists(it, "beat"));
    sidekiq.destroy();
    assertThat(sidekiq.waitFor()).isZero();
    assertThat(redis.lrange("performed", 0, -1)).containsExactlyInAnyOrderElementsOf(jobs);
    assertThat(said("sidekiq")).doesNotContain("ERROR", "maxmemory");
    restart(leader);
  }

  private static void enqueue(PrintStream toClient, List<String> jobs, int count) {
    for (int i = 0; i < count; i++) {
      jobs.add(List.of("later", "urgent", "now", "now", "now").get(i % 5) + jobs.size());
      toClient.println(jobs.getLast());
    }
  }

  private Process ruby(Node edge, String... command) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(CLUSTER.logs().resolve(command[0] + ".txt").toFile());
    builder.environment().remove("REDIS_PROVIDER");
    builder.environment().put("REDIS_URL", "redis://127.0.0.1:" + PORTS.get(edge));
    processes.add(builder.start());
    return processes.getLast();
  }

  private static String said(String program) throws IOException {
    return Files.readString(CLUSTER.logs().resolve(program + ".txt"));
  }
}
