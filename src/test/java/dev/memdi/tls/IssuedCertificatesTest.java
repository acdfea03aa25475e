package dev.memdi.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import dev.memdi.api.Finding;
import dev.memdi.config.Settings;
import dev.memdi.tls.CertificateWriter.Issued;
import dev.memdi.tls.CertificateWriter.Template;
import dev.memdi.tls.CertificateWriter.Use;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.security.auth.x500.X500Principal;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Certificates as other CAs issue them: in chains, renewed, cross-signed, or for servers only. */
class IssuedCertificatesTest {
  private final Instant begin = Instant.now().truncatedTo(ChronoUnit.SECONDS);
  private final Map<String, String> settings = new HashMap<>();
  private Instant now = begin;

  @TempDir Path directory;
  private Issued root;
  private Issued middle;
  private Issued node;

  @BeforeEach
  void issue() throws Exception {
    root = CertificateWriter.selfSigned(template(Use.CA, "CN=root", 900));
    middle = CertificateWriter.signedBy(root, template(Use.CA, "CN=middle", 400));
    node = CertificateWriter.signedBy(middle, template(Use.NODE, "CN=node", 90));
    write("", node, middle);
    write("ca-file", List.of(root));
  }

  private Instant day(int day) {
    return begin.plus(Duration.ofDays(day));
  }

  private Template template(Use use, String subject, int lastDay) {
    List<String> names =
        switch (use) {
          case NODE -> List.of("memdi-node", "127.0.0.1");
          case SERVER -> List.of("kv.example.com");
          default -> List.of();
        };
    return new Template(use, new X500Principal(subject), names, day(-500), day(lastDay));
  }

  /** Another certificate with the name and the key of {@code ca}. */
  private Issued again(Issued ca, Issued issuer, int lastDay) throws Exception {
    return CertificateWriter.signedBy(
        issuer,
        template(Use.CA, ca.certificate().getSubjectX500Principal().getName(), lastDay),
        new KeyPair(ca.certificate().getPublicKey(), ca.key()));
  }

  private void write(String prefix, Issued... chain) throws Exception {
    write(prefix + "cert-file", List.of(chain));
    write(prefix + "key-file", PemFile.text(chain[0].key()));
  }

  private void write(String setting, List<Issued> certificates) throws Exception {
    StringBuilder text = new StringBuilder();
    for (Issued one : certificates) {
      text.append(PemFile.text(one.certificate()));
    }
    write(setting, text.toString());
  }

  private void write(String setting, String text) throws Exception {
    settings.put(setting, Files.writeString(directory.resolve(setting), text).toString());
  }

  private Certificates read() {
    Config config = ConfigValueFactory.fromMap(settings).atPath("memdi.tls");
    return Certificates.read(Settings.from(config), () -> now);
  }

  private static void linksOpen(Certificates certificates) throws Exception {
    try (LinkEnds ends = new LinkEnds(certificates.current(), certificates.current())) {
      assertThat(ends.shakeHands()).isTrue();
    }
  }

  @Test
  @Tag("long")
  void expiredCaBesideItsRenewalDoesNotCount() throws Exception {
    Issued expired = again(root, root, -1);
    for (List<Issued> both : List.of(List.of(expired, root), List.of(root, expired))) {
      write("ca-file", both);

      Certificates certificates = read();

      assertThat(certificates.node().left()).isEqualTo(Duration.ofDays(90));
      assertThat(certificates.expiries()).isEmpty();
      linksOpen(certificates);
    }
  }

  @Test
  @Tag("long")
  void pathThatLastsLongestCounts() throws Exception {
    write("ca-file", List.of(again(root, root, 5), again(root, root, 60), again(root, root, 30)));

    assertThat(read().node().left()).isEqualTo(Duration.ofDays(60));
  }

