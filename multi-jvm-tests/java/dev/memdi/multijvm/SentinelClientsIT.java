package dev.memdi.multijvm;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.memdi.Ports;
import dev.memdi.clients.NpmPrograms;
import dev.memdi.clients.RedisPy;
import dev.memdi.testing.Await;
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
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisPoolConfig;
import redis.clients.jedis.JedisSentinelPool;
import redis.clients.jedis.params.ClientKillParams;

/**
 * Libraries that are configured as in docs/failover.md continue when their own node is cut off,
 * killed or stopped. Lettuce, Jedis, ioredis and redis-py always run;
 * docs/internals/verification.md adds others.
 */
@Tag("long")
@Isolated // it demands recovery within seconds
class SentinelClientsIT {
  private static final String HOST = "127.0.0.1";
  private static final String SECRET = "a-secret-of-the-test";
  private static final String SCRIPTS = "src/test/resources/dev/memdi/multijvm/sentinel-writer";

  /** Enough writes to show that a client has settled. */
  private static final int WRITES = 100;

  /** Leaves a margin for a busy machine. The printed figures show the real times. */
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(30);

  private static final CuttableWiring WIRING = new CuttableWiring();
  private static final Map<Node, Integer> SENTINELS = new HashMap<>();

  @RegisterExtension
  static final RealCluster CLUSTER =
      RealCluster.through(WIRING, 8)
          .noticingSilence()
          .withDefaultsOn(new PlainDisks())
          .preparing(SentinelClientsIT::prepare);

  private final List<NumberWriter> writers = new ArrayList<>();
  private final List<AutoCloseable> libraries = new ArrayList<>();
  private final SoftAssertions softly = new SoftAssertions();

  private interface Fault {
    void happen(Node primary) throws Exception;
  }

  private record Mark(int number, int failures) {}

  private static void prepare(Node node) {
    SENTINELS.put(node, Ports.free());
    node.serveResp();
    node.set("memdi.node.sentinel.enabled", "on");
    node.set("memdi.node.sentinel.port", SENTINELS.get(node));
  }

  @BeforeAll
  static void install() throws Exception {
    assumeTrue(
        NpmPrograms.install(), "there is no Node.js, or no package: see target/node/npm.log");
  }

  @AfterEach
  void stop() throws Exception {
    writers.forEach(NumberWriter::stop);
    for (AutoCloseable library : libraries) {
      library.close();
    }
  }

  @Test
  void clientsContinueWhenTheirOwnNodeFails() throws Exception {
    Node first = primary();
    try (Jedis redis = new Jedis(HOST, first.respPort(), 30_000)) {
      redis.configSet("requirepass", SECRET);
    }
    CLUSTER.nodes().forEach(node -> node.authenticate("default", SECRET));
    // The worst order: the Sentinel that clients ask first fails together with their node.
    startWriters(
        Stream.concat(Stream.of(first), CLUSTER.without(first).stream())
            .map(SENTINELS::get)
            .toList());

    observe("cut", true, this::cutOff);
    observe("kill", true, this::kill);
    observe("rolling restart", false, this::restartAll);

    softly.assertAll();
  }

  private void cutOff(Node primary) {
    WIRING.isolate(primary);
    awaitWrites();
    WIRING.heal();
  }

  private void kill(Node primary) throws IOException {
    WIRING.kill(primary);
    awaitWrites();
    WIRING.start(primary);
  }

  /** Stops the clients' node whenever that has not had its turn. */
  private void restartAll(Node primary) throws IOException {
    List<Node> left = new ArrayList<>(CLUSTER.nodes());
    for (Node own = primary; !left.isEmpty(); own = primary()) {
      Node next = left.remove(Math.max(0, left.indexOf(own)));
      next.terminate();
      next.start();
      CLUSTER.awaitWhole();
      awaitWrites();
    }
  }

  private void observe(String name, boolean mayDouble, Fault fault) throws Exception {
    Node primary = gatherAtPrimary();
    Map<NumberWriter, Mark> marks = new HashMap<>();
    writers.forEach(
        writer -> marks.put(writer, new Mark(writer.acknowledged(), writer.failures())));
    fault.happen(primary);
    CLUSTER.awaitWhole();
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
    softly.assertThat(pause).as("%s: the longest pause", what).isLessThan(LONGEST_PAUSE);
    if (!mayDouble) {
      softly.assertThat(doubled).as("%s: doubled numbers", what).isZero();
    }
  }

  private void awaitWrites() {
    Map<NumberWriter, Integer> goals = new HashMap<>();
    writers.forEach(writer -> goals.put(writer, writer.acknowledged() + WRITES));
    Await.value(
        "further writes; see " + CLUSTER.logs(),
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
            redis.clientList().lines().filter(line -> line.contains(" cmd=rpush ")).toList();
        assertThat(pushing).hasSizeGreaterThanOrEqualTo(writers.size());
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

  private static Node primary() {
    return Await.success(
        "one primary",
        () -> {
          Set<String> ports = new HashSet<>();
          for (Node node : CLUSTER.nodes()) {
            try (Jedis sentinel = new Jedis(HOST, SENTINELS.get(node))) {
              ports.add(sentinel.sentinelGetMasterAddrByName("mymaster").getLast());
            }
          }
          return CLUSTER.nodes().stream()
              .filter(node -> ports.equals(Set.of("" + node.respPort())))
              .findFirst()
              .orElseThrow();
        });
  }

  private static Jedis connect(Node node) {
    Jedis redis = new Jedis(HOST, node.respPort(), 30_000);
    redis.auth(SECRET);
    return redis;
  }

  private void startWriters(List<Integer> ports) throws IOException {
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
    libraries.add(client);
    var redis = client.connect().sync();
    writers.add(NumberWriter.calling("lettuce", CLUSTER.logs(), n -> redis.rpush("lettuce", n)));
  }

  @SuppressWarnings("deprecation") // most programs and Spring Data Redis use this pool
  private void startJedis(List<Integer> ports) {
    Set<String> sentinels = ports.stream().map(port -> HOST + ":" + port).collect(toSet());
    var pool = new JedisSentinelPool("mymaster", sentinels, new JedisPoolConfig(), 7000, SECRET);
    libraries.add(pool);
    writers.add(
        NumberWriter.calling(
            "jedis",
            CLUSTER.logs(),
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
    writers.add(NumberWriter.running(name, CLUSTER.logs(), program.command(command)));
  }
}
