package dev.memdi.edge.http;

import com.typesafe.config.Config;
import dev.memdi.edge.http.server.GeneratedPipelinesTest;
import dev.memdi.tls.TestCertificates;
import java.io.IOException;
import java.net.Socket;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Tag;

/** Pipelines behave as they do without TLS. */
@Tag("long")
class GeneratedPipelinesOverTlsTest extends GeneratedPipelinesTest {
  private static final TestCertificates CERTIFICATES = TestCertificates.create();

  @Override
  public Config config() {
    return CERTIFICATES.config();
  }

  @Override
  public Socket connect() throws IOException {
    var socket =
        (SSLSocket) CERTIFICATES.client().getSocketFactory().createSocket("127.0.0.1", port());
    socket.setSoTimeout(20_000);
    socket.startHandshake(); // or an empty pipeline would close its half before that
    return socket;
  }
}
