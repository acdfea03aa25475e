package dev.memdi.edge.http.data;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.edge.http.RawHttpClient;
import dev.memdi.testing.Await;
import dev.memdi.testkit.MemdiTestKit;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code POST /resp} of a real node, with each way in which a client closes. */
@Tag("cluster")
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RespRouteTest {
  @AutoClose
  private final MemdiTestKit kit =
      MemdiTestKit.start(1, ConfigFactory.parseString("memdi.node.http.enabled = on"));

  private RawHttpClient client() throws IOException {
    URI node = kit.httpUri(0);
    return new RawHttpClient(new InetSocketAddress(node.getHost(), node.getPort()));
  }

  private static String head(String version, String body) {
    return "POST /resp HTTP/%s\r\nHost: localhost\r\nContent-Length: %d\r\n\r\n"
        .formatted(version, body.length());
  }

  /** Sends the commands, half-closes, and returns the response's body. */
  private String replies(String commands) {
    return replies("1.0", commands);
  }

  private String replies(String version, String commands) {
    try (RawHttpClient client = client()) {
      client.send(head(version, commands) + commands);
      client.socket.shutdownOutput();
      String all = new String(client.socket.getInputStream().readAllBytes(), UTF_8);
      return all.substring(all.indexOf("\r\n\r\n") + 4);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  /** The client waits for 100 Continue, so its body arrives in a later packet. */
  @ParameterizedTest
  @ValueSource(strings = {"1.1\r\nConnection: close", "1.0"})
  void requestThatAsksToCloseGetsItsRepliesAndMessages(String version) throws IOException {
    String commands = "SET asked v\r\nSUBSCRIBE asked\r\n";
    try (RawHttpClient client = client()) {
      client.send(head(version + "\r\nExpect: 100-continue", commands));
      assertThat(client.answer().status()).contains("100");
      client.send(commands);
      assertThat(client.answer().status()).contains("200");
      awaitLine(client, "+OK");
      awaitLine(client, ":1");
      assertThat(replies("PUBLISH asked news\r\nQUIT\r\n")).endsWith("+OK\r\n");
      awaitLine(client, "news");
    }
  }

  private double load() throws IOException {
    try (var metrics = kit.httpUri(0).resolve("/metrics").toURL().openStream()) {
      return new String(metrics.readAllBytes(), UTF_8)
          .lines()
          .filter(line -> line.matches("memdi_(http_key|resp)_requests_total.*"))
          .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
          .sum();
    }
  }

  @Test
  void requestIsLoadUnlessTheConsoleSendsIt() throws IOException {
    double before = load();
    assertThat(replies("1.0\r\nMemdi-Console: true", "FT._LIST\r\nQUIT\r\n")).endsWith("+OK\r\n");
    assertThat(load()).isEqualTo(before);
    assertThat(replies("FT._LIST\r\nQUIT\r\n")).endsWith("+OK\r\n");
    assertThat(load()).isEqualTo(before + 1);
  }

  private static void awaitLine(RawHttpClient client, String wanted) throws IOException {
    for (int lines = 0; !client.line().equals(wanted); lines++) {
      assertThat(lines).as("the lines before %s", wanted).isLessThan(100);
    }
  }

  @Test
  void clientThatHalfClosesGetsAllRepliesAndDoesNotBlock() {
    assertThat(replies("SET half 1\r\nSELECT 0\r\nINCR half\r\nQUIT\r\n"))
        .isEqualTo("+OK\r\n+OK\r\n:2\r\n+OK\r\n");
    assertThat(replies("INCR half\r\nGET ha")).isEqualTo(":3\r\n");
    assertThat(replies("SUBSCRIBE half\r\n")).endsWith(":1\r\n");
    assertThat(replies("INCR half\r\nBLPOP none 0\r\n")).startsWith(":4\r\n");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void receivedCommandsRunAlthoughTheirClientHasLeft(boolean resets) throws IOException {
    String key = "left-" + resets;
    String commands = ("INCR " + key + "\r\nSELECT 0\r\n").repeat(20);
    try (RawHttpClient client = client()) {
      client.send("GET /health/live HTTP/1.1\r\nHost: localhost\r\n\r\n");
      client.answer();
      client.socket.setSoLinger(resets, 0);
      client.send((head("1.1", commands) + commands).repeat(2));
    }
    Await.value("the count", () -> replies("GET " + key + "\r\n"), "$2\r\n40\r\n"::equals);
  }
}
