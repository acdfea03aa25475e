package dev.memdi.multijvm;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.clients.NpmPrograms;
import dev.memdi.clients.RedisPy;
import dev.memdi.testing.Await;
import dev.memdi.testing.TestProfile;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisPoolConfig;
import redis.clients.jedis.JedisSentinelPool;
import redis.clients.jedis.params.ClientKillParams;

/**
 * Libraries that are configured as in docs/failover.md, and push numbers through the primary.
 * Lettuce, Jedis, ioredis and redis-py always run; docs/internals/verification.md adds others.
 */
final class SentinelWriters implements AutoCloseable {
  /** The password of the default user. */
  static final String SECRET = "a-secret-of-the-test";

  private static final String HOST = "127.0.0.1";
  private static final String SCRIPTS = "src/test/resources/dev/memdi/multijvm/sentinel-writer";

  /** Enough writes to show that a client has settled. */
  private static final int WRITES = TestProfile.size(20, 100);

  /** Above the nodes' timeout of requests, as docs/failover.md demands. */
  private static final int TIMEOUT_MILLIS = 35_000;

  private final RealCluster cluster;
  private final Map<Node, Integer> sentinels;
  private final List<NumberWriter> writers = new ArrayList<>();
  private final List<Runnable> closers = new ArrayList<>();

  interface Fault {
    void happen(Node primary) throws Exception;
  }

  private record Mark(int number, int failures) {}

  SentinelWriters(RealCluster cluster, Map<Node, Integer> sentinels) {
    this.cluster = cluster;
    this.sentinels = sentinels;
  }

  @Override
  public void close() {
    writers.forEach(NumberWriter::stop);
    closers.forEach(Runnable::run);
  }

  /** All clients must continue after this fault of their node, and lose no write. */
  void observe(String name, boolean mayDouble, Fault fault) throws Exception {
    Node primary = gatherAtPrimary();
    Map<NumberWriter, Mark> marks = new HashMap<>();
    writers.forEach(
        writer -> marks.put(writer, new Mark(writer.acknowledged(), writer.failures())));
    fault.happen(primary);
    cluster.awaitWhole();
    awaitWrites();
    double load = ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage();
    System.out.printf(Locale.ROOT, "%s of node %s, load average %.1f%n", name, primary, load);
    for (NumberWriter writer : writers) {
      check(name + ", " + writer, writer, marks.get(writer), mayDouble);
    }
  }

  private void check(String what, NumberWriter writer, Mark from, boolean mayDouble) {
    int end = writer.acknowledged();
    Duration pause = writer.longestPause(from.number);
    List<Integer> stored;
    try (Jedis redis = connect(primary())) {
      stored = redis.lrange(writer.name(), 0, -1).stream().map(Integer::valueOf).toList();
    }
    List<Integer> recent = stored.stream().filter(n -> n >= from.number && n < end).toList();
    long doubled = recent.size() - recent.stream().distinct().count();
    System.out.printf(
        Locale.ROOT,
        "  %-9s longest pause %5.2f s, %5d writes, %3d errors, %d doubled%n",
        writer,
        pause.toMillis() / 1000.0,
        end - from.number,
        writer.failures() - from.failures,
        doubled);
    assertThat(stored.stream().distinct().limit(end).toList())
        .as("%s: all acknowledged numbers, in order", what)
        .isEqualTo(IntStream.range(0, end).boxed().toList());
    if (!mayDouble) {
      assertThat(doubled).as("%s: doubled numbers", what).isZero();
    }
  }

  void awaitWrites() {
    Map<NumberWriter, Integer> goals = new HashMap<>();
    writers.forEach(writer -> goals.put(writer, writer.acknowledged() + WRITES));
    Await.value(
        "further writes; see " + cluster.logs(),
        () -> writers.stream().filter(it -> it.acknowledged() < goals.get(it)).toList(),
        List::isEmpty);
  }

