package dev.memdi.edge.http.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.access.FixedAccess;
import dev.memdi.config.LiveSettings;
import dev.memdi.edge.http.HttpEdgeFixture;
import dev.memdi.edge.http.RawHttpClient;
import dev.memdi.edge.http.route.ShutdownSignal;
import dev.memdi.link.LoopExecutor;
import dev.memdi.memory.Accounts;
import dev.memdi.testing.Await;
import dev.memdi.tls.Tls;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.apache.pekko.http.javadsl.settings.ServerSettings;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What goes over a connection, and how many there are. */
@Timeout(120)
public class ConnectionsTest extends HttpEdgeFixture {
  private static final int MAX = 8;

  @Override
  public Config config() {
    return ConfigFactory.parseString(
        """
        memdi-dispatcher.threads = 3
        pekko.http.server { max-connections = %d, idle-timeout = 1s, pipelining-limit = 4 }
        pekko.http.server.socket-options { tcp-keep-alive = on, so-send-buffer-size = 64KiB }
        """
            .formatted(MAX));
  }

  @Override
  public LiveSettings settings() {
    return LiveSettings.of(
        ConfigFactory.parseString("memdi { node.http.port = 0, limits.value = 4MiB }"));
  }

  /** The short idle timeout could close a pooled connection just as the client reuses it. */
  @Override
  public Answer send(HttpRequest.Builder request) {
    return sendOnNewConnection(request);
  }

  final RawHttpClient client() throws IOException {
    return new RawHttpClient(connect());
  }

  private static byte[] noise(int length) {
    byte[] noise = new byte[length];
    new Random(7).nextBytes(noise);
    return noise;
  }

  private void isKept(byte[] value, BodyPublisher body, boolean asking) {
    send(HttpRequest.newBuilder(URI.create(origin() + "/kv/large"))
            .timeout(Duration.ofSeconds(60))
            .expectContinue(asking)
            .PUT(body))
        .is(201);
    assertThat(get("/kv/large").is(200).response().body()).isEqualTo(value);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aBodyOfManyReads(boolean asking) {
    byte[] value = noise(3_000_000);
    isKept(value, BodyPublishers.ofByteArray(value), asking);
  }

  @Test
  void aBodyInChunks() {
    byte[] value = noise(3_000_000);
    isKept(value, BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(value)), false);
  }

  @Test
  void requestsInAPipelineAreAnsweredInOrder() throws Exception {
    put("/kv/b", "x").is(201);
    try (RawHttpClient client = client()) {
      String missing = RawHttpClient.GET;
      client.send((missing + missing.replace("/a", "/b")).repeat(50));
      for (int i = 0; i < 50; i++) {
        assertThat(client.answer().status()).isEqualTo("HTTP/1.1 404 Not Found");
        assertThat(client.answer().body()).isEqualTo("x");
      }
    }
  }

  @Test
  void aRequestByteForByte() throws Exception {
    try (RawHttpClient client = client()) {
      client.socket.setTcpNoDelay(true);
      for (char c : RawHttpClient.GET.toCharArray()) {
        client.send(String.valueOf(c));
      }
      assertThat(client.answer().status()).isEqualTo("HTTP/1.1 404 Not Found");
    }
  }

  @Test
  void theFirstVersionOfTheProtocol() throws Exception {
    try (RawHttpClient client = client()) {
      client.send("GET /kv/a HTTP/1.0\r\nHost: a\r\n\r\n");
      assertThat(client.answer().status()).endsWith("404 Not Found");
      assertThat(client.isAtEnd()).isTrue();
    }
  }

  /** As {@code printf … | nc -N} does. */
  @Test
  void aClientThatClosesItsSideGetsItsAnswers() throws Exception {
    try (RawHttpClient client = client()) {
      client.send(
          "PUT /kv/a HTTP/1.1\r\nHost: a\r\nContent-Length: 1\r\n\r\nx" + RawHttpClient.GET);
      client.socket.shutdownOutput();
      assertThat(client.answer().status()).isEqualTo("HTTP/1.1 201 Created");
      assertThat(client.answer().body()).isEqualTo("x");
      assertThat(client.isAtEnd()).isTrue();
    }
  }

  /** More than the sockets' buffers take: most of it is sent long after the client's last word. */
  @Test
  void aClientThatClosesItsSideGetsLargeAnswers() throws Exception {
    String value = "x".repeat(4_000_000);
    put("/kv/a", value).is(201);
    try (RawHttpClient client = client()) {
      client.send(RawHttpClient.GET.repeat(4));
      client.socket.shutdownOutput();
      for (int i = 0; i < 4; i++) {
        assertThat(client.answer().body()).isEqualTo(value);
      }
      assertThat(client.isAtEnd()).isTrue();
    }
  }

  @Test
  void aClientThatClosesItsSideWithinALine() throws Exception {
    try (RawHttpClient client = client()) {
      client.send(RawHttpClient.GET);
      client.answer();
      client.send("GET /kv/a HT");
      client.socket.shutdownOutput();
      assertThat(client.answer().status()).isEqualTo("HTTP/1.1 400 Bad Request");
    }
  }

