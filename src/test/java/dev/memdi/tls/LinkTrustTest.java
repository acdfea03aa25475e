package dev.memdi.tls;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.config.Settings;
import dev.memdi.config.TlsSettings;
import dev.memdi.tls.CertificateWriter.Issued;
import dev.memdi.tls.CertificateWriter.Template;
import dev.memdi.tls.CertificateWriter.Use;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import javax.security.auth.x500.X500Principal;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Which nodes open links to each other: with BoringSSL, where it can be loaded. */
@Tag("ci")
class LinkTrustTest {
  private static final TlsSettings SETTINGS = Settings.from(ConfigFactory.empty()).tls();
  private static final String NAME = SETTINGS.nodeName();

  private final Issued ca = ca("ca");
  private final Issued otherCa = ca("other");

  private static Issued ca(String name) {
    try {
      return CertificateWriter.selfSigned(template(Use.CA, name));
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  private static Template template(Use use, String name, String... hosts) {
    Instant now = Instant.now();
    return new Template(
        use,
        new X500Principal("CN=" + name),
        List.of(hosts),
        now.minusSeconds(60),
        now.plus(Duration.ofDays(1)));
  }

  /** An end that trusts both CAs, unless it is a node. */
  private TlsContexts end(Issued issuer, Use use, String... hosts) throws Exception {
    Issued own = CertificateWriter.signedBy(issuer, template(use, "end", hosts));
    return TlsContexts.of(
        new CertificateSet(
            List.of(own.certificate()),
            own.key(),
            List.of(ca.certificate(), otherCa.certificate())),
        Optional.empty(),
        SETTINGS);
  }

  private TlsContexts node() throws Exception {
    Issued own = CertificateWriter.signedBy(ca, template(Use.NODE, "node", NAME));
    return TlsContexts.of(
        new CertificateSet(List.of(own.certificate()), own.key(), List.of(ca.certificate())),
        Optional.empty(),
        SETTINGS);
  }

  @Test
  void nodesAcceptEachOther() throws Exception {
    LinkEnds ends = new LinkEnds(node(), node());
    try (ends) {
      assertThat(ends.shakeHands()).isTrue();
    }
    assertThat(ends.areReleased()).isTrue();
  }

  @Test
  @Tag("long")
  void nodeAcceptsNobodyElse() throws Exception {
    List<TlsContexts> others =
        List.of(
            end(ca, Use.CLIENT), end(ca, Use.NODE, "another-name"), end(otherCa, Use.NODE, NAME));
    for (TlsContexts other : others) {
      isRejected(new LinkEnds(node(), other));
      isRejected(new LinkEnds(other, node()));
    }
  }

  private static void isRejected(LinkEnds ends) {
    try (ends) {
      assertThat(ends.shakeHands()).isFalse();
    }
    assertThat(ends.areReleased()).isTrue();
  }

  @Test
  @Tag("long")
  void nodeShowsTheCertificatesBetweenItsOwnAndTheCa() throws Exception {
    Issued between = CertificateWriter.signedBy(ca, template(Use.CA, "between"));
    Issued own = CertificateWriter.signedBy(between, template(Use.NODE, "node", NAME));
    TlsContexts node =
        TlsContexts.of(
            new CertificateSet(
                List.of(own.certificate(), between.certificate()),
                own.key(),
                List.of(ca.certificate())),
            Optional.empty(),
            SETTINGS);
    try (LinkEnds ends = new LinkEnds(node, node())) {
      assertThat(ends.shakeHands()).isTrue();
    }
    try (LinkEnds ends = new LinkEnds(node(), node)) {
      assertThat(ends.shakeHands()).isTrue();
    }
  }
}