  @Test
  @Tag("long")
  void expiredCertificatesInTheChainAreNotShownIfThereIsAValidPath() throws Exception {
    Issued former = CertificateWriter.selfSigned(template(Use.CA, "CN=former", -1));
    write("", node, again(middle, root, -1), middle, again(root, former, -1));

    Certificates certificates = read();

    assertThat(certificates.node().current().chain())
        .containsExactly(node.certificate(), middle.certificate());
    assertThat(certificates.node().left()).isEqualTo(Duration.ofDays(90));
    linksOpen(certificates);
  }

  @Test
  void refusalNamesTheCertificateThatHasExpired() throws Exception {
    write("", node, again(middle, root, -1));
    assertThatThrownBy(this::read)
        .hasMessageContaining("cert-file: the certificate of CN=middle has expired on " + day(-1));
  }

  /** Earlier releases started with it, and an upgrade must not stop halfway. */
  @Test
  void expiredCaIsAProblemAndNoReasonToStop() throws Exception {
    write("ca-file", List.of(again(root, root, -2)));
    Finding found = read().expiries().getFirst();
    assertThat(found.kind().isProblem()).isTrue();
    assertThat(found.text()).contains("CN=root", "has expired on " + day(-2));
  }

  @Test
  void warningNamesTheCertificateThatExpires() throws Exception {
    write("ca-file", List.of(again(root, root, 30)));
    Certificates certificates = read();
    String subject = "the certificate of CN=root in " + settings.get("ca-file");
    assertThat(certificates.expiries()).isEmpty();

    now = day(20);
    Finding soon = certificates.expiries().getFirst();
    assertThat(soon.kind().isProblem()).isFalse();
    assertThat(soon.text()).startsWith(subject + " expires on " + day(30));

    now = day(31);
    Finding late = certificates.expiries().getFirst();
    assertThat(late.kind().isProblem()).isTrue();
    assertThat(late.text()).startsWith(subject + " has expired on " + day(30));
  }

  @Test
  void certificateForServersOnlyServesClientsButNotNodes() throws Exception {
    Issued other = CertificateWriter.selfSigned(template(Use.CA, "CN=public", 900));
    Issued server = CertificateWriter.signedBy(other, template(Use.SERVER, "CN=kv", 45));
    write("server-", server);

    Certificates certificates = read();
    assertThat(certificates.server().orElseThrow().left()).isEqualTo(Duration.ofDays(45));
    assertThat(certificates.node().left()).isEqualTo(Duration.ofDays(90));

    write("server-", CertificateWriter.signedBy(other, template(Use.CLIENT, "CN=shop", 45)));
    assertThatThrownBy(this::read).hasMessageContaining("server-cert-file: is not for servers");

    write("", server);
    assertThatThrownBy(this::read)
        .hasMessageContaining("is for servers only")
        .hasMessageContaining("use it as memdi.tls.server-cert-file");
  }

  @Test
  @Tag("long")
  void wrongFilesOfOneCertificateDoNotBlockTheOther() throws Exception {
    write("server-", CertificateWriter.signedBy(root, template(Use.SERVER, "CN=kv", 45)));
    Certificates certificates = read();

    Issued renewed = CertificateWriter.signedBy(middle, template(Use.NODE, "CN=node", 180));
    write("", renewed, middle);
    write("server-key-file", "");
    assertThat(certificates.reloadIfChanged()).isTrue();
    assertThat(certificates.reloadIfChanged()).isFalse();

    assertThat(certificates.current().certificates().chain()).startsWith(renewed.certificate());
    assertThat(certificates.server().orElseThrow().left()).isEqualTo(Duration.ofDays(45));
  }

  @Test
  void requiredClientCertificatesNeedTls() {
    settings.clear();
    settings.put("client-certificates", "required");

    assertThatThrownBy(this::read)
        .hasMessageContainingAll("memdi.tls.client-certificates", "needs memdi.tls.cert-file");
  }

  @Test
  void secondCertificateNeedsItsKey() throws Exception {
    write("server-cert-file", List.of(node));

    assertThatThrownBy(this::read)
        .hasMessageContainingAll("memdi.tls.server-key-file", "must be set too");
  }
}
