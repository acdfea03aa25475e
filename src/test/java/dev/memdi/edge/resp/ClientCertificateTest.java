package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.tls.TestCertificates;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Clients authenticate with certificates, but need not. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("cluster")
class ClientCertificateTest {
  private final TestCertificates certificates = TestCertificates.create();
  private RespNode started;
  private GuardedRespNode node;

  @BeforeAll
  void start() throws Exception {
    certificates.authority().issueClient("shop", Duration.ofDays(1));
    certificates.authority().issueClient("stranger", Duration.ofDays(1));
    started = RespNode.startWithTls(1, "memdi.tls.client-certificates = accepted", certificates);
    node = new GuardedRespNode(started.cluster().node(0));
    node.access().with("shop", "s1", "read,write default/orders:").with("ada", "s2", "read");
    node.access().with(TestCertificates.NODE, "s3", "read,write");
  }

  @AfterAll
  void stop() {
    started.close();
  }

  private RawRespClient client(String name) {
    return new RawRespClient(node.port(), certificates.client(name).getSocketFactory());
  }

  @Test
  void certificateSignsItsUserIn() {
    try (RawRespClient client = client("shop")) {
      assertThat(client.call("ACL", "WHOAMI")).isEqualTo("shop");
      assertThat(client.call("SET", "orders:1", "x")).isEqualTo("+OK");
      assertThat(client.call("SET", "carts:1", "x")).startsWith("-NOPERM");
      assertThat(client.call("RESET")).isEqualTo("+RESET");
      assertThat(client.call("GET", "orders:1")).isEqualTo("x");
    }
  }

  @Test
  void uriSignsItsUserInIfTheSettingSaysSo() throws Exception {
    String uri = "spiffe://example.org/ns/shop/sa/till";
    certificates.authority().issueClient("till", List.of(uri), Duration.ofDays(1));
    String settings = "memdi.tls { client-certificates = accepted, client-user = uri }";
    try (RespNode byUri = RespNode.startWithTls(1, settings, certificates);
        RawRespClient till =
            new RawRespClient(byUri.port(0), certificates.client("till").getSocketFactory())) {
      assertThat(till.call("ACL", "SETUSER", "till", "on", "+@all")).isEqualTo("+OK");
      assertThat(till.call("ACL", "WHOAMI")).isEqualTo("default");
      assertThat(till.call("ACL", "SETUSER", uri, "on", "+@all")).isEqualTo("+OK");
      assertThat(till.call("ACL", "WHOAMI")).isEqualTo(uri);
    }
  }

  @Test
  void clientInfoShowsTls() {
    try (RawRespClient client = client("shop")) {
      assertThat(client.call("CLIENT", "INFO")).contains(" tls=1 ");
    }
  }

  /** Its last words arrive while its certificate is checked. */
  @Test
  @Tag("long")
  void clientThatClosesItsSideAtOnceGetsItsAnswer() throws Exception {
    SSLSocketFactory sockets = certificates.client("shop").getSocketFactory();
    for (int i = 0; i < 20; i++) {
      try (SSLSocket socket = (SSLSocket) sockets.createSocket("127.0.0.1", node.port())) {
        socket.setSoTimeout(20_000);
        socket.getOutputStream().write("ACL WHOAMI\r\n".getBytes(StandardCharsets.US_ASCII));
        socket.shutdownOutput();
        assertThat(socket.getInputStream().readAllBytes()).asString().isEqualTo("$4\r\nshop\r\n");
        socket.getSession().invalidate(); // so that the next one shows its certificate
      }
    }
  }

  @Test
  void clientWithACertificateMayAuthenticateAsAnotherUser() {
    try (RawRespClient client = client("shop")) {
      assertThat(client.call("AUTH", "ada", "s2")).isEqualTo("+OK");
      assertThat(client.call("ACL", "WHOAMI")).isEqualTo("ada");
    }
  }

  @Test
  void certificateAuthenticatesNobodyWhenItsUserDoesNotExist() {
    try (RawRespClient client = client("stranger")) {
      assertThat(client.call("GET", "orders:1")).startsWith("-NOAUTH");
    }
  }

  @Test
  void certificateOfANodeAuthenticatesNobody() {
    try (RawRespClient client = client(TestCertificates.NODE)) {
      assertThat(client.call("GET", "orders:1")).startsWith("-NOAUTH");
    }
  }

  @Test
  void clientWithoutACertificateAuthenticatesWithASecret() {
    try (RawRespClient client =
        new RawRespClient(node.port(), certificates.client().getSocketFactory())) {
      assertThat(client.call("GET", "orders:1")).startsWith("-NOAUTH");
      assertThat(client.call("AUTH", "shop", "s1")).isEqualTo("+OK");
      assertThat(client.call("GET", "orders:1")).doesNotStartWith("-");
    }
  }

  @Test
  void certificateOfAnotherCaAuthenticatesNobody() throws Exception {
    TestCertificates others = TestCertificates.create();
    others.authority().issueClient("shop", Duration.ofDays(1));
    try (RawRespClient client =
        new RawRespClient(node.port(), certificates.client(others, "shop").getSocketFactory())) {
      assertThat(client.call("GET", "orders:1")).startsWith("-NOAUTH"); // its JVM has not shown it
    }
  }
}
