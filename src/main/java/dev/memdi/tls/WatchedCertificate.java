package dev.memdi.tls;

import dev.memdi.api.Bytes;
import dev.memdi.api.Finding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One certificate of a node, as its files have it now. Follows the contents of the files; their
 * times and names are unreliable, for example where Kubernetes replaces a link. Thread-safe.
 */
final class WatchedCertificate {
  private static final Logger LOG = LoggerFactory.getLogger(Certificates.class);

  private static final Duration WARNS_BEFORE = Duration.ofDays(21);

  /** Certificates that are valid for days only are warned of in the last part of their time. */
  private static final int PART_OF_LIFETIME = 5;

  private static final Duration WARNS_EVERY = Duration.ofDays(1);

  /** The paths of the files. */
  record Source(String certificate, String key, String authorities) {
    private CertificateSet.Files read() throws TlsFileException {
      return new CertificateSet.Files(read(certificate), read(key), read(authorities));
    }

    private static PemFile read(String file) throws TlsFileException {
      try {
        return new PemFile(file, Bytes.wrap(Files.readAllBytes(Path.of(file))));
      } catch (NoSuchFileException e) {
        throw new TlsFileException(file, "there is no such file");
      } catch (IOException | InvalidPathException e) {
        throw new TlsFileException(file, "can't be read: " + e);
      }
    }
  }

  /** Accepts files for the certificate's purpose, or throws the reason why they don't fit. */
  interface Check {
    CertificateSet.Checked apply(CertificateSet.Files files, Instant now) throws TlsFileException;
  }

  private final Source source;
  private final Check check;
  private final InstantSource clock;
  private volatile CertificateSet.Checked current;
  private CertificateSet.Files used;
  private CertificateSet.Files seen;
  private String lastProblem = "";
  private Instant nextWarning = Instant.MIN;

  WatchedCertificate(Source source, Check check, InstantSource clock) throws TlsFileException {
    this.source = source;
    this.check = check;
    this.clock = clock;
    this.used = source.read();
    this.seen = used;
    this.current = check.apply(used, clock.instant());
    warnOfExpiry();
  }

  CertificateSet current() {
    return current.set();
  }

  /**
   * Loads the files if they have changed and are valid. They must be the same at two checks in a
   * row, since a writer may not have finished. Returns whether the next check should be soon.
   */
  synchronized boolean reloadIfChanged() {
    boolean settled;
    try {
      CertificateSet.Files now = source.read();
      settled = now.equals(seen);
      seen = now;
      if (settled && !now.equals(used)) {
        current = check.apply(now, clock.instant());
        used = now;
        LOG.info(
            "new connections use the changed certificates, which are valid until {} ({})",
            firstToExpire().until(),
            source.certificate());
        nextWarning = Instant.MIN;
      }
      if (settled) {
        lastProblem = "";
      }
    } catch (TlsFileException e) {
      settled = true;
      String problem = String.valueOf(e.getMessage());
      if (!problem.equals(lastProblem)) {
        LOG.warn(
            "the changed certificates can't be used, so the old ones stay in use: {}", problem);
      }
      lastProblem = problem;
    }
    warnOfExpiry();
    return !settled;
  }

  private CertificatePaths.Entry firstToExpire() {
    return current.paths().firstToExpire(clock.instant());
  }

  /** The time until the first certificate of the best path expires; negative if it has. */
  Duration left() {
    return Duration.between(clock.instant(), firstToExpire().until());
  }

  /** Names the certificate that expires soon, or has expired. */
  Optional<Finding> expiry() {
    CertificatePaths.Entry first = firstToExpire();
    Duration left = Duration.between(clock.instant(), first.until());
    if (left.compareTo(WARNS_BEFORE) >= 0
        || left.compareTo(first.lifetime().dividedBy(PART_OF_LIFETIME)) >= 0) {
      return Optional.empty();
    }
    String text =
        left.isNegative()
            ? "%s in %s has expired on %s: replace it, because clients reject it"
            : "%s in %s expires on %s: replace it, or new connections fail after that";
    return Optional.of(
        new Finding(
            left.isNegative() ? Finding.Kind.CERTIFICATE_EXPIRED : Finding.Kind.CERTIFICATE_EXPIRES,
            text.formatted(first.name(), first.file(), first.until())));
  }

  private void warnOfExpiry() {
    Instant now = clock.instant();
    if (!now.isBefore(nextWarning)) {
      expiry()
          .ifPresent(soon -> {
            LOG.warn("{}", soon.text());
            nextWarning = now.plus(WARNS_EVERY);
          });
    }
  }
}
