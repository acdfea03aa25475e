package dev.memdi.edge.http;

import com.typesafe.config.Config;
import dev.memdi.tls.TestCertificates;
import java.net.http.HttpClient;
import org.junit.jupiter.api.Tag;

/** The image's health check, with a node that needs TLS. */
@Tag("cluster")
@Tag("long")
class ContainerHealthOverTlsTest extends ContainerHealthTest {
  private static final TestCertificates CERTIFICATES = TestCertificates.create();

  @Override
  public Config config() {
    return CERTIFICATES.config();
  }

  @Override
  HttpClient.Builder httpClient() {
    return HttpClient.newBuilder().sslContext(CERTIFICATES.client());
  }

  @Override
  public String origin() {
    return "https://127.0.0.1:" + port();
  }
}
