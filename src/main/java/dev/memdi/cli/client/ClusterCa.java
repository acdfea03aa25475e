package dev.memdi.cli.client;

import dev.memdi.tls.OutgoingTls;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;

/** The CA that a command trusts when it connects to nodes with TLS. */
public final class ClusterCa {
  public static final String VARIABLE = "MEMDI_CA_FILE";

  /** For the help of each command that takes a URL. */
  public static final String HELP =
      "With https, set MEMDI_CA_FILE in the environment to the certificate of the cluster's CA,"
          + " unless this machine trusts it already.";

  /** The CAs that this machine trusts. */
  public static final ClusterCa SYSTEM = new ClusterCa(Optional.empty());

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
    SSLContext context = OutgoingTls.of(Optional.of(file), Optional.empty(), Optional.empty());
    return new ClusterCa(Optional.of(context.getSocketFactory()));
  }

  public void addTo(HttpURLConnection connection) {
    if (connection instanceof HttpsURLConnection encrypted) {
      sockets.ifPresent(encrypted::setSSLSocketFactory);
    }
  }
}
