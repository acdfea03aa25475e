package dev.memdi.link;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.tls.RemotingTls;
import dev.memdi.tls.TestCertificates;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Links and offers go by TLS. */
@Tag("cluster")
@Tag("long")
class PeerLinksOverTlsTest extends PeerLinksTest {
  private static final TestCertificates CERTIFICATES = TestCertificates.create();

  @Override
  Config config() {
    return CERTIFICATES
        .config()
        .withFallback(
            ConfigFactory.parseString(
                """
                pekko.remote.artery.transport = tls-tcp
                pekko.remote.artery.ssl.ssl-engine-provider = "%s"
                """
                    .formatted(RemotingTls.class.getName())))
        .withFallback(super.config());
  }

  @Override
  Socket connect(int port) throws IOException {
    return connectAs(TestCertificates.NODE, port);
  }

  private static Socket connectAs(String name, int port) throws IOException {
    return CERTIFICATES
        .client(name)
        .getSocketFactory()
        .createSocket(InetAddress.getLoopbackAddress(), port);
  }

  @Test
  void certificateOfAClientOpensNoLink() throws Exception {
    CERTIFICATES.authority().issueClient("shop", Duration.ofDays(1));
    int port = listeningPort();
    awaitLink();
    try (SSLSocket client = (SSLSocket) connectAs("shop", port)) {
      client.setSoTimeout(20_000);
      assertThatThrownBy(
              () -> {
                client.getOutputStream().write(1);
                var _ = client.getInputStream().readAllBytes();
              })
          .isInstanceOf(IOException.class)
          .isNotInstanceOf(java.net.SocketTimeoutException.class);
    }
  }
}
