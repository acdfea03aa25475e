package dev.memdi.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.config.InvalidConfigException;
import dev.memdi.config.Settings;
import dev.memdi.tls.CertificateWriter.Template;
import dev.memdi.tls.CertificateWriter.Use;
import io.netty.handler.ssl.OpenSslContext;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import javax.security.auth.x500.X500Principal;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class CertificatesTest {
  private static final Duration DAY = Duration.ofDays(1);

  @TempDir Path directory;
  @TempDir Path elsewhere;
  private TestCertificates files;

  @BeforeEach
  void issue() {
    files = TestCertificates.in(directory);
  }

  private Certificates read(String... settings) {
    Config config = ConfigFactory.parseString(String.join("\n", settings));
    return Certificates.read(
        Settings.from(config.withFallback(files.config())), InstantSource.system());
  }

  private void isRefused(String why, String... settings) {
    assertThatThrownBy(() -> read(settings))
        .isInstanceOf(InvalidConfigException.class)
        .hasMessageContaining(why)
        .hasMessageContaining(directory.toString());
  }

  private void issue(Use use, List<String> names, Instant from, Instant until) throws Exception {
    files
        .authority()
        .issue(
            TestCertificates.NODE,
            new Template(use, new X500Principal("CN=n"), names, from, until));
  }

  private static X509Certificate own(Certificates certificates) {
    return certificates.current().certificates().chain().getFirst();
  }

  private void copy(Path from, String to) throws Exception {
    Files.copy(from, files.file(to), StandardCopyOption.REPLACE_EXISTING);
  }

  @Test
  @EnabledOnOs(
      value = OS.LINUX,
      architectures = {"amd64", "aarch64"})
  void nodesTalkToEachOtherByBoringSsl() {
    TlsContexts contexts = read().current();
    assertThat(List.of(contexts.linkServer(), contexts.linkClient()))
        .hasOnlyElementsOfType(OpenSslContext.class);
  }

  @Test
  void nodeDoesNotStartWithoutOneOfTheFiles() throws Exception {
    for (String file : List.of("node.crt", "node.key", "ca.crt")) {
      Path kept = Files.move(files.file(file), elsewhere.resolve(file));
      isRefused(file + ": there is no such file");
      Files.move(kept, files.file(file));
    }
    assertThat(read().node().left()).isPositive();
  }

  @Test
  void nodeDoesNotStartWithTheKeyOfAnotherCertificate() throws Exception {
    files.authority().issueClient("other", DAY);
    copy(files.file("other.key"), "node.key");
    isRefused("node.key: is not the key of the certificate in");
  }

  @Test
  void nodeDoesNotStartWithAnExpiredCertificate() throws Exception {
    Instant now = Instant.now();
    issue(Use.NODE, List.of("memdi-node", "127.0.0.1"), now.minus(DAY), now.minusSeconds(1));
    isRefused("node.crt: the certificate of CN=n has expired on 20");
    issue(Use.NODE, List.of("memdi-node", "127.0.0.1"), now.plus(DAY), now.plus(DAY));
    isRefused("node.crt: the certificate of CN=n is not valid before 20");
  }

  @Test
  void nodeDoesNotStartWithTheCertificateOfAClient() throws Exception {
    files.authority().issueClient(TestCertificates.NODE, DAY);
    isRefused("node.crt: has no DNS name memdi-node (memdi.tls.node-name)");
  }

  @Test
  void nodeDoesNotStartWithTheCertificateOfAnotherHost() {
    isRefused(
        "node.crt: is not for the host 10.0.0.9 (memdi.cluster.host), which clients and other nodes"
            + " use; it is for memdi-node, localhost, 127.0.0.1",
        "memdi.cluster.host = \"10.0.0.9\"");
  }

  @Test
  void nodeThatFindsOthersNeedsNoIpAddressInItsCertificate() {
    String registry = "memdi.cluster.registries = [\"registry:3100\"]";
    for (String discovery : List.of("memdi.cluster.dns = \"memdi:25521\"", registry)) {
      assertThat(own(read(discovery, "memdi.cluster.host = \"10.0.0.9\""))).isNotNull();
    }
    isRefused("is not for the host other", registry, "memdi.cluster.host = other");
  }

  @Test
  void filesFromWindowsAreReadOrRefusedWithTheCause() throws Exception {
    String pem = Files.readString(files.file("node.crt"));
    Files.writeString(files.file("node.crt"), "\uFEFF" + pem.replace("\n", "\r\n"));
    assertThat(own(read())).isNotNull();

    Files.writeString(files.file("node.crt"), pem, StandardCharsets.UTF_16);
    isRefused("node.crt: it is not UTF-8 text: save the file as UTF-8");
  }

  @Test
  void nodeDoesNotStartWithACertificateThatOthersWouldReject() throws Exception {
    copy(TestCertificates.in(elsewhere).file("ca.crt"), "ca.crt");
    isRefused("node.crt: other nodes won't accept it by the CAs in");
  }

  @Test
  void nodeDoesNotStartWithAChainInAnotherOrder() throws Exception {
    String node = Files.readString(files.file("node.crt"));
    String ca = Files.readString(files.file("ca.crt"));
    String other = Files.readString(TestCertificates.in(elsewhere).file("ca.crt"));
    for (String chain : List.of(node + node, node + other + ca, node + ca + ca)) {
      Files.writeString(files.file("node.crt"), chain);
      isRefused("is not the issuer of the one before it: begin with the node's");
    }
    Files.writeString(files.file("node.crt"), node + ca);
    assertThat(read().node().left()).isPositive();
  }

  @Test
  void nodeNameMayHaveCapitalLetters() throws Exception {
    files.authority().issueNode("node", List.of("127.0.0.1"), "Memdi-Node", DAY);
    assertThat(read("memdi.tls.node-name = Memdi-Node").node().left()).isPositive();
  }

  @Test
  void messageSaysHowToRemoveThePasswordOfAKey() throws Exception {
    Files.writeString(
        files.file("node.key"),
        "-----BEGIN EC PRIVATE KEY-----\n"
            + "Proc-Type: 4,ENCRYPTED\n\n"
            + "AAAA\n"
            + "-----END EC PRIVATE KEY-----\n");
    isRefused("openssl pkcs8 -topk8 -nocrypt -in " + files.file("node.key") + " -out new.key");
  }

  @Test
  void newConnectionsUseAChangedCertificateWhenItsFilesAreWhole() throws Exception {
    Certificates certificates = read();
    X509Certificate old = own(certificates);
    assertThat(certificates.reloadIfChanged()).isFalse();

    TestCertificates next = TestCertificates.in(elsewhere);
    Path key = next.file("node.key");
    next.authority().issueNode("node", List.of("127.0.0.1"), "memdi-node", DAY);
    copy(key, "node.key"); // its certificate is still the old one
    assertThat(certificates.reloadIfChanged()).as("looks again soon").isTrue();
    assertThat(certificates.reloadIfChanged()).isFalse();
    assertThat(own(certificates)).isEqualTo(old);

    copy(next.file("node.crt"), "node.crt"); // its CA is not trusted yet
    assertThat(certificates.reloadIfChanged()).isTrue();
    assertThat(certificates.reloadIfChanged()).isFalse();
    assertThat(own(certificates)).isEqualTo(old);

    String both = Files.readString(files.file("ca.crt")) + Files.readString(next.file("ca.crt"));
    Files.writeString(files.file("ca.crt"), both.substring(0, both.length() - 50)); // half written
    assertThat(certificates.reloadIfChanged()).isTrue();
    assertThat(certificates.reloadIfChanged()).isFalse();
    assertThat(own(certificates)).isEqualTo(old);

    Files.writeString(files.file("ca.crt"), both);
    assertThat(certificates.reloadIfChanged()).isTrue();
    assertThat(own(certificates)).as("a file may still be written").isEqualTo(old);
    assertThat(certificates.reloadIfChanged()).isFalse();
    assertThat(own(certificates)).isNotEqualTo(old);
    assertThat(certificates.current().certificates().authorities()).hasSize(2);
  }

  @Test
  void oldCertificateStaysWhenTheFilesAreGone() throws Exception {
    Certificates certificates = read();
    X509Certificate old = own(certificates);
    Files.delete(files.file("node.crt"));
    assertThat(certificates.reloadIfChanged()).isFalse();
    assertThat(own(certificates)).isEqualTo(old);
  }

  @Test
  void timeLeftIsThatOfTheCertificateThatExpiresFirst() {
    assertThat(read().node().left()).isBetween(DAY.minusMinutes(5), DAY);
  }
}
