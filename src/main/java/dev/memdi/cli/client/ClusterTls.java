package dev.memdi.cli.client;

import dev.memdi.api.Bytes;
import dev.memdi.tls.OutgoingTls;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The CA that a command trusts when it connects to nodes with TLS, and the certificate that it
 * presents. Follows the contents of their files, since an archiver outlives both. Thread-safe.
 */
public final class ClusterTls {
  public static final String CA = "MEMDI_CA_FILE";
  static final String CERTIFICATE = "MEMDI_CERT_FILE";
  static final String KEY = "MEMDI_KEY_FILE";

  /** For the help of each command that takes a URL. */
  public static final String HELP =
      "With https, set MEMDI_CA_FILE in the environment to the certificate of the cluster's CA,"
          + " unless this machine trusts it already. MEMDI_CERT_FILE and MEMDI_KEY_FILE name a"
          + " client certificate.";

  /** Uses the JVM's own settings. */
  public static final ClusterTls SYSTEM =
      new ClusterTls(Optional.empty(), Optional.empty(), Optional.empty());

  private final Optional<Path> ca;
  private final Optional<Path> certificate;
  private final Optional<Path> key;
  private List<Bytes> seen = List.of();
  private @Nullable SSLSocketFactory sockets;

  private ClusterTls(Optional<Path> ca, Optional<Path> certificate, Optional<Path> key) {
    this.ca = ca;
    this.certificate = certificate;
    this.key = key;
  }

  public static ClusterTls of(Map<String, String> environment) throws IOException {
    return in(file(environment, CA), file(environment, CERTIFICATE), file(environment, KEY));
  }

  /**
   * Reads PEM files, as {@link OutgoingTls#of} does.
   *
   * @param ca the only certificates to trust
   */
  public static ClusterTls in(Optional<Path> ca, Optional<Path> certificate, Optional<Path> key)
      throws IOException {
    if (key.isPresent() && certificate.isEmpty()) {
      throw new IOException("%s is set: set %s too".formatted(KEY, CERTIFICATE));
    } else if (ca.isEmpty() && certificate.isEmpty()) {
      return SYSTEM;
    }
    ClusterTls tls = new ClusterTls(ca, certificate, key);
    tls.load(tls.contents());
    return tls;
  }

  private static Optional<Path> file(Map<String, String> environment, String variable)
      throws IOException {
    String file = environment.getOrDefault(variable, "");
    if (!file.isEmpty() && !Files.isReadable(Path.of(file))) {
      throw new IOException("cannot read the file %s (%s)".formatted(file, variable));
    }
    return file.isEmpty() ? Optional.empty() : Optional.of(Path.of(file));
  }

  public synchronized void addTo(HttpURLConnection connection) {
    if (sockets != null && connection instanceof HttpsURLConnection encrypted) {
      try {
        List<Bytes> now = contents();
        if (!now.equals(seen)) {
          load(now);
        }
      } catch (IOException e) {
        LoggerFactory.getLogger(ClusterTls.class)
            .warn(
                "the changed certificates can't be used, so the old ones stay in use: {}",
                e.getMessage());
      }
      encrypted.setSSLSocketFactory(sockets);
    }
  }

  private void load(List<Bytes> contents) throws IOException {
    seen = contents;
    sockets = OutgoingTls.of(ca, certificate, key).getSocketFactory();
  }

  /** Leaves out pipes, which can be read only once. */
  private List<Bytes> contents() throws IOException {
    List<Bytes> contents = new ArrayList<>();
    for (Path file : Stream.of(ca, certificate, key).flatMap(Optional::stream).toList()) {
      if (Files.isRegularFile(file) && Files.isReadable(file)) {
        contents.add(Bytes.wrap(Files.readAllBytes(file)));
      }
    }
    return contents;
  }
}
