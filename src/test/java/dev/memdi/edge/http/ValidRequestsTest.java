package dev.memdi.edge.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.edge.http.admin.LoadHistory;
import dev.memdi.edge.http.route.Route;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What RFC 9110 and 9112 allow is served, also where few clients do it. */
class ValidRequestsTest extends HttpEdgeFixture {

  @ParameterizedTest
  @ValueSource(
      strings = {
        "GET /health/ready HTTP/1.0\r\n", // HAProxy's checks
        "GET /health/ready HTTP/1.0\r\nHost:\r\n",
        "GET /health/ready HTTP/1.1\r\nHost:\r\nConnection: close\r\n",
        "GET /health/ready HTTP/1.1\r\nHost: my_memdi_1:3001\r\nConnection: close\r\n",
        "GET http://h/health/ready HTTP/1.1\r\nHost: h\r\nConnection: close\r\n",
        "GET /health/ready? HTTP/1.1\r\nhost: h\r\nconnection: CLOSE\r\n",
        "GET /health/ready HTTP/1.1\r\nHost: h\r\nContent-Length: 2\r\nConnection: close\r\n\r\n{}",
      })
  void aProbeIsAnswered(String request) throws IOException {
    assertThat(raw(request + "\r\n")).matches("(?s)HTTP/1\\.[01] 200 OK\r\n.*\"ready\".*");
  }

  /** As load balancers and {@code curl -I} ask. */
  @Test
  void headReportsTheSizeOfAnEmptyValue() throws Exception {
    put("/kv/empty", "").is(201);
    assertThat(
            send("HEAD", "/kv/empty", "").is(200).response().headers().allValues("Content-Length"))
        .containsExactly("0");
  }

  @Test
  void whatGetAnswersHeadDoesWithoutTheBody() throws Exception {
    put("/kv/a", "value").is(201);
    for (Route route :
        HttpEdge.routes(administration, meters, heartbeat(), new LoadHistory()).routes()) {
      if (!route.method().equals(HttpMethods.GET)) {
        continue;
      }
      String target =
          route
              .template()
              .replace("{key}", "a")
              .replace("{member}", "m")
              .replace("{field}", "f")
              .replace("{n}", "0")
              .replace("{name}", "default")
              .replace("{file}", "main.js");
      HttpResponse<InputStream> get =
          client.send(request("GET", target, new byte[0]).build(), BodyHandlers.ofInputStream());
      get.body().close(); // some have no end
      Answer head = send("HEAD", target, "").is(get.statusCode());

      assertThat(head.response().headers().map().keySet())
          .as(target)
          .isEqualTo(get.headers().map().keySet());
      assertThat(head.response().headers().firstValue("Content-Type"))
          .isEqualTo(get.headers().firstValue("Content-Type"));
      assertThat(head.text()).isEmpty();
    }
  }

  @Test
  void aRouteListsItsMethods() {
    assertThat(send("OPTIONS", "/kv/a", "").is(204).header("Allow"))
        .isEqualTo("DELETE, GET, HEAD, OPTIONS, PUT");
    assertThat(send("OPTIONS", "/mget", "").is(204).header("Allow")).isEqualTo("OPTIONS, POST");
  }

  @ParameterizedTest
  @ValueSource(strings = {"OPTIONS / HTTP/1.0\r\n\r\n", "OPTIONS * HTTP/1.0\r\n\r\n"})
  void theServerItselfHasOptions(String request) throws IOException {
    assertThat(raw(request)).startsWith("HTTP/1.1 204 "); // HAProxy's "option httpchk"
  }

  /** No valid request, but what curl makes of a key with an umlaut. */
  @Test
  void aKeyIsTakenAsItIsTyped() throws IOException {
    put("/kv/gr%C3%B6%C3%9Fe", "10").is(201);
    put("/kv/%FF", "11").is(201);
    String end = " HTTP/1.1\r\nHost: h\r\nConnection: close\r\n\r\n";
    assertThat(raw("GET /kv/gr\u00C3\u00B6\u00C3\u009Fe" + end)).endsWith("\r\n\r\n10");
    assertThat(raw("GET /kv/\u00FF" + end)).endsWith("\r\n\r\n11");
  }

  @Test
  void soItIsWhereTheRequestArrivesInPieces() throws IOException {
    put("/kv/gr%C3%B6%C3%9Fe", "10").is(201);
    try (RawHttpClient client = new RawHttpClient(new InetSocketAddress("127.0.0.1", port()))) {
      client.socket.setTcpNoDelay(true);
      for (int times = 0; times < 2; times++) {
        for (String piece : "GET /kv/größe HTTP/1.1\r\nHost: h\r\n\r\n".split("")) {
          client.send(piece);
        }
        assertThat(client.answer().body()).isEqualTo("10");
      }
    }
  }

  @Test
  void onlyTheFirstVersionMayLeaveOutTheHost() throws IOException {
    assertThat(raw("GET /health/ready HTTP/1.1\r\n\r\n")).startsWith("HTTP/1.1 400 ");
  }
}
