package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.Memdi;
import dev.memdi.Ports;
import dev.memdi.access.FixedAccess;
import dev.memdi.config.LiveSettings;
import dev.memdi.edge.http.HttpEdge;
import dev.memdi.link.LoopExecutor;
import dev.memdi.testing.Await;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three real nodes as Sentinels, while one stops or is left alone. */
@Tag("cluster")
@Tag("long")
class SentinelFailoverTest {
  private static final int TRANSACTIONS_IN_FLIGHT = 5;

  private final List<Integer> sentinels = Stream.generate(Ports::free).limit(3).toList();

  private RespNode start() {
    return RespNode.startAtPorts(
        3,
        node -> "memdi.node.sentinel { enabled = on, port = %d }".formatted(sentinels.get(node)));
  }

  private String address(int node) {
    try (RawRespClient client = new RawRespClient(sentinels.get(node))) {
      return client.call("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "mymaster");
    }
  }

  private int agreedPrimary(RespNode nodes) {
    List<String> named =
        Await.value(
            "one primary",
            () -> IntStream.range(0, 3).mapToObj(this::address).distinct().toList(),
            all -> all.size() == 1 && all.getFirst().startsWith("["));
    return IntStream.range(0, 3)
        .filter(node -> named.contains("[127.0.0.1, " + nodes.port(node) + "]"))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void failoverIsAnnouncedByEveryNode() {
    try (RespNode nodes = start();
        RawRespClient operator = new RawRespClient(sentinels.get(0));
        RawRespClient listener = new RawRespClient(sentinels.get(1))) {
      int before = agreedPrimary(nodes);
      assertThat(operator.call("SENTINEL", "SENTINELS", "mymaster"))
          .contains("port, " + sentinels.get(1), "port, " + sentinels.get(2));
      listener.call("SUBSCRIBE", "+switch-master");

      assertThat(operator.call("SENTINEL", "FAILOVER", "mymaster")).isEqualTo("+OK");

      int now = agreedPrimary(nodes);
      assertThat(now).isNotEqualTo(before);
      assertThat(listener.read())
          .isEqualTo(
              "[message, +switch-master, mymaster 127.0.0.1 %d 127.0.0.1 %d]"
                  .formatted(nodes.port(before), nodes.port(now)));
    }
  }

  @Test
  void stoppingPrimaryHandsOverAndAnswersAllThatItExecutes() throws Exception {
    try (RespNode nodes = start();
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
        HttpClient http = HttpClient.newHttpClient()) {
      int primary = agreedPrimary(nodes);
      int httpPort = serveHttp(nodes.cluster().node(primary));
      HttpRequest serving =
          HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + httpPort + "/health/serving"))
              .build();
      try (RawRespClient client = nodes.raw(primary);
          RawRespClient listener = nodes.raw(primary);
          RawRespClient other = nodes.raw((primary + 1) % 3)) {
        listener.call("SUBSCRIBE", "+switch-master");
        assertThat(client.call("INCR", "n")).isEqualTo(":1");
        Semaphore room = new Semaphore(TRANSACTIONS_IN_FLIGHT);
        Future<?> sender = threads.submit(() -> sendWithoutPause(client, room));
        Future<Integer> answered = threads.submit(() -> readAll(client, room));
        Future<?> stopped = threads.submit(() -> nodes.cluster().stop(primary));

        assertThat(listener.read()).startsWith("[message, +switch-master, mymaster");
        assertThat(listener.read()).isEqualTo("closed");
        assertThat(http.send(serving, HttpResponse.BodyHandlers.discarding()).statusCode())
            .as("the check of a load balancer while connections drain")
            .isEqualTo(404);
        int afterSwitch = Integer.parseInt(other.call("GET", "n"));

        int last = answered.get();
        assertThat(last)
            .as("a former primary takes no further commands")
            .isLessThanOrEqualTo(afterSwitch + TRANSACTIONS_IN_FLIGHT);
        sender.cancel(true);
        stopped.get();
        assertThat(other.call("GET", "n")).isEqualTo("" + last);
      }
    }
  }

  /** The test kit's nodes have no HTTP of their own. */
  private static int serveHttp(Memdi node) {
    return HttpEdge.serve(
            node.system(),
            LoopExecutor.ownThreads(node.system()),
            LiveSettings.of(ConfigFactory.parseString("memdi.node.http.port = 0")),
            node.routers(),
            node.clusterAdministration(),
            FixedAccess.OPEN,
            new PrometheusMeterRegistry(PrometheusConfig.DEFAULT))
        .toCompletableFuture()
        .join()
        .getPort();
  }

  private static Void sendWithoutPause(RawRespClient client, Semaphore room)
      throws InterruptedException {
    while (true) {
      room.acquire();
      client.write("MULTI\r\nINCR n\r\nEXEC\r\n");
    }
  }

  /**
   * Returns the last count. No pipeline may be cut. A reset of the connection is an {@link
   * UncheckedIOException}.
   */
  private static int readAll(RawRespClient client, Semaphore room) {
    int last = 1;
    for (String reply = client.read(); !reply.equals("closed"); reply = client.read()) {
      assertThat(List.of(reply, client.read(), client.read()))
          .containsExactly("+OK", "+QUEUED", "[:" + ++last + "]");
      room.release();
    }
    return last;
  }

  @Test
  void nodeWithoutLeadersShedsItsClientsButServesLocalReads() {
    try (RespNode nodes = start();
        RawRespClient writer = nodes.raw(0);
        RawRespClient blocked = nodes.raw(0);
        RawRespClient subscriber = nodes.raw(0);
        RawRespClient listener = new RawRespClient(sentinels.get(0));
        RawRespClient local = nodes.raw(0)) {
      local.call("CLIENT", "READ", "LOCAL");
      writer.call("SET", "k", "v");
      Await.value("the write", () -> local.call("GET", "k"), "v"::equals);
      subscriber.call("SUBSCRIBE", "news");
      listener.call("SUBSCRIBE", "+switch-master");
      blocked.send("BLPOP", "jobs", "0");
      Await.that("the wait", () -> local.call("INFO", "clients").contains("blocked_clients:1"));

      nodes.kill(1);
      nodes.kill(2);

      assertThat(writer.call("INCR", "n")).matches("-UNKNOWN .*reaches no leader");
      for (RawRespClient client : List.of(writer, blocked, subscriber)) {
        assertThat(client.read()).isEqualTo("closed");
      }
      Await.value("the listener's end", listener::read, "closed"::equals);
      assertThat(local.call("GET", "k")).isEqualTo("v");
      assertThat(address(0)).isEqualTo("nil");
      for (String line : List.of("PING", "SET k w", "GET k", "CLUSTER SLOTS", "PUBLISH news x")) {
        try (RawRespClient late = nodes.raw(0)) {
          assertThat(late.call(line.split(" "))).startsWith("-LOADING");
        }
      }
      try (RawRespClient late = nodes.raw(0)) {
        assertThat(late.call("INFO", "persistence")).contains("\nloading:1");
        assertThat(late.read()).isEqualTo("closed");
      }
    }
  }
}
