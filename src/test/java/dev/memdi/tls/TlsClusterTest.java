package dev.memdi.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.config.Address;
import dev.memdi.testing.SharedClusters;
import dev.memdi.testkit.MemdiTestKit;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that reach each other by TLS only. */
@Timeout(120)
@Tag("cluster")
@Tag("long")
class TlsClusterTest {
  @TempDir Path directory;

  @Test
  void nodesWithCertificatesServeTogether() throws Exception {
    TestCertificates certificates = TestCertificates.in(directory);
    try (MemdiTestKit cluster =
        MemdiTestKit.start(
            3,
            certificates.config().withFallback(ConfigFactory.parseString(SharedClusters.STEADY)))) {
      for (int i = 0; i < 20; i++) {
        Key key = Key.utf8("k" + i);
        cluster.keyValues(i % 3).set(key, Bytes.utf8("v" + i)).toCompletableFuture().join();
        assertThat(
                cluster
                    .keyValues((i + 1) % 3)
                    .get(key)
                    .toCompletableFuture()
                    .join()
                    .orElseThrow()
                    .value()
                    .utf8())
            .isEqualTo("v" + i);
      }
    }
  }

  @Test
  void remotingRejectsOlderVersionsOfTls() throws Exception {
    TestCertificates certificates = TestCertificates.in(directory);
    try (MemdiTestKit cluster = MemdiTestKit.start(1, certificates.config())) {
      Address node = Address.parse(cluster.node(0).address()).orElseThrow();
      var sockets = certificates.client(TestCertificates.NODE).getSocketFactory();
      for (String version : List.of("TLSv1.2", "TLSv1.3")) {
        try (SSLSocket other = (SSLSocket) sockets.createSocket(node.host(), node.port())) {
          other.setSoTimeout(20_000);
          other.setEnabledProtocols(new String[] {version});
          if (version.equals("TLSv1.3")) {
            other.startHandshake();
          } else {
            assertThatThrownBy(other::startHandshake).isInstanceOf(SSLException.class);
          }
        }
      }
    }
  }

  /** Nodes open such connections to find out whether others run. */
  @Test
  void silentConnectionIsClosedWithItsClient() throws Exception {
    TestCertificates certificates = TestCertificates.in(directory);
    try (MemdiTestKit cluster = MemdiTestKit.start(1, certificates.config())) {
      Address node = Address.parse(cluster.node(0).address()).orElseThrow();
      for (int i = 0; i < 3; i++) {
        try (Socket silent = new Socket(node.host(), node.port())) {
          silent.setSoTimeout(20_000);
          silent.shutdownOutput();
          assertThat(silent.getInputStream().readAllBytes()).isEmpty();
        }
      }
    }
  }
}
