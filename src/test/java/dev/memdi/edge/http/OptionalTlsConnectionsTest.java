package dev.memdi.edge.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.edge.http.server.ConnectionsTest;
import dev.memdi.tls.TestCertificates;
import java.net.Socket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Clients without TLS use a port that accepts both. */
@Timeout(120)
@Tag("cluster")
@Tag("long")
class OptionalTlsConnectionsTest extends ConnectionsTest {
  private static final TestCertificates CERTIFICATES = TestCertificates.create();

  @Override
  public Config config() {
    return ConfigFactory.parseString("memdi.tls.clients = optional")
        .withFallback(CERTIFICATES.config())
        .withFallback(super.config());
  }

  @Test
  void clientWithTlsUsesTheSamePort() throws Exception {
    put("/kv/a", "x").is(201);
    Socket encrypted = CERTIFICATES.client().getSocketFactory().createSocket("127.0.0.1", port());
    try (RawHttpClient client = new RawHttpClient(encrypted)) {
      client.send(RawHttpClient.GET);
      assertThat(client.answer().body()).isEqualTo("x");
    }
  }
}
