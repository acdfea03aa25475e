package dev.memdi.tls;

import dev.memdi.api.Finding;
import dev.memdi.config.InvalidConfigException;
import dev.memdi.config.Settings;
import dev.memdi.config.TlsSettings;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The certificates that a node uses now: its own, and perhaps a second one for its clients. Each is
 * replaced for itself, so wrong files of one don't delay the other. Thread-safe.
 */
final class Certificates {
  private final TlsSettings settings;
  private final WatchedCertificate node;
  private final Optional<WatchedCertificate> server;
  private volatile TlsContexts current;
  private List<CertificateSet> used;

  private Certificates(Settings all, InstantSource clock) throws TlsFileException {
    this.settings = all.tls();
    CertificateSet.Need need = CertificateSet.Need.of(all);
    this.node =
        new WatchedCertificate(
            source(settings.certFile(), settings.keyFile()),
            (files, now) -> CertificateSet.ofNode(files, need, now),
            clock);
    this.server =
        settings.serverCertFile().isBlank()
            ? Optional.empty()
            : Optional.of(
                new WatchedCertificate(
                    source(settings.serverCertFile(), settings.serverKeyFile()),
                    CertificateSet::ofServer,
                    clock));
    this.used = sets();
    this.current = contexts();
  }

  private WatchedCertificate.Source source(String certificate, String key) {
    return new WatchedCertificate.Source(certificate, key, settings.caFile());
  }

  /**
   * Reads the files for the first time.
   *
   * @throws InvalidConfigException names the file that can't be used, and the reason
   */
  static Certificates read(Settings settings, InstantSource clock) {
    try {
      return new Certificates(settings, clock);
    } catch (TlsFileException e) {
      throw new InvalidConfigException(List.of("memdi.tls: " + e.getMessage()));
    }
  }

  private List<WatchedCertificate> all() {
    return Stream.concat(Stream.of(node), server.stream()).toList();
  }

  private List<CertificateSet> sets() {
    return all().stream().map(WatchedCertificate::current).toList();
  }

  private TlsContexts contexts() {
    return TlsContexts.of(node.current(), server.map(WatchedCertificate::current), settings);
  }

  TlsContexts current() {
    return current;
  }

  WatchedCertificate node() {
    return node;
  }

  Optional<WatchedCertificate> server() {
    return server;
  }

  /** Loads the files that have changed. Returns whether the next check should be soon. */
  synchronized boolean reloadIfChanged() {
    boolean soon = false;
    for (WatchedCertificate certificate : all()) {
      soon |= certificate.reloadIfChanged();
    }
    if (!sets().equals(used)) {
      current = contexts();
      used = sets();
    }
    return soon;
  }

  /** The certificates that expire soon, or have expired. */
  List<Finding> expiries() {
    return all().stream().flatMap(certificate -> certificate.expiry().stream()).toList();
  }
}
