package dev.memdi.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** OpenSSL and newer Pythons reject certificates that the JDK accepts. */
@Tag("long")
class OpenSslTest {
  @TempDir Path directory;

  @Test
  void openSslFindsNothingToCriticizeInStrictMode() throws Exception {
    CertificateAuthority.in(directory)
        .issueNode("node-1", List.of("localhost"), "memdi-node", Duration.ofDays(365));
    Process check =
        new ProcessBuilder(
                "openssl",
                "verify",
                "-x509_strict",
                "-purpose",
                "sslserver",
                "-verify_hostname",
                "localhost",
                "-CAfile",
                "ca.crt",
                "node-1.crt")
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .start();
    assertThat(new String(check.getInputStream().readAllBytes()).strip())
        .isEqualTo("node-1.crt: OK");
    assertThat(check.waitFor(20, TimeUnit.SECONDS)).isTrue();
  }
}