  /** A stall of the machine may move the primary. Some libraries then stay until they reconnect. */
  private Node gatherAtPrimary() {
    while (true) {
      awaitWrites();
      Node primary = primary();
      try (Jedis redis = connect(primary)) {
        List<String> pushing =
            Await.value(
                "a connection of each writer", // the list leaves out a node that answers late
                () -> redis.clientList().lines().filter(it -> it.contains(" cmd=rpush ")).toList(),
                found -> found.size() >= writers.size());
        String there = " laddr=%s:%d ".formatted(HOST, primary.respPort());
        List<String> strays = pushing.stream().filter(line -> !line.contains(there)).toList();
        if (strays.isEmpty()) {
          return primary;
        }
        for (String line : strays) {
          redis.clientKill(new ClientKillParams().id(line.split("[= ]", -1)[1]));
        }
      }
    }
  }

  Node primary() {
    return Await.success(
        "one primary",
        () -> {
          Set<String> ports = new HashSet<>();
          for (Node node : cluster.nodes()) {
            try (Jedis sentinel = new Jedis(HOST, sentinels.get(node))) {
              ports.add(sentinel.sentinelGetMasterAddrByName("mymaster").getLast());
            }
          }
          return cluster.nodes().stream()
              .filter(node -> ports.equals(Set.of("" + node.respPort())))
              .findFirst()
              .orElseThrow();
        });
  }

  private static Jedis connect(Node node) {
    Jedis redis = new Jedis(HOST, node.respPort(), TIMEOUT_MILLIS);
    redis.auth(SECRET);
    return redis;
  }

  /** Uses the worst order: the Sentinel that clients ask first fails together with their node. */
  void start() throws IOException {
    Node first = primary();
    List<Integer> ports =
        Stream.concat(Stream.of(first), cluster.without(first).stream())
            .map(sentinels::get)
            .toList();
    startLettuce(ports);
    startJedis(ports);
    start("ioredis", NpmPrograms.node(List.of("sentinel.mjs")), ports);
    start("redis-py", new ProcessBuilder(RedisPy.python(), SCRIPTS + ".py"), ports);
    startIfGiven("ruby", ports, ruby -> List.of(ruby, SCRIPTS + ".rb"));
    startIfGiven(
        "redisson",
        ports,
        jars ->
            List.of(
                MemdiProcess.JAVA.toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                jars + "/*",
                "multi-jvm-tests/projects/RedissonWriter.java"));
    startIfGiven("other", ports, List::of);
  }

  private void startLettuce(List<Integer> ports) {
    RedisURI.Builder uri = RedisURI.builder().withSentinelMasterId("mymaster");
    ports.forEach(port -> uri.withSentinel(HOST, port));
    RedisClient client = RedisClient.create(uri.withPassword(SECRET.toCharArray()).build());
    closers.add(client::close);
    var redis = client.connect().sync();
    writers.add(NumberWriter.calling("lettuce", cluster.logs(), n -> redis.rpush("lettuce", n)));
  }

  @SuppressWarnings("deprecation") // most programs and Spring Data Redis use this pool
  private void startJedis(List<Integer> ports) {
    Set<String> addresses = ports.stream().map(port -> HOST + ":" + port).collect(toSet());
    var pool =
        new JedisSentinelPool("mymaster", addresses, new JedisPoolConfig(), TIMEOUT_MILLIS, SECRET);
    closers.add(pool::close);
    writers.add(
        NumberWriter.calling(
            "jedis",
            cluster.logs(),
            number -> {
              try (Jedis redis = pool.getResource()) {
                redis.rpush("jedis", number);
              }
            }));
  }

  private void startIfGiven(
      String name, List<Integer> ports, Function<String, List<String>> command) throws IOException {
    String place = System.getProperty("clients." + name);
    if (place != null) {
      start(name, new ProcessBuilder(command.apply(place)), ports);
    }
  }

  private void start(String name, ProcessBuilder program, List<Integer> ports) throws IOException {
    List<String> command = new ArrayList<>(program.command());
    command.addAll(List.of(name, SECRET));
    ports.forEach(port -> command.add(port.toString()));
    writers.add(NumberWriter.running(name, cluster.logs(), program.command(command)));
  }
}
