package dev.memdi.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import dev.memdi.config.Settings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

  /** As cert-manager writes them: an older key format, a chain, no subject and no usages. */
  @ParameterizedTest
  @CsvSource({
    "genrsa -traditional 2048, RSA PRIVATE KEY",
    "ecparam -genkey -name prime256v1, EC PRIVATE KEY",
    "ecparam -genkey -name secp384r1 -noout, EC PRIVATE KEY"
  })
  void nodeUsesWhatOpenSslHasMade(String generation, String label) throws Exception {
    String ca = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 9";
    write("ca.crt", ca + " -keyout ca.key -subj /CN=root");
    String middle =
        write("middle.crt", ca + " -keyout middle.key -subj /CN=middle -CA ca.crt -CAkey ca.key");
    assertThat(write("node.key", generation)).contains("BEGIN " + label);
    String own =
        write(
            "node.crt",
            "req -x509 -key node.key -subj / -days 5 -CA middle.crt -CAkey middle.key"
                + " -addext basicConstraints=CA:FALSE"
                + " -addext subjectAltName=critical,DNS:memdi-node,IP:127.0.0.1");
    Files.writeString(directory.resolve("node.crt"), own + middle);
    Config config =
        ConfigValueFactory.fromMap(
                Map.of(
                    "cert-file", directory.resolve("node.crt").toString(),
                    "key-file", directory.resolve("node.key").toString(),
                    "ca-file", directory.resolve("ca.crt").toString()))
            .atPath("memdi.tls");

    TlsContexts contexts =
        Certificates.read(Settings.from(config), InstantSource.system()).current();

    try (LinkEnds ends = new LinkEnds(contexts, contexts)) {
      assertThat(ends.shakeHands()).isTrue();
    }
    InstantSource later = InstantSource.offset(InstantSource.system(), Duration.ofDays(6));
    assertThatThrownBy(() -> Certificates.read(Settings.from(config), later))
        .hasMessageContaining("the certificate for memdi-node, 127.0.0.1 has expired");
  }

  /** Writes the output of an openssl command into a file, and returns it. */
  private String write(String file, String arguments) throws Exception {
    Process openssl =
        new ProcessBuilder(("openssl " + arguments).split(" "))
            .directory(directory.toFile())
            .redirectOutput(directory.resolve(file).toFile())
            .start();
    String complaints = new String(openssl.getErrorStream().readAllBytes());
    assertThat(openssl.waitFor()).as(complaints).isZero();
    return Files.readString(directory.resolve(file));
  }
}
