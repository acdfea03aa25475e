package dev.memdi.cli.server;

import com.typesafe.config.Config;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Optional;

/** Warns about a port for other nodes that is open to other machines. */
final class Exposure {
  private Exposure() {}

  /** The warning, if there is one. The node itself warns about its ports for clients. */
  static Optional<String> warning(Config config) {
    String cluster = config.getString("memdi.cluster.host");
    return isLoopback(cluster) || !config.getString("memdi.tls.cert-file").isEmpty()
        ? Optional.empty()
        : Optional.of(
            "memdi.cluster.host is "
                + cluster
                + ": without TLS (memdi.tls), anyone who can connect to this port can join the"
                + " cluster. Keep it on a private network.");
  }

  private static boolean isLoopback(String host) {
    try {
      return InetAddress.getByName(host).isLoopbackAddress();
    } catch (UnknownHostException e) {
      return false;
    }
  }
}
