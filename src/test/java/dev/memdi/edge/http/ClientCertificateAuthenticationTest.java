package dev.memdi.edge.http;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.access.Access;
import dev.memdi.access.FixedAccess;
import dev.memdi.tls.TestCertificates;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Clients must show a certificate, and are authenticated by it. */
@Timeout(120)
@Tag("long")
class ClientCertificateAuthenticationTest extends HttpEdgeFixture {
  private static final TestCertificates CERTIFICATES = withUser();

  private final FixedAccess access =
      new FixedAccess().with("shop", "s1", "read,write default/orders:").with("ada", "s2", "read");

  private static TestCertificates withUser() {
    TestCertificates certificates = TestCertificates.create();
    try {
      certificates.authority().issueClient("shop", Duration.ofDays(1));
    } catch (IOException e) {
      throw new AssertionError(e);
    }
    return certificates;
  }

  @Override
  public Access access() {
    return access;
  }

  @Override
  public Config config() {
    return ConfigFactory.parseString("memdi.tls.client-certificates = required")
        .withFallback(CERTIFICATES.config());
  }

  @Override
  HttpClient.Builder httpClient() {
    return HttpClient.newBuilder().sslContext(CERTIFICATES.client("shop"));
  }

  @Override
  public String origin() {
    return "https://127.0.0.1:" + port();
  }

  @Test
  void certificateSignsItsUserIn() {
    put("/kv/orders:1", "x").is(201);
    put("/kv/carts:1", "x").isProblem(403, "denied", "refused", "shop may not write");
  }

  @Test
  void secretCountsMoreThanTheCertificate() {
    put("/kv/orders:2", "x", "Authorization", HttpAuthenticationTest.basic("ada", "s2"))
        .isProblem(403, "denied", "refused", "ada does not have the permission 'write'");
    put("/kv/orders:2", "x").is(201);
  }

  @Test
  void clientWithoutACertificateIsNotServed() {
    HttpClient stranger = HttpClient.newBuilder().sslContext(CERTIFICATES.client()).build();
    assertThatThrownBy(() ->
            stranger.send(
                request("GET", "/kv/orders:1", new byte[0]).build(), BodyHandlers.discarding()))
        .isInstanceOf(IOException.class);
  }
}
