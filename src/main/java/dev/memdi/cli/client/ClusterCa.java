package dev.memdi.cli.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.memdi.config.TextFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;

/** The CA that a command trusts when it connects to nodes with TLS. */
public final class ClusterCa {
  public static final String VARIABLE = "MEMDI_CA_FILE";

  /** For the help of each command that takes a URL. */
  public static final String HELP =
      "With https, set MEMDI_CA_FILE in the environment to the certificate of the cluster's CA,"
          + " unless this machine trusts it already.";

  /** The CAs that this machine trusts. */
  public static final ClusterCa SYSTEM = new ClusterCa(Optional.empty());

  private static final byte DER_SEQUENCE = 0x30;

  private final Optional<SSLSocketFactory> sockets;

  private ClusterCa(Optional<SSLSocketFactory> sockets) {
    this.sockets = sockets;
  }

  public static ClusterCa of(Map<String, String> environment) throws IOException {
    String file = environment.getOrDefault(VARIABLE, "");
    if (!file.isEmpty() && !Files.isReadable(Path.of(file))) {
      throw new IOException("cannot read the file %s (%s)".formatted(file, VARIABLE));
    }
    return file.isEmpty() ? SYSTEM : in(Path.of(file));
  }

  /** Trusts the certificates in a PEM file, and no others. */
  public static ClusterCa in(Path file) throws IOException {
    try (InputStream pem = new ByteArrayInputStream(content(file))) {
      KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
      trusted.load(null, null);
      for (Certificate ca : CertificateFactory.getInstance("X.509").generateCertificates(pem)) {
        trusted.setCertificateEntry("ca-" + trusted.size(), ca);
      }
      if (trusted.size() == 0) {
        throw new IOException(file + " has no certificate: it must be a PEM file with the CA's");
      }
      TrustManagerFactory trust =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      trust.init(trusted);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, trust.getTrustManagers(), null);
      return new ClusterCa(Optional.of(context.getSocketFactory()));
    } catch (GeneralSecurityException e) {
      throw new IOException(file + " is no PEM file with certificates: " + e.getMessage(), e);
    }
  }

  /** The JDK finds no certificate behind a byte order mark. It also reads DER, which is no text. */
  private static byte[] content(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    try {
      boolean isDer = bytes.length > 0 && bytes[0] == DER_SEQUENCE;
      return isDer ? bytes : TextFile.decodeLeniently(bytes).getBytes(UTF_8);
    } catch (TextFile.NotUtf8Exception e) {
      throw new IOException(file + ": " + e.getMessage(), e);
    }
  }

  public void addTo(HttpURLConnection connection) {
    if (connection instanceof HttpsURLConnection encrypted) {
      sockets.ifPresent(encrypted::setSSLSocketFactory);
    }
  }
}
