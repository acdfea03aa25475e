package dev.memdi.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.Memdi;
import dev.memdi.MemdiClient;
import dev.memdi.Ports;
import dev.memdi.cluster.discovery.NodeSource.Answer;
import dev.memdi.config.Address;
import dev.memdi.example.OwnCa;
import dev.memdi.node.lookup.RegistryClient;
import dev.memdi.testing.Await;
import dev.memdi.tls.TestCertificates;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLSocket;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node with a second certificate, which is for servers only, and from another CA. */
@Tag("cluster")
@Timeout(120)
@Tag("long")
class ServerCertificateTest {
  private static final double DAY = Duration.ofDays(1).toSeconds();

  @TempDir Path directory;

  @Test
  void clientsSeeTheSecondCertificateAndNodesTheFirst() throws Exception {
    TestCertificates nodes = TestCertificates.in(directory.resolve("nodes"));
    TestCertificates other = TestCertificates.in(directory.resolve("public"));
    Config config =
        ConfigFactory.parseString(
                """
                memdi {
                  node { name = a, http.port = 0, resp { enabled = on, port = 0 } }
                  cluster { host = "127.0.0.1", port = %d, expect = 1, shards = 1 }
                  tls.reload-every = 50ms
                }
                """
                    .formatted(Ports.free()))
            .withFallback(other.issueServer(Duration.ofDays(30)))
            .withFallback(nodes.config());
    ActorSystem<Void> system =
        ActorSystem.create(Behaviors.empty(), "memdi", Memdi.configure(config));
    try {
      Memdi node = Memdi.get(system);
      node.whenReady().toCompletableFuture().join();
      int http = node.serveHttp().orElseThrow().getPort();
      int port = node.serveResp().orElseThrow().getPort();

      try (MemdiClient client = OwnCa.connect("memdis://127.0.0.1:" + port, other.file("ca.crt"))) {
        assertThat(client.keyValues().texts().increment("visits", 1)).isEqualTo(1);
      }
      assertThatThrownBy(() -> metrics(http, nodes.client()))
          .isInstanceOf(SSLHandshakeException.class);
      for (String host : List.of("127.0.0.1", "localhost")) {
        assertThat(report(new Address(host, http), nodes.client()).problem()).isEmpty();
      }
      assertThat(report(new Address("localhost", http), other.client()).problem()).isPresent();
      String metrics = metrics(http, other.client());
      assertThat(days(metrics, "memdi_tls_expires_seconds")).isEqualTo(1);
      assertThat(days(metrics, "memdi_tls_server_expires_seconds")).isEqualTo(30);

      other.issueServer(Duration.ofDays(60));
      Await.value(
          "the node uses the renewed certificate",
          () -> daysOfShown(http, other.client()),
          days -> days == 60);
      assertThat(days(metrics(http, other.client()), "memdi_tls_server_expires_seconds"))
          .isEqualTo(60);
    } finally {
      system.terminate();
      system.getWhenTerminated().toCompletableFuture().join();
    }
  }

  private static String metrics(int port, SSLContext tls) throws IOException, InterruptedException {
    URI uri = URI.create("https://127.0.0.1:" + port + "/metrics");
    try (HttpClient client = HttpClient.newBuilder().sslContext(tls).build()) {
      return client.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString()).body();
    }
  }

  private static long days(String metrics, String name) {
    var line = Pattern.compile("(?m)^" + name + "\\S* (\\S+)$").matcher(metrics);
    assertThat(line.find()).as(name).isTrue();
    return Math.round(Double.parseDouble(line.group(1)) / DAY);
  }

  private static long daysOfShown(int port, SSLContext tls) {
    try (var socket = (SSLSocket) tls.getSocketFactory().createSocket("127.0.0.1", port)) {
      var shown = (X509Certificate) socket.getSession().getPeerCertificates()[0];
      return Math.round(
          Duration.between(Instant.now(), shown.getNotAfter().toInstant()).toSeconds() / DAY);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Answer report(Address registry, SSLContext tls) {
    try (RegistryClient client =
        new RegistryClient(List.of(registry), "b", "", () -> Optional.of(tls), "memdi-node", "")) {
      CompletableFuture<Answer> answer = new CompletableFuture<>();
      client.ask(new Address("127.0.0.1", Ports.free()), Optional.empty(), answer::complete);
      return answer.join();
    }
  }
}
