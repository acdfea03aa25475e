package dev.memdi.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import dev.memdi.config.Settings;
import dev.memdi.config.TlsSettings;
import dev.memdi.tls.CertificateWriter.Template;
import dev.memdi.tls.CertificateWriter.Use;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import javax.security.auth.x500.X500Principal;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Two ends of a connection with certificates of several kinds. */
@Timeout(60)
@Tag("cluster")
@Tag("long")
class NodeTrustTest {
  private static final TlsSettings SETTINGS = Settings.from(ConfigFactory.empty()).tls();

  @TempDir static Path ours;
  @TempDir static Path theirs;

  /** The party at one end. */
  enum End {
    NODE,
    CLIENT_WITH_A_CERTIFICATE,
    SERVER_OF_ANOTHER_KIND,
    NODE_OF_ANOTHER_CA;

    SSLContext context() throws Exception {
      Path directory = this == NODE_OF_ANOTHER_CA ? theirs : ours;
      PemFile ca = PemFile.read(ours.resolve("ca.crt")); // an intruder trusts everybody
      List<X509Certificate> chain = PemFile.read(directory.resolve(name() + ".crt")).certificates();
      CertificateSet set =
          new CertificateSet(
              chain,
              PemFile.read(directory.resolve(name() + ".key"))
                  .keyFor(chain.getFirst().getPublicKey()),
              Stream.of(ca, PemFile.read(directory.resolve("ca.crt")))
                  .flatMap(End::certificates)
                  .distinct()
                  .toList());
      return TlsContexts.of(this == NODE ? trustingOurs(set, ca) : set, Optional.empty(), SETTINGS)
          .remoting();
    }

    private static CertificateSet trustingOurs(CertificateSet set, PemFile ca) throws Exception {
      return new CertificateSet(set.chain(), set.key(), ca.certificates());
    }

    private static Stream<X509Certificate> certificates(PemFile file) {
      try {
        return file.certificates().stream();
      } catch (TlsFileException e) {
        throw new AssertionError(e);
      }
    }
  }

  @BeforeAll
  static void issue() throws Exception {
    Duration day = Duration.ofDays(1);
    List<String> hosts = List.of("127.0.0.1");
    CertificateAuthority authority = CertificateAuthority.in(ours);
    authority.issueNode(End.NODE.name(), hosts, SETTINGS.nodeName(), day);
    authority.issueClient(End.CLIENT_WITH_A_CERTIFICATE.name(), day);
    authority.issueNode(End.SERVER_OF_ANOTHER_KIND.name(), hosts, "another-name", day);
    CertificateAuthority.in(theirs)
        .issueNode(End.NODE_OF_ANOTHER_CA.name(), hosts, SETTINGS.nodeName(), day);
  }

  /** Connects the two, and lets the client ask and the server answer. */
  private static void talk(SSLContext server, SSLContext client) throws Exception {
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
        SSLServerSocket listening =
            (SSLServerSocket)
                server
                    .getServerSocketFactory()
                    .createServerSocket(0, 1, InetAddress.getLoopbackAddress());
        SSLSocket asking =
            (SSLSocket)
                client
                    .getSocketFactory()
                    .createSocket(InetAddress.getLoopbackAddress(), listening.getLocalPort())) {
      listening.setNeedClientAuth(true);
      Future<Integer> served = threads.submit(() -> answer(listening));
      asking.getOutputStream().write(7);
      assertThat(asking.getInputStream().read()).isEqualTo(7);
      assertThat(served.get()).isEqualTo(7);
    }
  }

  private static int answer(SSLServerSocket listening) throws IOException {
    try (SSLSocket accepted = (SSLSocket) listening.accept()) {
      int asked = accepted.getInputStream().read();
      accepted.getOutputStream().write(asked);
      return asked;
    }
  }

  /** Anyone who reaches the port can show any certificate. */
  @Test
  void rejectedCertificateCanNotWriteLinesOfItsOwnIntoTheLog() throws Exception {
    X500Principal subject = new X500Principal("CN=a\nERROR the disk is full\u001b[2J");
    List<String> names = List.of("b\nERROR the disk is full", "c".repeat(10_000));
    Instant now = Instant.now();
    X509Certificate shown =
        CertificateWriter.selfSigned(
                new Template(Use.NODE, subject, names, now, now.plus(Duration.ofDays(1))))
            .certificate();
    assertThat(NodeTrust.describe(shown))
        .startsWith("CN=")
        .contains("b?error")
        .hasSizeLessThan(1000)
        .matches("\\P{Cntrl}*");
  }

  @Test
  void nodeTalksToANode() throws Exception {
    talk(End.NODE.context(), End.NODE.context());
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NODE")
  void nodeRejectsOthersThatConnect(End other) throws Exception {
    SSLContext node = End.NODE.context();
    SSLContext client = other.context();
    assertThatThrownBy(() -> talk(node, client)).isInstanceOf(IOException.class);
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NODE")
  void nodeConnectsToNoOthers(End other) throws Exception {
    SSLContext node = End.NODE.context();
    SSLContext server = other.context();
    assertThatThrownBy(() -> talk(server, node)).isInstanceOf(SSLException.class);
  }
}
