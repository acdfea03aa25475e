package dev.memdi.tls;

import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The certification paths from a certificate to a trusted CA (RFC 4158). A renewed or cross-signed
 * CA gives several. Only the best one counts: it is valid now, and stays so the longest.
 */
final class CertificatePaths {
  /** A certificate, and the file that it is from. */
  record Entry(X509Certificate certificate, String file) {
    static List<Entry> all(List<X509Certificate> certificates, String file) {
      return certificates.stream().map(certificate -> new Entry(certificate, file)).toList();
    }

    Instant from() {
      return certificate.getNotBefore().toInstant();
    }

    Instant until() {
      return certificate.getNotAfter().toInstant();
    }

    Duration lifetime() {
      return Duration.between(from(), until());
    }

    boolean isValidAt(Instant now) {
      return !now.isBefore(from()) && !now.isAfter(until());
    }

    /** Names the certificate by its subject. Many issuers leave that empty, and name only hosts. */
    String name() {
      String subject = certificate.getSubjectX500Principal().toString();
      return subject.isEmpty()
          ? "the certificate for " + HostNames.describe(certificate)
          : "the certificate of " + subject;
    }

    private boolean hasSigned(Entry other) {
      if (!certificate
          .getSubjectX500Principal()
          .equals(other.certificate.getIssuerX500Principal())) {
        return false;
      }
      try {
        other.certificate.verify(certificate.getPublicKey());
        return true;
      } catch (GeneralSecurityException e) {
        return false;
      }
    }
  }

  private final List<Entry> chain;
  private final List<Entry> authorities;
  private final List<List<Entry>> trusted = new ArrayList<>();

  /** Paths that end without a trusted CA. They count only if there are no others. */
  private final List<List<Entry>> untrusted = new ArrayList<>();

  /**
   * @param chain begins with the certificate whose paths these are
   */
  CertificatePaths(List<Entry> chain, List<Entry> authorities) {
    this.chain = List.copyOf(chain);
    this.authorities = List.copyOf(authorities);
    extend(List.of(chain.getFirst()));
  }

  /** As OpenSSL does, it continues from a trusted intermediate CA to a trusted root. */
  private void extend(List<Entry> path) {
    Entry last = path.getLast();
    boolean isTrusted = authorities.contains(last);
    List<Entry> issuers =
        isTrusted && last.hasSigned(last)
            ? List.of()
            : Stream.concat(authorities.stream(), isTrusted ? Stream.empty() : chain.stream())
                .filter(issuer -> !path.contains(issuer) && issuer.hasSigned(last))
                .distinct()
                .toList();
    if (issuers.isEmpty()) {
      (isTrusted ? trusted : untrusted).add(path);
    }
    issuers.forEach(issuer -> extend(Stream.concat(path.stream(), Stream.of(issuer)).toList()));
  }

  private List<Entry> best(Instant now) {
    return Collections.max(
        trusted.isEmpty() ? untrusted : trusted,
        Comparator.comparing((List<Entry> path) -> path.stream().allMatch(e -> e.isValidAt(now)))
            .thenComparing(path -> firstToExpire(path).until()));
  }

  /** The certificate of the best path that expires first, or has expired. */
  Entry firstToExpire(Instant now) {
    return firstToExpire(best(now));
  }

  private static Entry firstToExpire(List<Entry> path) {
    return Collections.min(path, Comparator.comparing(Entry::until));
  }

  /**
   * Returns the chain that the node shows: that of the file, without certificates that are not
   * valid now.
   *
   * @throws TlsFileException if a certificate below the CA is not valid now, or if the file has
   *     another order
   */
  List<X509Certificate> toShow(Instant now) throws TlsFileException {
    for (Entry entry : best(now)) {
      // Java ignores the dates of a trusted CA, so the nodes can still work together.
      boolean isAnchor = authorities.contains(entry) && !entry.equals(chain.getFirst());
      if (!entry.isValidAt(now) && !isAnchor) {
        throw new TlsFileException(
            entry.file(),
            now.isAfter(entry.until())
                ? "%s has expired on %s".formatted(entry.name(), entry.until())
                : "%s is not valid before %s".formatted(entry.name(), entry.from()));
      }
    }
    List<Entry> valid = chain.stream().filter(entry -> entry.isValidAt(now)).toList();
    int inOrder = inOrder(valid);
    if (inOrder < valid.size() && valid.size() == chain.size()) {
      Entry next = valid.get(inOrder);
      throw new TlsFileException(
          next.file(),
          "certificate %d, of %s, is not the issuer of the one before it: begin with the node's, and let each be followed by its issuer's"
              .formatted(inOrder + 1, next.certificate().getSubjectX500Principal()));
    }
    return valid.subList(0, inOrder).stream().map(Entry::certificate).toList();
  }

  /** Java shows a chain only if each certificate is followed by that of its issuer. */
  private static int inOrder(List<Entry> chain) {
    int count = 1;
    while (count < chain.size()
        && chain.get(count).hasSigned(chain.get(count - 1))
        && !chain.subList(0, count).contains(chain.get(count))) {
      count++;
    }
    return count;
  }
}
