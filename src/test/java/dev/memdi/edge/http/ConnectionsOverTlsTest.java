package dev.memdi.edge.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import dev.memdi.edge.http.server.ConnectionsTest;
import dev.memdi.tls.TestCertificates;
import java.io.IOException;
import java.net.Socket;
import java.net.http.HttpClient;
import java.util.List;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Connections behave as they do without TLS. */
@Timeout(120)
@Tag("cluster")
@Tag("long")
class ConnectionsOverTlsTest extends ConnectionsTest {
  private static final TestCertificates CERTIFICATES = TestCertificates.create();

  @Override
  public Config config() {
    return CERTIFICATES.config().withFallback(super.config());
  }

  @Override
  HttpClient.Builder httpClient() {
    return HttpClient.newBuilder().sslContext(CERTIFICATES.client());
  }

  @Override
  public String origin() {
    return "https://127.0.0.1:" + port();
  }

  @Override
  public Socket connect() throws IOException {
    return CERTIFICATES.client().getSocketFactory().createSocket("127.0.0.1", port());
  }

  @Test
  void clientWithoutTlsIsAskedToUseIt() throws Exception {
    assertThat(raw(RawHttpClient.GET))
        .startsWith("HTTP/1.1 400 Bad Request\r\n")
        .endsWith("\r\n\r\nthis port needs TLS: use an https URL\n");
  }

  /** As a load balancer does that only tries whether the port is open. */
  @Test
  void clientThatLeavesBeforeItsHandshakeIsNotWaitedFor() throws Exception {
    byte[] beginning = {22, 3, 1, 1, 0};
    for (int said : List.of(0, 1, beginning.length)) {
      try (Socket client = new Socket("127.0.0.1", port())) {
        client.setSoTimeout(8_000); // less than an unfinished handshake may take
        client.getOutputStream().write(beginning, 0, said);
        client.shutdownOutput();
        assertThat(client.getInputStream().readAllBytes()).as("%d bytes", said).hasSizeLessThan(8);
      }
    }
  }

  @Test
  void clientThatDoesNotTrustTheCaIsNotServed() {
    HttpClient stranger =
        HttpClient.newBuilder().sslContext(TestCertificates.create().client()).build();
    assertThatThrownBy(() ->
            stranger.send(
                request("GET", "/kv/a", new byte[0]).build(),
                java.net.http.HttpResponse.BodyHandlers.discarding()))
        .isInstanceOf(SSLException.class);
    put("/kv/a", "x").is(201);
  }
}
