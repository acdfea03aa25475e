package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.command.CommandException;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.routing.memory.HeapGuard;
import dev.memdi.testing.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Three nodes with small heaps bear clients that ask for many times their memory. */
@Tag("long")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ClientMemoryIT {
  private static final String SMALL = "s".repeat(100_000);
  private static final String MEDIUM = "m".repeat(200_000);
  private static final String LARGE = "l".repeat(1 << 20);
  private static final String HUGE = "h".repeat(8 << 20);
  private static final String ELEMENT = "e".repeat(100);
  private static final String HEAP_IS_FULL = "-" + CommandException.line(HeapGuard.FULL);

  @RegisterExtension
  static final SmallHeaps cluster =
      SmallHeaps.onDisk(3, ShardChoice.USUALLY_ONE.shards())
          .with("memdi.node.grpc.enabled", "on")
          .with("memdi.node.grpc.port", 0)
          .with(
              "memdi.keyspaces",
              "[{name=default,durability=memory},{name=disk},{name=one,mode=leaderless},"
                  + "{name=quorum,mode=leaderless,read=quorum},"
                  + "{name=spread,mode=leaderless,copies=1}]");

  private final List<Node> nodes = cluster.nodes;
  private final Queue<AutoCloseable> connections = new ConcurrentLinkedQueue<>();
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final List<Future<?>> work = new ArrayList<>();

  @AfterEach
  void stop() throws Exception {
    disconnect();
    threads.close();
  }

  private void disconnect() throws Exception {
    while (!connections.isEmpty()) {
      connections.remove().close();
    }
  }

  @Order(1)
  @Test
  void clientsThatReadAreServedWhileSlowOnesAreClosed() throws Exception {
    fill(connect(1));
    startSlowClients();
    startReadingClients();
    serveModestClientsMeanwhile();
    floodWithTransactionsAndMessages();
    floodWithLargeRepliesOfWrites();

    Node asked = nodes.getFirst();
    assertThat(asked.metric("memdi_client_memory_disconnects_total")).isPositive();
    assertThat(asked.metric("memdi_resp_connections")).isPositive();
    assertThat(asked.said())
        .contains("disconnected the slow Redis client", "disconnected the slow HTTP client");
    disconnect();
    for (Node node : nodes) {
      Await.until(
          node + " to free the memory",
          () -> Await.unless(node.metric("memdi_client_memory_used_bytes") == 0, "it has not"));
    }
  }

  /** Runs last, since it leaves much data behind. */
  @Order(Integer.MAX_VALUE)
  @Test
  void readersOfALeaderlessKeyspaceAreServed() throws Exception {
    for (String keyspace : List.of("quorum", "one")) {
      runIn(1, keyspace, client -> assertReply(callLarge(client, "SET", "large", LARGE), "+OK"));
      runIn(1, keyspace, client -> assertReply(callLarge(client, "SET", "huge", HUGE), "+OK"));
      runIn(200, keyspace, client -> assertReply(client.call("GET", "large"), LARGE));
      runIn(20, keyspace, client -> assertReply(client.call("GET", "huge"), HUGE));
      runIn(
          200, keyspace, client -> assertReply(client.call("GETEX", "large", "EX", "999"), LARGE));
      runIn(
          16, keyspace, client -> assertReply(callLarge(client, "GETSET", "large", LARGE), LARGE));
      runIn(200, keyspace, ClientMemoryIT::swapUnlessBusy);
    }
    runIn(
        1,
        "quorum",
        client -> {
          IntStream.range(0, 800)
              .forEach(i -> assertReply(callLarge(client, "SET", "k" + i, SMALL), "+OK"));
          getAll(client, 800, i -> "k" + i, SMALL);
        });
  }

  @Test
  void readersAtANodeWithoutTheKeyAreServed() throws Exception {
    for (String key : List.of("largea", "largeb", "largec")) { // not all are at the requesting node
      runIn(1, "spread", client -> assertReply(callLarge(client, "SET", key, LARGE), "+OK"));
      runIn(200, "spread", client -> assertReply(client.call("GET", key), LARGE));
      runIn(200, "spread", client -> assertReply(client.call("GETEX", key, "EX", "999"), LARGE));
    }
  }

  @Test
  void scriptsThatPublishAreServed() throws Exception {
    String publish = "EVAL \"return redis.call('publish', 'news', redis.call('get', 'k'))\" 0\r\n";
    runIn(1, "disk", client -> assertReply(callLarge(client, "SET", "k", LARGE), "+OK"));
    runIn(100, "disk", client -> pipeline(client, 5, _ -> publish, ":0"));
    runIn(1, "disk", client -> pipeline(client, 400, _ -> publish, ":0"));
  }

  /**
   * On a busy machine, the collector falls behind a flood, and the heap guard refuses large
   * requests until it has caught up. A client sends these again.
   */
  private static String callLarge(RawRespClient client, String... words) {
    return Await.value("the heap", () -> client.call(words), reply -> !reply.equals(HEAP_IS_FULL));
  }

  /** A node refuses large writes if too many wait. */
  private static void swapUnlessBusy(RawRespClient client) {
    String reply = client.call("GETSET", "large", LARGE);
    assertReply(reply.endsWith(": try again later") ? LARGE : reply, LARGE);
  }

  private void floodWithTransactionsAndMessages() throws Exception {
    work.clear();
    run(
        100,
        client -> {
          client.write("MULTI\r\nGET large\r\nPERSIST large\r\nEXEC\r\n");
          assertThat(client.read() + client.read() + client.read()).isEqualTo("+OK+QUEUED+QUEUED");
          assertReply(client.read(), "[" + LARGE + ", :0]");
        });
    floodAnotherNodeWithMessages();
    for (Future<?> each : work) {
      each.get();
    }
  }

  /** Messages go only to nodes with a subscriber, and pile up only if publishers pipeline. */
  private void floodAnotherNodeWithMessages() {
    RawRespClient subscriber = connect(1);
    assertThat(subscriber.call("SUBSCRIBE", "flood")).isEqualTo("[subscribe, flood, :1]");
    run(
        4,
        client -> {
          for (int i = 0; i < 40; i++) {
            client.send("PUBLISH", "flood", LARGE);
          }
          for (String first : Stream.generate(client::read).limit(40).toList()) {
            String reply =
                first.equals(HEAP_IS_FULL) ? callLarge(client, "PUBLISH", "flood", LARGE) : first;
            assertThat(reply).isEqualTo(":1");
          }
        });
    work.add( // last, since a publisher's error also leaves it waiting
        threads.submit(() -> {
          for (int i = 0; i < 4 * 40; i++) {
            assertReply(subscriber.read(), "[message, flood, " + LARGE + "]");
          }
        }));
  }

  private void floodWithLargeRepliesOfWrites() throws Exception {
    work.clear();
    String script = "redis.call('incr', 'runs') return redis.call('get', KEYS[1])";
    neverRead(20, nodes.getFirst().respPort(), "GETEX huge\r\n");
    run(20, client -> assertReply(client.call("GETEX", "huge", "PERSIST"), HUGE));
    run(10, client -> assertReply(client.call("EVAL", script, "1", "huge"), HUGE));
    run(
        4,
        client -> {
          client.write("PERSIST medium\r\nGET medium\r\n".repeat(300));
          for (int i = 0; i < 300; i++) {
            assertReply(client.read() + client.read(), ":0" + MEDIUM);
          }
        });
    serveModestClientsMeanwhile();
    // A coordinator refuses what it can't run within the timeout, so these get it for themselves.
    run(100, client -> assertReply(client.call("EVAL", script, "1", "large"), LARGE));
    serveModestClientsMeanwhile();
    assertThat(connect(1).call("GET", "runs")).isEqualTo("110");
  }

  private void serveModestClientsMeanwhile() throws Exception {
    List<RawRespClient> modest = List.of(connect(0), connect(1), connect(2));
    Await.that(
        "the clients to finish",
        () -> {
          modest.forEach(ClientMemoryIT::makeSmallRequests);
          return work.stream().allMatch(Future::isDone);
        });
    for (Future<?> each : work) {
      each.get();
    }
  }

  private static void fill(RawRespClient client) {
    assertThat(client.call("SET", "huge", HUGE)).isEqualTo("+OK");
    assertThat(client.call("SET", "large", LARGE)).isEqualTo("+OK");
    assertThat(client.call("SET", "medium", MEDIUM)).isEqualTo("+OK");
    for (int i = 1; i <= 100; i++) {
      client.write("RPUSH list" + (" " + ELEMENT).repeat(500) + "\r\n");
      assertThat(client.read()).isEqualTo(":" + 500 * i);
    }
    for (int i = 0; i < 800; i++) {
      assertThat(client.call("SET", "small" + i, SMALL)).isEqualTo("+OK");
    }
  }

  private void startSlowClients() throws IOException {
    int port = nodes.getFirst().respPort();
    neverRead(20, port, "SUBSCRIBE news\r\n");
    RawRespClient probe = connect(0);
    Await.value("subscribers", () -> probe.call("PUBSUB", "NUMSUB", "news"), "[news, :20]"::equals);
    neverRead(200, port, "GET large\r\n");
    neverRead(20, port, "GET huge\r\n");
    neverRead(
        8, nodes.getFirst().url("/").getPort(), "GET /kv/huge HTTP/1.1\r\nHost: localhost\r\n\r\n");
    run(
        57,
        client -> {
          try {
            client.call("MULTI");
            for (int i = 0; i < 40; i++) {
              assertThat(callLarge(client, "SET", "queued", SMALL))
                  .matches("\\+QUEUED|closed|-BUSY .*memdi.node.client-memory.*");
            }
          } catch (UncheckedIOException closedAsSlow) {
            client.close();
          }
        });
  }

  private void startReadingClients() {
    run(1, client -> getAll(client, 800, i -> "small" + i, SMALL));
    run(1, client -> getAll(client, 1000, _ -> "medium", MEDIUM));
    run(20, client -> getAll(client, 1, _ -> "huge", HUGE));
    String list = Collections.nCopies(50_000, ELEMENT).toString();
    run(50, client -> assertReply(client.call("LRANGE", "list", "0", "-1"), list));
    run(
        1,
        client -> {
          for (int i = 0; i < 200; i++) {
            assertThat(callLarge(client, "PUBLISH", "news", SMALL)).startsWith(":");
          }
        });
  }

  private static void getAll(
      RawRespClient client, int count, IntFunction<String> key, String value) {
    pipeline(client, count, i -> "GET " + key.apply(i) + "\r\n", value);
  }

  private static void pipeline(
      RawRespClient client, int count, IntFunction<String> request, String reply) {
    client.write(IntStream.range(0, count).mapToObj(request).collect(Collectors.joining()));
    for (int i = 0; i < count; i++) {
      assertReply(client.read(), reply);
    }
  }

  private static void assertReply(String reply, String expected) {
    assertThat(reply.equals(expected)).as("the reply %.200s", reply).isTrue();
  }

  private static void makeSmallRequests(RawRespClient client) {
    client.write("MULTI\r\nSET modest v\r\nEXEC\r\nGET modest\r\n");
    assertThat(List.of(client.read(), client.read(), client.read(), client.read()))
        .containsExactly("+OK", "+QUEUED", "[+OK]", "v");
  }

  private RawRespClient connect(int node) {
    RawRespClient client = cluster.client(node);
    connections.add(client);
    return client;
  }

  private void run(int clients, Consumer<RawRespClient> each) {
    for (int i = 0; i < clients; i++) {
      RawRespClient client = connect(0);
      work.add(threads.submit(() -> each.accept(client)));
    }
  }

  /**
   * Returns when all these clients of the keyspace have finished. The last waits for all others.
   */
  private static void runIn(int clients, String keyspace, Consumer<RawRespClient> each)
      throws Exception {
    SmallHeaps.atOnce(
        clients,
        i -> {
          try (RawRespClient client = cluster.client(0).withoutTimeout()) {
            assertReply(client.call("CLIENT", "KEYSPACE", keyspace), "+OK");
            each.accept(client);
          }
          return i;
        });
  }

  private void neverRead(int clients, int port, String request) throws IOException {
    for (int i = 0; i < clients; i++) {
      Socket socket = new Socket();
      connections.add(socket);
      socket.setReceiveBufferSize(4096);
      socket.connect(new InetSocketAddress("127.0.0.1", port));
      socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
    }
  }
}
