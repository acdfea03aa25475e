package dev.memdi.multijvm;

import static dev.memdi.multijvm.SentinelWriters.SECRET;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.Ports;
import dev.memdi.clients.NpmPrograms;
import dev.memdi.command.WireReply;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.testing.Await;
import dev.memdi.testing.TestProfile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * The two ways of docs/failover.md. Behind HAProxy in round robin, three nodes give the answers of
 * one Redis. Its clients and Sentinel clients continue when their own node fails. {@code
 * PrimarySimulationTest} limits the time of a failover.
 */
@Tag("long")
@Tag("programs")
@TestMethodOrder(OrderAnnotation.class)
class FailoverClientsIT {
  private static final CuttableWiring WIRING = new CuttableWiring();
  private static final Map<Node, Integer> SENTINELS = new HashMap<>();

  @RegisterExtension
  static final RealCluster CLUSTER =
      RealCluster.through(WIRING, 8)
          .with("memdi.requests.timeout", "30s")
          .on(new PlainDisks())
          .preparing(node -> {
            SENTINELS.put(node, Ports.free());
            node.serveResp();
            node.set("memdi.node.sentinel.enabled", "on");
            node.set("memdi.node.sentinel.port", SENTINELS.get(node));
          });

  private final Queue<AutoCloseable> opened = new ConcurrentLinkedQueue<>();
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private int port;
  private boolean hasPassword;

  /** One connection to each node, in the order of {@link RealCluster#nodes}. */
  private List<RawRespClient> three = List.of();

  @BeforeEach
  void startHaProxy() throws IOException {
    HaProxy proxy = new HaProxy(CLUSTER.nodes(), CLUSTER.logs());
    opened.add(proxy);
    port = proxy.port();
    three = connectToEach();
  }

  @AfterEach
  void stop() throws Exception {
    threads.shutdownNow();
    for (AutoCloseable each : opened) {
      each.close();
    }
  }

  @Test
  void socketIoAndBullMqCountAllTheirPeers() throws Exception {
    NpmPrograms.require();
    Path output = CLUSTER.logs().resolve("balancer.txt");
    Process program =
        NpmPrograms.node(List.of("balancer.mjs", Integer.toString(port)))
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    opened.add(program::destroyForcibly);

    Await.that("the end of the program", () -> !program.isAlive());

    assertThat(Files.readString(output))
        .isEqualTo("6 sockets, 6 acks, 2 other servers\n".repeat(3) + "6 workers\n");
  }

  /** The commands are those of Spring Session's indexed repository. */
  @Test
  void eachExpiredSessionIsReportedOnceAtEachNode() {
    String channel = "__keyevent@0__:expired";
    assertThat(at(0).call("CONFIG", "SET", "notify-keyspace-events", "Egx")).isEqualTo("+OK");
    List<RawRespClient> listeners = connectToEach();
    listeners.forEach(listener -> subscribe(listener, channel));

    List<String> events = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      String key = "spring:session:sessions:expires:" + i;
      assertThat(at(i).call("HMSET", "spring:session:sessions:" + i, "maxInactiveInterval", "1"))
          .isEqualTo("+OK");
      assertThat(at(i).call("APPEND", key, "")).isEqualTo(":0");
      assertThat(at(i).call("PEXPIRE", key, "200")).isEqualTo(":1");
      events.add(message(channel, key));
    }

