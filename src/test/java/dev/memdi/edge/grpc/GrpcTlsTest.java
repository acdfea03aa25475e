package dev.memdi.edge.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.access.Access;
import dev.memdi.access.FixedAccess;
import dev.memdi.testing.Await;
import dev.memdi.tls.TestCertificates;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Status.Code;
import io.grpc.TlsChannelCredentials;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class GrpcTlsTest extends GrpcEdgeFixture {
  private static final String SCAN = "memdi.v1.KeyValue/Scan";

  private final TestCertificates certificates = TestCertificates.create();
  private final FixedAccess access = new FixedAccess().with("shop", "secret", "read");

  @Override
  public Config config() throws IOException {
    return ConfigFactory.parseString(
            "memdi.tls { client-certificates = accepted, reload-every = 1s }")
        .withFallback(certificates.issueServer(Duration.ofDays(30)))
        .withFallback(certificates.config());
  }

  @Override
  public Access access() {
    return access;
  }

  private Code scan(TlsChannelCredentials.Builder tls) throws IOException {
    tls.trustManager(certificates.file("ca.crt").toFile());
    ManagedChannel client =
        Grpc.newChannelBuilderForAddress("127.0.0.1", port(), tls.build()).build();
    try {
      return new RawCall(client, SCAN, new byte[] {24, 1}).status().getCode(); // limit: 1
    } finally {
      client.shutdownNow();
    }
  }

  @Test
  void clientAuthenticatesByItsCertificate() throws Exception {
    certificates.authority().issueClient("shop", Duration.ofDays(1));
    assertThat(scan(TlsChannelCredentials.newBuilder())).isEqualTo(Code.UNAUTHENTICATED);
    assertThat(
            scan(
                TlsChannelCredentials.newBuilder()
                    .keyManager(
                        certificates.file("shop.crt").toFile(),
                        certificates.file("shop.key").toFile())))
        .isEqualTo(Code.OK);
  }

  @Test
  void clientWithoutTlsLearnsWhy() throws IOException {
    try (Socket socket = new Socket("127.0.0.1", port())) {
      socket.getOutputStream().write('P');
      assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII))
          .endsWith("this port needs TLS");
    }
    assertThat(new RawCall(channel(), SCAN, new byte[0]).status().getCode())
        .isEqualTo(Code.UNAVAILABLE);
  }

  @Test
  @Tag("long")
  void replacedCertificateIsShownWithoutARestart() throws IOException {
    assertThat(daysOfShown()).isEqualTo(29);
    certificates.issueServer(Duration.ofDays(60));
    Await.that("the port has the new certificate", () -> daysOfShown() == 59);
  }

  private long daysOfShown() {
    try (var socket =
        (SSLSocket) certificates.client().getSocketFactory().createSocket("127.0.0.1", port())) {
      SSLParameters parameters = socket.getSSLParameters();
      parameters.setApplicationProtocols(new String[] {"h2"});
      socket.setSSLParameters(parameters);
      socket.startHandshake();
      assertThat(socket.getApplicationProtocol()).isEqualTo("h2");
      var shown = (X509Certificate) socket.getSession().getPeerCertificates()[0];
      return Duration.between(Instant.now(), shown.getNotAfter().toInstant()).toDays();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