  @Test
  void aWatchEndsWhenItsClientClosesItsSide() throws Exception {
    try (RawHttpClient client = client()) {
      client.send("GET /watch HTTP/1.1\r\nHost: a\r\n\r\n");
      assertThat(client.answer().status()).isEqualTo("HTTP/1.1 200 OK");
      client.socket.shutdownOutput();
      while (!client.isAtEnd()) {
        assertThat(client.line()).isNotNull();
      }
    }
  }

  @Test
  void aClientThatSendsConnectionClose() throws Exception {
    try (RawHttpClient client = client()) {
      client.send("GET /kv/a HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n");
      assertThat(client.answer().isLast()).isTrue();
      assertThat(client.isAtEnd()).isTrue();
    }
  }

  @Test
  void anAddressThatIsTakenIsNamed() {
    LiveSettings same =
        LiveSettings.of(ConfigFactory.parseString("memdi.node.http.port = " + port()));
    CompletableFuture<HttpServer> second =
        HttpEdgeFixture.bind(
                system(),
                LoopExecutor.ownThreads(system()),
                same,
                routers(),
                administration,
                FixedAccess.OPEN,
                new PrometheusMeterRegistry(PrometheusConfig.DEFAULT),
                heartbeat())
            .toCompletableFuture();
    assertThat(second)
        .failsWithin(Duration.ofSeconds(20))
        .withThrowableOfType(ExecutionException.class)
        .withCauseInstanceOf(BindException.class)
        .withMessageContaining(":" + port());
  }

  @Test
  void anAddressThatThereIsNotIsNamedAndSoIsWhy() throws Exception {
    Config config = system().settings().config();
    CompletableFuture<HttpServer> nowhere =
        HttpServer.listen(
                Sockets.of(
                    LoopExecutor.threadsOf(system()).toCompletableFuture().join(),
                    ServerSettings.create(config),
                    config.getConfig("pekko.http.server"),
                    Accounts.ample()),
                InetSocketAddress.createUnresolved("nowhere.invalid", 0),
                Tls.of(system()).clients(),
                channel -> {
                  throw new AssertionError(channel);
                },
                new ShutdownSignal())
            .toCompletableFuture();
    assertThat(nowhere)
        .failsWithin(Duration.ofSeconds(20))
        .withThrowableOfType(ExecutionException.class)
        .withCauseInstanceOf(BindException.class)
        .withMessageContaining("nowhere.invalid")
        .withMessageContaining("Unresolved");
  }

  @Test
  @Tag("long")
  void anIdleConnectionIsClosed() throws Exception {
    try (RawHttpClient client = client()) {
      client.send(RawHttpClient.GET);
      client.answer();
      assertThat(client.isAtEnd()).isTrue();
    }
  }

  @Test
  @Tag("long")
  void aWatchThatShowsLifeIsNotIdle() throws Exception {
    try (RawHttpClient client = client()) {
      client.send("GET /watch HTTP/1.1\r\nHost: a\r\n\r\n");
      assertThat(client.answer().status()).isEqualTo("HTTP/1.1 200 OK");
      long begun = System.nanoTime();
      while (System.nanoTime() - begun < Duration.ofSeconds(3).toNanos()) {
        assertThat(client.line()).isNotNull(); // a heartbeat every 50 ms
      }
      assertThat(client.socket.getInputStream().read()).isNotNegative();
    }
  }

  @Test
  void connectionsBeyondTheLimitGetOnlyHealthChecksAndMetrics() throws Exception {
    List<RawHttpClient> uploads = new ArrayList<>();
    try {
      while (uploads.size() < MAX) { // those of an earlier test may still count
        RawHttpClient client = client();
        client.send(
            "PUT /kv/a HTTP/1.1\r\nHost: a\r\nExpect: 100-continue\r\nContent-Length: 1\r\n\r\n");
        if (client.line().equals("HTTP/1.1 100 Continue")) {
          uploads.add(client);
        } else {
          client.close();
        }
      }

      get("/kv/a").isProblem(503, "unavailable", "refused", "too many HTTP connections");
      get("/metrics").is(200);
      try (RawHttpClient probe = client()) {
        probe.send("GET /health/live HTTP/1.1\r\nHost: a\r\n\r\n");
        var answer = probe.answer();
        assertThat(answer.status()).isEqualTo("HTTP/1.1 200 OK");
        assertThat(answer.isLast()).isTrue();
      }
    } finally {
      for (RawHttpClient client : uploads) {
        client.close();
      }
    }
    awaitPlace();
  }

  private void awaitPlace() {
    Await.value("a place for a connection", () -> get("/kv/a").status(), status -> status == 404);
  }

  @Test
  void clientsThatBreakOffLeaveNothingBehind() throws Exception {
    for (int i = 0; i < 5 * MAX; i++) {
      try (RawHttpClient client = client()) {
        client.send("PUT /kv/a HTTP/1.1\r\nHost: a\r\nContent-Length: 3000000\r\n\r\nx");
        client.socket.setSoLinger(true, 0); // a reset
      }
    }
    awaitPlace();
  }
}
