package dev.memdi.multijvm;

import static dev.memdi.multijvm.CrowdGenerator.GET;
import static dev.memdi.multijvm.CrowdGenerator.HYBRID;
import static dev.memdi.multijvm.CrowdGenerator.KEYS;
import static dev.memdi.multijvm.CrowdGenerator.MGET;
import static dev.memdi.multijvm.CrowdGenerator.PAGE;
import static dev.memdi.multijvm.CrowdGenerator.PUBLISH;
import static dev.memdi.multijvm.CrowdGenerator.SEARCH;
import static dev.memdi.multijvm.CrowdGenerator.SET;
import static dev.memdi.multijvm.CrowdGenerator.SET_OWN;
import static dev.memdi.multijvm.CrowdGenerator.SUBSCRIBE;
import static dev.memdi.multijvm.CrowdSocket.OK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.memdi.multijvm.Crowd.Form;
import dev.memdi.multijvm.Crowd.Group;
import dev.memdi.multijvm.Crowd.Layout;
import dev.memdi.multijvm.Crowd.Protocol;
import dev.memdi.multijvm.Crowd.Reading;
import dev.memdi.multijvm.CrowdCall.Data;
import dev.memdi.multijvm.CrowdCall.Template;
import dev.memdi.multijvm.CrowdCluster.Shape;
import dev.memdi.testing.TestProfile;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.function.ThrowingConsumer;

/**
 * Nodes with small heaps serve one {@link Crowd} after another, without a restart. {@link CrowdRun}
 * has the checks after each crowd, and docs/internals/verification.md the system properties. Tests
 * of the same order share their nodes.
 */
