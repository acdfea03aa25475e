package dev.memdi.tls;

import dev.memdi.config.DurableFile;
import dev.memdi.tls.CertificateWriter.Issued;
import dev.memdi.tls.CertificateWriter.Template;
import dev.memdi.tls.CertificateWriter.Use;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import javax.naming.ldap.Rdn;
import javax.security.auth.x500.X500Principal;

/**
 * A directory with a CA of its own, and the certificates that it has signed: {@code ca.crt} and
 * {@code ca.key}, and the same two for each node and client. Only the files' owner can read them.
 */
public final class CertificateAuthority {
  private static final String NAME = "ca";
  private static final String CERTIFICATE = ".crt";
  private static final String KEY = ".key";
  private static final Duration CA_LIFETIME = Duration.ofDays(3650);

  /** Certificates are valid from a moment ago, since the clocks of nodes differ. */
  private static final Duration CLOCK_DIFFERENCE = Duration.ofHours(1);

  private final Path directory;
  private final Issued ca;

  private CertificateAuthority(Path directory, Issued ca) {
    this.directory = directory;
    this.ca = ca;
  }

  /** Uses the CA in a directory, or creates both. */
  public static CertificateAuthority in(Path directory) throws IOException {
    Path certificate = directory.resolve(NAME + CERTIFICATE);
    Path key = directory.resolve(NAME + KEY);
    if (Files.exists(certificate) || Files.exists(key)) {
      return new CertificateAuthority(directory, read(certificate, key));
    }
    Files.createDirectories(directory);
    String name = "memdi CA " + UUID.randomUUID().toString().substring(0, 8);
    try {
      Issued made = CertificateWriter.selfSigned(template(Use.CA, name, List.of(), CA_LIFETIME));
      write(directory, NAME, made);
      return new CertificateAuthority(directory, made);
    } catch (GeneralSecurityException e) {
      throw new IOException("this JVM can't make certificates", e);
    }
  }

  private static Issued read(Path certificate, Path key) throws IOException {
    try {
      PemFile found = PemFile.read(certificate);
      X509Certificate ca = found.certificates().getFirst();
      return new Issued(ca, CertificateSet.keyOf(ca, found, PemFile.read(key)));
    } catch (TlsFileException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /** Whether a certificate can be for that name or address. */
  public static boolean isHost(String text) {
    return HostNames.address(text).isPresent() || HostNames.isName(text);
  }

  /** Whether there is a certificate of that name. */
  public boolean has(String name) {
    return Files.exists(directory.resolve(name + CERTIFICATE));
  }

  /** Whether the certificate of that name is a node's. It must exist. */
  public boolean isOfNode(String name) throws IOException {
    return !HostNames.dnsNames(certificate(name)).isEmpty(); // a client's has no names of hosts
  }

  /** The URIs in the certificate of that name, if it exists. */
  public List<String> urisOf(String name) throws IOException {
    return has(name) ? HostNames.uris(certificate(name)) : List.of();
  }

  /** Whether the certificate of that name stays valid for {@code time} from now. It must exist. */
  public boolean lasts(String name, Duration time) throws IOException {
    return certificate(name).getNotAfter().toInstant().isAfter(Instant.now().plus(time));
  }

  private X509Certificate certificate(String name) throws IOException {
    try {
      return PemFile.read(directory.resolve(name + CERTIFICATE)).certificates().getFirst();
    } catch (TlsFileException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /**
   * Makes the certificate of a node, and replaces an earlier one.
   *
   * @param hosts the names and IP addresses by which clients and other nodes reach it
   * @param nodeName as in {@code memdi.tls.node-name}
   */
  public void issueNode(String name, List<String> hosts, String nodeName, Duration lifetime)
      throws IOException {
    List<String> names = new ArrayList<>(List.of(nodeName));
    names.addAll(hosts);
    issue(name, template(Use.NODE, name, names, lifetime));
  }

  /** Makes the certificate by which a client authenticates as {@code user}. */
  public void issueClient(String user, Duration lifetime) throws IOException {
    issueClient(user, List.of(), lifetime);
  }

  /** The same, with URIs as alternative names. */
  public void issueClient(String user, List<String> uris, Duration lifetime) throws IOException {
    issue(user, template(Use.CLIENT, user, uris, lifetime));
  }

  void issue(String file, Template template) throws IOException {
    try {
      write(directory, file, CertificateWriter.signedBy(ca, template));
    } catch (GeneralSecurityException e) {
      throw new IOException("the CA in " + directory + " can't sign: it must have an EC key", e);
    }
  }

  private static Template template(Use use, String name, List<String> names, Duration lifetime) {
    Instant now = Instant.now();
    return new Template(
        use,
        new X500Principal("CN=" + Rdn.escapeValue(name)),
        names,
        now.minus(CLOCK_DIFFERENCE),
        now.plus(lifetime));
  }

  private static void write(Path directory, String name, Issued issued)
      throws IOException, GeneralSecurityException {
    DurableFile.replace(directory.resolve(name + KEY), PemFile.text(issued.key()));
    DurableFile.replace(directory.resolve(name + CERTIFICATE), PemFile.text(issued.certificate()));
  }
}
