package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.tls.TestCertificates;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
@Tag("cluster")
@Tag("long")
class OptionalTlsTest {
  private static final TestCertificates CERTIFICATES = TestCertificates.create();

  @Test
  void clientsWithAndWithoutTlsUseTheSamePortWhileTlsIsOptional() {
    try (RespNode node = RespNode.startWithTls(1, "memdi.tls.clients = optional", CERTIFICATES);
        RawRespClient encrypted = node.raw(0);
        RawRespClient plain = new RawRespClient(node.port(0))) {
      assertThat(encrypted.call("SET", "k", "v")).isEqualTo("+OK");
      assertThat(plain.call("GET", "k")).isEqualTo("v");
      plain.write("GET k\r\n".repeat(2000));
      for (int i = 0; i < 2000; i++) {
        assertThat(plain.read()).isEqualTo("v");
      }
      plain.sendNoMore();
      assertThat(plain.read()).isEqualTo("closed");
    }
  }

  @Test
  void clientWithoutTlsIsToldToUseIt() {
    try (RespNode node = RespNode.startWithTls(1, "", CERTIFICATES);
        RawRespClient plain = new RawRespClient(node.port(0))) {
      plain.write("PING\r\n" + "x".repeat(100_000)); // unread input would reset the connection
      assertThat(plain.read()).startsWith("-ERR this port needs TLS: ");
      assertThat(plain.read()).isEqualTo("closed");
    }
  }
}