@Tag("long")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class CrowdsIT {
  private static final int MIB = 1 << 20;
  private static final String HEAP = System.getProperty("crowd.heap", "256m");
  private static final int HEAP_MIB =
      Integer.parseInt(HEAP.replaceFirst("[mg]$", "")) * (HEAP.endsWith("g") ? 1024 : 1);

  private static final Shape DEFAULT_NODES = new Shape(3, HEAP_MIB, false);
  private static final Shape THREE_NODES = new Shape(3, HEAP_MIB, true);
  private static final Shape ONE_NODE = new Shape(1, HEAP_MIB, true);
  private static final Shape LARGER_NODE = new Shape(1, 512, true);

  /** Only ends a wait that would never end. */
  private static final Duration UNTIL_ANSWERED = Duration.ofMinutes(3);

  private static Optional<CrowdCluster> running = Optional.empty();

  private String test = "";

  @BeforeEach
  void noteName(TestInfo info) {
    test = info.getTestMethod().orElseThrow().getName();
  }

  @AfterAll
  static void stopNodes() throws IOException {
    stop(false);
  }

  @Order(1)
  @Test
  void concurrentLargeWritesAllSucceed() throws Exception {
    Group writers = Group.of(150, SET, MIB).times(2);
    assertAnswers(THREE_NODES, Crowd.of(Layout.ONE_SHARD_IN_MEMORY, 54, writers), 300, OK);
  }

  @Order(1)
  @Test
  void concurrentLargeWritesOverGrpcEndNoNode() throws Exception {
    Crowd crowd =
        Crowd.of(Layout.ONE_SHARD_IN_MEMORY, 54, Group.of(150, SET, MIB).over(Protocol.GRPC));
    on(
        THREE_NODES,
        test,
        nodes -> CrowdRun.serve(nodes, test, crowd.atOneNode(), Duration.ofSeconds(8)));
  }

  @Order(1)
  @Test
  void concurrentCopiesSucceedOrFindTheNodesFull() throws Exception {
    Group copiers = Group.of(60, new Template(Data.STRING, "COPY <data> <own>"), 8 * MIB);
    assertAnswers(THREE_NODES, Crowd.of(Layout.ONE_SHARD_IN_MEMORY, 0, copiers), 60, OK, "OOM");
  }

  /** Each of these has ended a node. */
  @Order(1)
  @TestFactory
  Stream<DynamicTest> nodesSurviveKnownCrowds() {
    Template copy = new Template(Data.STRING, "COPY <data> <own> REPLACE");
    Template getex = new Template(Data.STRING, "GETEX <data> EX 9999");
    Template union = new Template(Data.SET, "SUNIONSTORE <own> <data>");
    return Stream.of(
            Crowd.of(
                Layout.ONE_SHARD_IN_MEMORY,
                55,
                Group.of(100, copy, 4_190_000).over(Protocol.JAVA),
                Group.of(25, getex, 15 * MIB).over(Protocol.JAVA)),
            Crowd.of(
                    Layout.EIGHT_SHARDS_IN_MEMORY,
                    9,
                    Group.of(60, new Template(Data.NONE, "SADD <own> <value>"), 3_100_000).times(3))
                .with(Crowd.Event.PAUSED_FOLLOWER),
            Crowd.of(
                    Layout.ONE_SHARD_IN_MEMORY,
                    80,
                    Group.of(500, PUBLISH, 100).in(Form.PIPELINE, 100).times(5),
                    Group.of(200, SUBSCRIBE, 0))
                .atOneNode(),
            Crowd.of(
                Layout.ONE_SHARD_IN_MEMORY,
                55,
                Group.of(300, union, 16_000).in(Form.SCRIPT, 50).times(30),
                Group.of(100, getex, 1_000_000).times(30)),
            Crowd.of(
                Layout.ONE_SHARD_ON_DISK,
                100,
                Group.of(60, GET, 1_000_000).in(Form.SCRIPT, 17).times(5)),
            Crowd.of(
                    Layout.ONE_SHARD_IN_MEMORY,
                    60,
                    Group.of(300, PAGE, 2_000_000).over(Protocol.HTTP),
                    Group.of(30, PAGE, 2_000_000).over(Protocol.GRPC))
                .atOneNode(),
            Crowd.of(
                Layout.LEADERLESS_IN_MEMORY,
                100,
                Group.of(1000, GET, 62_000).over(Protocol.HTTP).times(2).thatRead(Reading.NEVER)),
            Crowd.of(
                    Layout.LEADERLESS_ON_DISK,
                    55,
                    Group.of(87, getex, 1_000_000).times(8),
                    Group.of(100, SET, 2 * MIB).times(5))
                .with(Crowd.Event.PAUSED_FOLLOWER))
        .map(crowd ->
            dynamicTest(
                crowd.toString(),
                () ->
                    on(
                        THREE_NODES,
                        crowd.toString(),
                        nodes -> CrowdRun.serve(nodes, test, crowd, Duration.ofSeconds(7)))));
  }

  @Order(1)
  @Test
  void largestWritesOfAllProtocolsEndNoNode() throws Exception {
    int bytes = 11_000_000; // about the most that memdi.limits.command-memory admits at this fill
    Crowd crowd =
        Crowd.of(
            Layout.EIGHT_SHARDS_ON_DISK,
            67,
            Group.of(3, SET, 16_000_000),
            Group.of(3, SET, bytes),
            Group.of(3, SET, bytes).over(Protocol.HTTP),
            Group.of(3, SET, bytes).over(Protocol.GRPC),
            Group.of(3, SET, bytes).over(Protocol.JAVA),
            Group.of(3, new Template(Data.NONE, "ZINCRBY <own> 1 <value>"), 6_800_000),
            Group.of(3, new Template(Data.NONE, "MSET <key> <half> <own> <half>"), 6_700_000));
    on(THREE_NODES, test, nodes -> CrowdRun.serve(nodes, test, crowd, Duration.ofSeconds(15)));
  }

  @Order(1)
  @Test
  void readersAreServedBesideClientsThatNeverRead() throws Exception {
    Crowd crowd =
        Crowd.of(
            Layout.ONE_SHARD_IN_MEMORY,
            60,
            Group.of(200, GET, MIB).thatRead(Reading.NEVER),
            Group.of(8, GET, 8 * MIB).over(Protocol.HTTP).thatRead(Reading.NEVER),
            Group.of(20, SUBSCRIBE, 0).thatRead(Reading.NEVER),
            Group.of(1, PUBLISH, 100_000).times(200),
            Group.of(20, GET, 8 * MIB),
            Group.of(1, GET, 200_000).in(Form.PIPELINE, 1000),
            Group.of(50, new Template(Data.LIST, "LRANGE <data> 0 -1"), 5_000_000));
    assertAnswers(THREE_NODES, crowd.atOneNode(), 1270, OK);

    StringBuilder logs = new StringBuilder();
    long disconnects = 0;
    for (Node node : running.orElseThrow().nodes) {
      logs.append(node.said());
      disconnects += CrowdCluster.metric(node, "memdi_client_memory_disconnects_total");
    }
    assertThat(disconnects).isPositive();
    assertThat(logs)
        .contains("disconnected the slow Redis client", "disconnected the slow HTTP client");
  }

  @Order(1)
  @Test
  void watchersOfLargeWritesEndNoNode() throws Exception {
    Template watch = new Template(Data.NONE, CrowdCall.WATCH_CHANGES);
    Crowd crowd =
        Crowd.of(
            Layout.EIGHT_SHARDS_IN_MEMORY,
            60,
            Group.of(150, watch, 0).over(Protocol.HTTP),
            Group.of(150, watch, 0).over(Protocol.HTTP).thatRead(Reading.NEVER),
            Group.of(2, SET, MIB).times(20));
    on(
        THREE_NODES,
        test,
        nodes -> CrowdRun.serve(nodes, test, crowd.atOneNode(), Duration.ofSeconds(8)));
  }

  @Order(1)
  @Test
  void largeRepliesOfWritesAndScriptsAreServed() throws Exception {
    Template getEx = new Template(Data.STRING, "GETEX <data> EX 9999");
    Template publish =
        new Template(
            Data.STRING,
            "EVAL return(redis.call('publish','news',redis.call('get',KEYS[1]))) 1 <data>");
    Crowd crowd =
        Crowd.of(
            Layout.EIGHT_SHARDS_IN_MEMORY,
            60,
            Group.of(20, getEx, 8 * MIB),
            Group.of(100, getEx, MIB).in(Form.MULTI, 1),
            Group.of(100, getEx, MIB).in(Form.SCRIPT, 1),
            Group.of(50, publish, MIB).in(Form.PIPELINE, 5));
    assertAnswers(THREE_NODES, crowd.atOneNode(), 470, OK);
  }

  @Order(1)
  @Test
  void readsOfSeveralShardsAndListsOfKeysAreServed() throws Exception {
    for (Group readers : List.of(Group.of(200, MGET, 3_200_000), Group.of(60, KEYS, 4_000_000))) {
      Crowd crowd = Crowd.of(Layout.EIGHT_SHARDS_IN_MEMORY, 60, readers);
      assertAnswers(THREE_NODES, crowd.atOneNode(), readers.clients(), OK);
    }

    Group[] fewer = {Group.of(20, MGET, 10 * MIB), Group.of(40, KEYS, 200_000)};
    assertAnswers(THREE_NODES, Crowd.of(Layout.LEADERLESS_IN_MEMORY, 60, fewer), 60, OK);
  }

  @Order(1)
  @Test
  void readersOfLeaderlessKeyspacesAreServed() throws Exception {
    Group[] readers = {
      Group.of(200, GET, MIB),
      Group.of(20, GET, 8 * MIB),
      Group.of(100, new Template(Data.STRING, "GETEX <data> EX 9999"), MIB)
    };
    for (Layout layout : List.of(Layout.LEADERLESS_IN_MEMORY, Layout.LEADERLESS_WITH_ONE_COPY)) {
      assertAnswers(THREE_NODES, Crowd.of(layout, 0, readers).atOneNode(), 320, OK);
    }
  }

  @Order(2)
  @Test
  void thousandSmallWritesSucceedOrFindTheNodeFull() throws Exception {
    Group writers = Group.of(1000, SET_OWN, 50_000);
    assertAnswers(ONE_NODE, Crowd.of(Layout.ONE_SHARD_IN_MEMORY, 80, writers), 1000, OK, "OOM");
  }

  @Order(2)
  @Test
  void searchesInTransactionsAllSucceed() throws Exception {
    Group searchers = Group.of(20, SEARCH, 5_000_000).in(Form.MULTI, 40);
    assertAnswers(ONE_NODE, Crowd.of(Layout.ONE_SHARD_IN_MEMORY, 0, searchers), 20, OK);
  }

  @Order(2)
  @Test
  void hybridSearchesAllSucceed() throws Exception {
    Group searchers = Group.of(100, HYBRID, 5_000_000);
    assertAnswers(ONE_NODE, Crowd.of(Layout.EIGHT_SHARDS_IN_MEMORY, 0, searchers), 100, OK);
  }

  /** Leaves its node full, so the next test has another one. */
  @Order(3)
  @Test
  void fullNodeTakesNoWriteWhileItRebuildsItsIndex() throws Exception {
    on(ONE_NODE, test, FullRestart::assertNoWriteTakesTheMemoryOfTheIndex);
    stop(false);
  }

  /** Runs first on its node, where no other HTTP client has a connection. */
  @Order(4)
  @Test
  void healthChecksAreAnsweredAtTheLimitOfHttpConnections() throws Exception {
    withConnections(connections -> {
      Node node = running.orElseThrow().nodes.getFirst();
      assertThat(connections.get(1024, "/watch")).containsOnly(200);
      CrowdSocket.probe(node, "/health/live");
      assertThat(connections.get(10_000 - 1024, "/kv/absent")).containsOnly(404);
      assertThat(connections.get(8, "/kv/absent")).containsOnly(503);
      CrowdSocket.probe(node, "/health/live");
      CrowdSocket.probe(node, "/metrics");
    });
  }

  @Order(5)
  @Test
  void thousandWorkersBlockOnHundredQueues() throws Exception {
    withConnections(connections -> connections.assertWorkersGetJobs(1000, 100));
  }

  @Order(5)
  @Test
  void subscribersKeepThousandsOfChannels() throws Exception {
    withConnections(connections -> connections.assertSubscribersGetMessages(30, 5000));
  }

  @Order(5)
  @Test
  void trackedKeysStayValidWithoutWrites() throws Exception {
    withConnections(connections -> connections.assertCachesStayValid(40, 5000));
  }

  @Order(6)
  @TestFactory
  Stream<DynamicTest> nodesSurviveRandomCrowds() {
    long first = Long.getLong("crowd.seed", TestProfile.firstSeed());
    long minutes = Long.getLong("crowd.minutes", 0);
    long count =
        Long.getLong("crowd.count", minutes > 0 ? Long.MAX_VALUE : TestProfile.size(4, 30));
    long end = System.nanoTime() + Duration.ofMinutes(minutes).toNanos();
    String listed = System.getProperty("crowd.seeds", "");
    AtomicBoolean failed = new AtomicBoolean();
    LongStream seeds =
        listed.isEmpty()
            ? LongStream.iterate(first, seed -> seed + 1).limit(count)
            : Stream.of(listed.split(",")).mapToLong(Long::parseLong);
    return seeds
        .takeWhile(_ -> minutes == 0 || System.nanoTime() < end)
        .takeWhile(_ -> !failed.get() || Boolean.getBoolean("crowd.keep-going"))
        .mapToObj(seed ->
            dynamicTest(
                "seed " + seed,
                () -> {
                  boolean failedEarlier = failed.getAndSet(true);
                  serve(seed);
                  failed.set(failedEarlier);
                }));
  }

  private static void serve(long seed) throws Exception {
    Crowd crowd = CrowdGenerator.draw(seed, (long) HEAP_MIB * MIB);
    Duration time = Duration.ofSeconds(Math.round(7 * Math.sqrt(HEAP_MIB / 256.0)));
    String what =
        ("seed %d (%s). To repeat it, run CrowdsIT#nodesSurviveRandomCrowds with -Dcrowd.seed=%d"
                + " -Dcrowd.count=1 -Dcrowd.heap=%s -Dtest.loops=%d")
            .formatted(seed, crowd, seed, HEAP, CrowdCluster.LOOPS);
    on(DEFAULT_NODES, what, nodes -> CrowdRun.serve(nodes, "seed " + seed, crowd, time));
  }

  private void assertAnswers(Shape shape, Crowd crowd, int count, String... kinds)
      throws Exception {
    on(
        shape,
        test + " (" + crowd + ")",
        nodes -> {
          CrowdAnswers answers = CrowdRun.serve(nodes, test, crowd, UNTIL_ANSWERED);
          assertThat(answers.counts().keySet()).as("%s", answers).isSubsetOf(kinds);
          assertThat(answers.counts().values().stream().mapToInt(n -> n).sum()).isEqualTo(count);
        });
  }

  private void withConnections(ThrowingConsumer<ManyConnections> use) throws Exception {
    on(
        LARGER_NODE,
        test,
        nodes -> {
          try (ManyConnections connections = new ManyConnections(nodes.nodes.getFirst())) {
            use.accept(connections);
          }
          nodes.assertRecovered();
        });
  }

  /**
   * Uses the running nodes if they have that shape. After a failure, the next test gets new ones.
   */
  private static void on(Shape shape, String what, ThrowingConsumer<CrowdCluster> use)
      throws IOException {
    boolean fresh = running.filter(cluster -> cluster.shape.equals(shape)).isEmpty();
    if (fresh) {
      stop(false);
      running = Optional.of(new CrowdCluster(shape));
    }
    CrowdCluster cluster = running.orElseThrow();
    try {
      if (fresh) {
        cluster.start();
      }
      use.accept(cluster);
      cluster.assertAlive();
    } catch (Throwable failure) {
      String reason = failure.toString();
      try {
        cluster.assertAlive();
      } catch (AssertionError ended) {
        reason = ended.getMessage(); // other failures follow from it
      } finally {
        stop(true);
      }
      throw new AssertionError(
          "%s%nin %s%nThe logs are in %s".formatted(reason, what, cluster.folder()), failure);
    }
  }

  private static void stop(boolean failed) throws IOException {
    if (running.isPresent()) {
      CrowdCluster cluster = running.get();
      running = Optional.empty();
      cluster.stop(failed);
    }
  }
}
