package dev.memdi.node.lookup;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.memdi.Ports;
import dev.memdi.cluster.discovery.NodeSource.Answer;
import dev.memdi.config.Address;
import dev.memdi.tls.TestCertificates;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Registries on this machine that answer in one way or another. */
@Tag("cluster")
class RegistryClientTest {
  private static final Address SELF = new Address("127.0.0.1", 25521);

  private static Answer ask(Address registry) throws Exception {
    try (RegistryClient client =
        new RegistryClient(List.of(registry), "a", "", Optional::empty, "memdi-node", "secret")) {
      return ask(client);
    }
  }

  private static Answer ask(RegistryClient client) throws Exception {
    CompletableFuture<Answer> answer = new CompletableFuture<>();
    client.ask(SELF, Optional.of("c"), answer::complete);
    return answer.get(30, TimeUnit.SECONDS);
  }

  /** What a server with this answer is asked, and the answer as understood. */
  private record Exchange(String asked, Answer answer) {}

  private static Exchange exchange(int status, String body) throws Exception {
    CompletableFuture<String> asked = new CompletableFuture<>();
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/registry",
        exchange -> {
          asked.complete(
              exchange.getRequestHeaders().getFirst("Authorization")
                  + " "
                  + new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
          byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
          exchange.sendResponseHeaders(status, bytes.length);
          exchange.getResponseBody().write(bytes);
          exchange.close();
        });
    server.start();
    try {
      Answer answer = ask(new Address("127.0.0.1", server.getAddress().getPort()));
      return new Exchange(asked.join(), answer);
    } finally {
      server.stop(0);
    }
  }

  @Test
  void reportsItsNodeAndGetsTheOthers() throws Exception {
    Exchange exchange =
        exchange(200, "{\"nodes\":[{\"name\":\"b\",\"host\":\"::1\",\"port\":7,\"later\":1}]}");

    assertThat(exchange.asked())
        .isEqualTo(
            "Bearer secret"
                + " {\"name\":\"a\",\"host\":\"127.0.0.1\",\"port\":25521,\"cluster\":\"c\"}");
    assertThat(exchange.answer().nodes()).containsExactly(new Address("::1", 7));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "200 | <html>               | <html>",
        "200 | {}                   | check host and port",
        "200 | []                   | check host and port",
        "200 | {\"nodes\":[7]}      | check host and port",
        "404 | none                 | HTTP 404",
        "401 | sign in              | memdi.cluster.registry-secret"
      })
  void namesWhatIsWrong(int status, String body, String problem) throws Exception {
    assertThat(exchange(status, body).answer().problem().orElseThrow()).contains(problem);
  }

  @Test
  @Tag("long")
  void namesARegistryThatDoesNotAnswer() throws IOException, Exception {
    assertThat(ask(new Address("127.0.0.1", Ports.free())).problem().orElseThrow())
        .contains("nothing listens");
    assertThat(ask(new Address("a".repeat(64), 1)).problem().orElseThrow())
        .contains("host name has no address");
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      assertThat(ask(new Address("127.0.0.1", silent.getLocalPort())).problem().orElseThrow())
          .contains("no answer within 2 s");
    }
  }

  @Test
  @Tag("long")
  void trustsTheRegistryOfANewCaWhenCertificatesWereReplaced() throws Exception {
    TestCertificates certificates = TestCertificates.create();
    AtomicReference<SSLContext> current = new AtomicReference<>(TestCertificates.create().client());
    HttpsServer server =
        HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setHttpsConfigurator(new HttpsConfigurator(certificates.client(TestCertificates.NODE)));
    server.start();
    Address registry = new Address("127.0.0.1", server.getAddress().getPort());
    try (RegistryClient client =
        new RegistryClient(
            List.of(registry), "a", "", () -> Optional.of(current.get()), "memdi-node", "secret")) {
      assertThat(ask(client).problem().orElseThrow()).contains("TLS fails");
      current.set(certificates.client());
      assertThat(ask(client).problem().orElseThrow()).contains("HTTP 404");
    } finally {
      server.stop(0);
    }
  }
}
