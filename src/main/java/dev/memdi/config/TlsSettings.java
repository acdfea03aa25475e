package dev.memdi.config;

import java.time.Duration;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The settings in {@code memdi.tls}. Without files there is no TLS.
 *
 * @param certFile the node's certificate, and those between it and the CA
 * @param keyFile its private key
 * @param caFile the certificates of all CAs that nodes and clients may have theirs from
 * @param serverCertFile a second certificate with its chain, which clients see; may be empty
 * @param serverKeyFile its private key
 * @param reloadEvery how often to look for changed files
 * @param clientUser the part of a client's certificate that names its user
 * @param nodeName a DNS name in the certificate of every node, and of no client
 */
public record TlsSettings(
    String certFile,
    String keyFile,
    String caFile,
    String serverCertFile,
    String serverKeyFile,
    Duration reloadEvery,
    Clients clients,
    ClientCertificates clientCertificates,
    ClientUser clientUser,
    String nodeName) {
  private static final Pattern DNS_NAME =
      Pattern.compile("[A-Za-z0-9]([A-Za-z0-9-]*[A-Za-z0-9])?(\\.[A-Za-z0-9-]+)*");

  /** Whether clients use TLS. */
  public enum Clients {
    ON,
    /** Both kinds of connections are accepted. */
    OPTIONAL,
    OFF
  }

  /** Whether clients may show a certificate. */
  public enum ClientCertificates {
    OFF,
    ACCEPTED,
    REQUIRED
  }

  /** The parts of a certificate that can name a user. */
  public enum ClientUser {
    /** The common name of the subject. */
    CN,
    /** The subject alternative name that is a URI, as in SPIFFE. */
    URI
  }

  static TlsSettings read(ConfigReader reader) {
    return new TlsSettings(
        reader.text("memdi.tls.cert-file"),
        reader.text("memdi.tls.key-file"),
        reader.text("memdi.tls.ca-file"),
        reader.text("memdi.tls.server-cert-file"),
        reader.text("memdi.tls.server-key-file"),
        reader.duration("memdi.tls.reload-every", SettingRange.UP_TO_A_DAY),
        reader.choice("memdi.tls.clients", Clients.class),
        reader.choice("memdi.tls.client-certificates", ClientCertificates.class),
        reader.choice("memdi.tls.client-user", ClientUser.class),
        reader.text("memdi.tls.node-name").toLowerCase(Locale.ROOT));
  }

  /** Whether there is TLS: always between nodes, and for clients as {@code clients} says. */
  public boolean isOn() {
    return !certFile.isBlank();
  }

  void check(Problems problems) {
    boolean server = !serverCertFile.isBlank() || !serverKeyFile.isBlank();
    boolean any = server || Stream.of(certFile, keyFile, caFile).anyMatch(file -> !file.isBlank());
    String both = "must be set too, because another file of memdi.tls is";
    problems.expect(!any || !certFile.isBlank(), "memdi.tls.cert-file", both);
    problems.expect(!any || !keyFile.isBlank(), "memdi.tls.key-file", both);
    problems.expect(!any || !caFile.isBlank(), "memdi.tls.ca-file", both);
    problems.expect(!server || !serverCertFile.isBlank(), "memdi.tls.server-cert-file", both);
    problems.expect(!server || !serverKeyFile.isBlank(), "memdi.tls.server-key-file", both);
    problems.expect(
        clientCertificates != ClientCertificates.REQUIRED || clients == Clients.ON,
        "memdi.tls.client-certificates",
        "needs memdi.tls.clients = on, because clients without TLS show no certificate",
        "memdi.tls.clients");
    problems.expect(
        clientCertificates != ClientCertificates.REQUIRED || any,
        "memdi.tls.client-certificates",
        "needs memdi.tls.cert-file, because without TLS no client shows a certificate");
    problems.expect(
        DNS_NAME.matcher(nodeName).matches(),
        "memdi.tls.node-name",
        "must be a DNS name, such as memdi-node");
  }
}
