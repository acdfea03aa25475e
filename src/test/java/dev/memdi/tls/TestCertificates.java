package dev.memdi.tls;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.security.auth.x500.X500Principal;

/** A CA in a directory of its own, with one certificate for all nodes on this machine. */
public final class TestCertificates {
  public static final String NODE = "node";
  private static final Duration DAY = Duration.ofDays(1);

  private final Path directory;
  private final CertificateAuthority authority;

  private TestCertificates(Path directory) throws IOException {
    this.directory = directory;
    this.authority = CertificateAuthority.in(directory);
    authority.issueNode(NODE, List.of("127.0.0.1", "localhost"), "memdi-node", DAY);
  }

  public static TestCertificates in(Path directory) {
    try {
      return new TestCertificates(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** For the whole life of this JVM. */
  public static TestCertificates create() {
    try {
      Path directory = Files.createTempDirectory("memdi-tls");
      Runtime.getRuntime().addShutdownHook(new Thread(() -> delete(directory)));
      return in(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void delete(Path directory) {
    try (var files = Files.list(directory)) {
      for (Path file : files.toList()) {
        Files.delete(file);
      }
      Files.delete(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public CertificateAuthority authority() {
    return authority;
  }

  public Path file(String name) {
    return directory.resolve(name);
  }

  /** The settings of a node with these certificates. */
  public Config config() {
    return config(NODE);
  }

  Config config(String name) {
    return ConfigValueFactory.fromMap(
            Map.of(
                "cert-file", file(name + ".crt").toString(),
                "key-file", file(name + ".key").toString(),
                "ca-file", file("ca.crt").toString()))
        .atPath("memdi.tls")
        .withFallback(ConfigFactory.empty());
  }

  /** Makes or replaces a certificate for servers only, and returns the settings that use it. */
  public Config issueServer(Duration lifetime) throws IOException {
    Instant now = Instant.now();
    authority.issue(
        "server",
        new CertificateWriter.Template(
            CertificateWriter.Use.SERVER,
            new X500Principal("CN=server"),
            List.of("127.0.0.1"),
            now.minus(DAY),
            now.plus(lifetime)));
    return ConfigValueFactory.fromMap(
            Map.of(
                "server-cert-file", file("server.crt").toString(),
                "server-key-file", file("server.key").toString()))
        .atPath("memdi.tls");
  }

  /** For a client that trusts both CAs, and shows no certificate. */
  public SSLContext clientOfBoth(TestCertificates other) {
    try {
      List<X509Certificate> both = new ArrayList<>(pem("ca.crt").certificates());
      both.addAll(other.pem("ca.crt").certificates());
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, new TrustManager[] {CertificateSet.trust(both)}, null);
      return context;
    } catch (GeneralSecurityException | IOException | TlsFileException e) {
      throw new IllegalStateException(e);
    }
  }

  /** For a client that shows no certificate. */
  public SSLContext client() {
    return context(List.of());
  }

  /** For a client with a certificate. */
  public SSLContext client(String name) {
    return client(this, name);
  }

  /** For a client that trusts this CA, and has its own certificate from another. */
  public SSLContext client(TestCertificates issuer, String name) {
    try {
      X509Certificate own = issuer.pem(name + ".crt").certificates().getFirst();
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(null, null);
      store.setKeyEntry(
          "own",
          issuer.pem(name + ".key").keyFor(own.getPublicKey()),
          new char[0],
          new X509Certificate[] {own});
      KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
      keys.init(store, new char[0]);
      return context(List.of(keys.getKeyManagers()));
    } catch (GeneralSecurityException | IOException | TlsFileException e) {
      throw new IllegalStateException(e);
    }
  }

  private SSLContext context(List<KeyManager> own) {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(own.toArray(KeyManager[]::new), new TrustManager[] {trust()}, null);
      return context;
    } catch (GeneralSecurityException | IOException | TlsFileException e) {
      throw new IllegalStateException(e);
    }
  }

  private TrustManager trust() throws IOException, TlsFileException {
    return CertificateSet.trust(pem("ca.crt").certificates());
  }

  private PemFile pem(String name) throws IOException {
    return PemFile.read(file(name));
  }
}
