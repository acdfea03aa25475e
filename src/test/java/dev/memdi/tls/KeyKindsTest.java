package dev.memdi.tls;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.config.Settings;
import dev.memdi.tls.CertificateWriter.Issued;
import dev.memdi.tls.CertificateWriter.Template;
import dev.memdi.tls.CertificateWriter.Use;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import javax.security.auth.x500.X500Principal;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The kinds of keys that certificates of other CAs have. */
@Tag("long")
class KeyKindsTest {
  @TempDir Path directory;

  private static KeyPair keys(String algorithm, String kind) throws Exception {
    KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
    if (algorithm.equals("EC")) {
      generator.initialize(new ECGenParameterSpec(kind));
    }
    return generator.generateKeyPair();
  }

  private TlsContexts contexts(KeyPair keys) throws Exception {
    TestCertificates files = TestCertificates.in(directory);
    PemFile ca = PemFile.read(files.file("ca.crt"));
    Issued issuer =
        new Issued(
            ca.certificates().getFirst(),
            PemFile.read(files.file("ca.key")).keyFor(ca.certificates().getFirst().getPublicKey()));
    Template template =
        new Template(
            Use.NODE,
            new X500Principal("CN=n"),
            List.of("memdi-node", "127.0.0.1"),
            Instant.now(),
            Instant.now().plus(Duration.ofDays(1)));
    Issued node = CertificateWriter.signedBy(issuer, template, keys);
    Files.writeString(files.file("node.crt"), PemFile.text(node.certificate()));
    Files.writeString(files.file("node.key"), PemFile.text(node.key()));
    return Certificates.read(Settings.from(files.config()), InstantSource.system()).current();
  }

  @ParameterizedTest
  @CsvSource({
    "EC, secp256r1",
    "EC, secp384r1",
    "EC, secp521r1",
    "RSA, ''",
    "RSASSA-PSS, ''",
    "Ed25519, ''",
    "Ed448, ''"
  })
  void nodesOpenLinksWithEveryKindOfKey(String algorithm, String kind) throws Exception {
    TlsContexts contexts = contexts(keys(algorithm, kind));
    try (LinkEnds ends = new LinkEnds(contexts, contexts)) {
      assertThat(ends.shakeHands()).isTrue();
    }
  }

  /** As while certificates are replaced one after the other. */
  @ParameterizedTest
  @CsvSource({"EC, secp384r1", "RSA, ''"})
  void nodesWithDifferentCommonKeysOpenLinks(String algorithm, String kind) throws Exception {
    TlsContexts one = contexts(keys("EC", "secp256r1"));
    TlsContexts other = contexts(keys(algorithm, kind));
    try (LinkEnds ends = new LinkEnds(one, other);
        LinkEnds reversed = new LinkEnds(other, one)) {
      assertThat(ends.shakeHands()).isTrue();
      assertThat(reversed.shakeHands()).isTrue();
    }
  }
}