    listeners.forEach(one -> assertThat(read(one, 10)).containsExactlyInAnyOrderElementsOf(events));
    assertThat(at(0).call("PUBLISH", channel, "end")).isEqualTo(":3");
    listeners.forEach(one -> assertThat(one.read()).isEqualTo(message(channel, "end")));
  }

  /** A pool gives each page of redis-py's {@code scan_iter} to any of its connections. */
  @Test
  void scansFinishWhenEachPageComesFromAnotherNode() throws Exception {
    List<String> keys = IntStream.range(0, 300).mapToObj(i -> "scanned:" + i).toList();
    var _ = at(0).pipeline(keys.stream().map(key -> List.of("SET", key, "v")).toList());

    List<Future<Set<String>>> scans = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      List<RawRespClient> pool = connectToEach();
      scans.add(threads.submit(() -> scan(pool)));
    }

    for (Future<Set<String>> scan : scans) {
      assertThat(scan.get()).containsExactlyInAnyOrderElementsOf(keys);
    }
  }

  private static Set<String> scan(List<RawRespClient> pool) {
    Set<String> found = new HashSet<>();
    String cursor = "0";
    int pages = 0;
    do {
      WireReply page = pool.get(pages++ % 3).exactly(List.of("SCAN", cursor, "MATCH", "scanned:*"));
      assertThat(page.items()).as("the page %s", page).hasSize(2);
      cursor = page.items().getFirst().text();
      page.items().getLast().items().forEach(key -> found.add(key.text()));
    } while (!cursor.equals("0"));
    assertThat(pages).isGreaterThan(3);
    return found;
  }

  @Test
  void messagesAreCountedAndArriveInOrder() {
    RawRespClient subscriber = connect();
    subscribe(subscriber, "news");
    List<String> sent = new ArrayList<>();

    for (int i = 0; i < TestProfile.size(300, 1500); i++) {
      assertThat(at(i).call("PUBLISH", "news", "plain" + i)).isEqualTo(":1");
      sent.add(message("news", "plain" + i));
    }
    String script = "redis.call('incr', KEYS[1]) return redis.call('publish', 'news', KEYS[1])";
    for (int i = 0; i < 12; i++) {
      assertThat(at(i / 4).call("EVAL", script, "1", "script" + i)).isEqualTo(":1");
      sent.add(message("news", "script" + i));
    }

    assertThat(read(subscriber, sent.size())).isEqualTo(sent);
  }

  @Test
  void aClientIdNamesOneClientAtAllNodes() {
    List<RawRespClient> targets = connectToEach();
    List<String> ids = targets.stream().map(FailoverClientsIT::id).toList();
    assertThat(Stream.concat(ids.stream(), three.stream().map(FailoverClientsIT::id)))
        .doesNotHaveDuplicates();

    for (int i = 0; i < 3; i++) {
      RawRespClient target = targets.get(i);
      RawRespClient other = at(i + 1);
      String id = ids.get(i);
      target.send("BLPOP", "empty", "0");
      Await.value("a blocked client", () -> other.call("CLIENT", "UNBLOCK", id), ":1"::equals);
      assertThat(target.read()).isEqualTo("nil");

      subscribe(target, "__redis__:invalidate");
      assertThat(other.call("CLIENT", "TRACKING", "on", "REDIRECT", id)).isEqualTo("+OK");
      assertThat(other.call("GET", "tracked" + i)).isEqualTo("nil");
      assertThat(at(i + 2).call("SET", "tracked" + i, "v")).isEqualTo("+OK");
      assertThat(target.read()).isEqualTo(message("__redis__:invalidate", "[tracked" + i + "]"));
      assertThat(other.call("CLIENT", "TRACKING", "off")).isEqualTo("+OK");

      assertThat(other.call("CLIENT", "KILL", "ID", id)).isEqualTo(":1");
      assertThat(target.read()).isEqualTo("closed");
      assertThat(other.call("CLIENT", "KILL", "ID", id)).isEqualTo(":0");
      assertThat(other.call("CLIENT", "TRACKING", "on", "REDIRECT", id)).startsWith("-ERR");
    }
    three.forEach(bystander -> assertThat(bystander.call("PING")).isEqualTo("+PONG"));
  }

  @Test
  void usersAndParametersHoldAtAllNodesAndSurviveAKillOfAll() throws IOException {
    assertThat(at(0).call("CONFIG", "SET", "notify-keyspace-events", "Kl")).isEqualTo("+OK");
    assertThat(at(1).call("CONFIG", "REWRITE")).isEqualTo("+OK");
    assertThat(at(2).call("ACL", "SETUSER", "app", "on", ">secret", "~*", "&*", "+@all"))
        .isEqualTo("+OK");
    three.forEach(FailoverClientsIT::assertUserAndParameter);

    CLUSTER.killAndStart(CLUSTER.nodes());

    connectToEach().forEach(FailoverClientsIT::assertUserAndParameter);
  }

  private static void assertUserAndParameter(RawRespClient client) {
    assertThat(client.call("AUTH", "app", "secret")).isEqualTo("+OK");
    assertThat(client.call("CONFIG", "GET", "notify-keyspace-events"))
        .isEqualTo("[notify-keyspace-events, lK]");
  }

  @Test
  void clientsOfANodeThatIsCutOffAreMoved() throws Exception {
    Node primary = CLUSTER.awaitLeader(0, CLUSTER.nodes());
    assertClientsLeave(primary, () -> WIRING.isolate(primary));
    WIRING.heal();
  }

  @Test
  void clientsOfAPausedNodeAreMoved() throws Exception {
    Node primary = CLUSTER.awaitLeader(0, CLUSTER.nodes());
    assertClientsLeave(primary, primary::pause);
    primary.resume();
  }

  private interface Fault {
    void begin() throws IOException, InterruptedException;
  }

  private void assertClientsLeave(Node node, Fault fault) throws IOException, InterruptedException {
    int index = CLUSTER.nodes().indexOf(node);
    RawRespClient subscriber = connectToEach().get(index);
    subscribe(subscriber, "moved");

    fault.begin();
    at(index).send("INCR", "orders");

    assertThat(readUnlessReset(at(index))).matches("closed|-UNKNOWN .*");
    assertThat(readUnlessReset(at(index))).isEqualTo("closed");
    assertThat(readUnlessReset(subscriber)).isEqualTo("closed");
    Await.until(
        "three new clients in a row that can write",
        () -> {
          List<String> replies =
              Stream.generate(() -> callOnce("INCR", "orders")).limit(3).toList();
          return Await.unless(replies.stream().allMatch(r -> r.startsWith(":")), "" + replies);
        });
    assertThat(at(index + 1).call("INCR", "orders")).startsWith(":");
    assertThat(at(index + 2).call("INCR", "orders")).startsWith(":");
  }

  /** It runs last, since it leaves a password behind. */
  @Test
  @Order(Integer.MAX_VALUE)
  void clientsContinueWhenTheirOwnNodeFailsAndARollingRestartDoublesNothing() throws Exception {
    NpmPrograms.require();
    assertThat(at(0).call("CONFIG", "SET", "requirepass", SECRET)).isEqualTo("+OK");
    CLUSTER.nodes().forEach(node -> node.authenticate("default", SECRET));
    hasPassword = true;
    SentinelWriters writers = new SentinelWriters(CLUSTER, SENTINELS);
    opened.add(writers);
    writers.start();

    writers.observe(
        "cut",
        true,
        primary -> {
          WIRING.isolate(primary);
          writers.awaitWrites();
          WIRING.heal();
        });
    writers.observe(
        "kill",
        true,
        primary -> {
          WIRING.kill(primary);
          writers.awaitWrites();
          WIRING.start(primary);
        });
    writers.observe("rolling restart", false, _ -> restartAllUnderPops(writers));
  }

  /** Stops the Sentinel clients' node whenever that has not had its turn. */
  private void restartAllUnderPops(SentinelWriters writers) throws Exception {
    CLUSTER.nodes().forEach(this::connectTo); // HAProxy has noticed the end of earlier faults
    // The workers of the first list wait for jobs. Those of the second have a backlog.
    List<JobList> lists =
        List.of(
            new JobList("idle", 1, port, SECRET, threads),
            new JobList("busy", 8, port, SECRET, threads));
    List<Node> left = new ArrayList<>(CLUSTER.nodes());
    while (!left.isEmpty()) {
      Node next = left.remove(Math.max(0, left.indexOf(writers.primary())));
      for (JobList list : lists) {
        list.addWorker(connectTo(next));
        list.addWorker(connectTo(next));
      }
      lists.forEach(JobList::awaitProgress);
      next.terminate();
      lists.forEach(JobList::slowDown);
      next.start();
      CLUSTER.awaitWhole();
      writers.awaitWrites();
    }
    for (JobList list : lists) {
      list.awaitProgress();
      list.stopAndAssertEachJobOnce();
    }
  }

  private RawRespClient at(int index) {
    return three.get(index % 3);
  }

  private RawRespClient connect() {
    RawRespClient client = new RawRespClient(port);
    opened.add(client);
    return client;
  }

  /** Connects through HAProxy until it has used each node. */
  private List<RawRespClient> connectToEach() {
    return CLUSTER.nodes().stream().map(this::connectTo).toList();
  }

  private RawRespClient connectTo(Node node) {
    return Await.success(
        "a connection through HAProxy to " + node,
        () -> {
          RawRespClient client = connect();
          try {
            if (hasPassword) {
              assertThat(client.call("AUTH", SECRET)).isEqualTo("+OK");
            }
            assertThat(client.call("INFO", "server")).contains("tcp_port:" + node.respPort());
            assertThat(client.call("PING")).isEqualTo("+PONG");
            return client;
          } catch (AssertionError | UncheckedIOException e) {
            client.close();
            throw e;
          }
        });
  }

  private String callOnce(String... arguments) {
    try (RawRespClient client = new RawRespClient(port)) {
      return client.call(arguments);
    }
  }

  private static String id(RawRespClient client) {
    return client.call("CLIENT", "ID").substring(1);
  }

  private static void subscribe(RawRespClient client, String channel) {
    assertThat(client.call("SUBSCRIBE", channel)).isEqualTo("[subscribe, " + channel + ", :1]");
  }

  private static String message(String channel, String text) {
    return List.of("message", channel, text).toString();
  }

  private static List<String> read(RawRespClient client, int count) {
    return Stream.generate(client::read).limit(count).toList();
  }

  /** A timeout of the read still fails. */
  private static String readUnlessReset(RawRespClient client) {
    try {
      return client.read();
    } catch (UncheckedIOException e) {
      assertThat(e).hasCauseInstanceOf(SocketException.class);
      return "closed";
    }
  }
}
