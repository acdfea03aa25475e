package dev.memdi.cli.server;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import dev.memdi.config.Address;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.List;
import java.util.Optional;

/**
 * Finds the address at which other nodes reach this one, so that a new node has to know nothing but
 * a registry or a DNS name. Nodes that find each other by DNS know each other by IP address.
 */
final class OwnAddress {
  static final String HOST = "memdi.cluster.host";
  private static final String REGISTRIES = "memdi.cluster.registries";
  private static final String DNS = "memdi.cluster.dns";

  /** The name service knows a new machine only after some time. */
  private static final int SECONDS_FOR_DNS = 60;

  private OwnAddress() {}

  /**
   * The value for {@code memdi.cluster.host}; empty if it can stay as it is.
   *
   * @param waits whether to wait for a DNS name that is not known yet
   * @throws ConfigException if it can't be found
   */
  static Optional<String> of(Config config, boolean waits) {
    boolean isSet = !"reference.conf".equals(config.getValue(HOST).origin().resource());
    String name = config.getString(DNS);
    if (!name.isEmpty()) {
      String own = config.getString(HOST);
      String host = isSet ? own : hostOf(name);
      List<InetAddress> found = waits ? await(host) : Address.resolve(host);
      return Optional.of(
          (isSet ? found.stream() : found.stream().filter(OwnAddress::isHere))
              .findFirst()
              .map(OwnAddress::text)
              .or(() -> found.stream().flatMap(address -> towards(address).stream()).findFirst())
              .orElseThrow(() -> notFound(DNS, name)));
    }
    List<Object> registries = config.getList(REGISTRIES).unwrapped();
    if (isSet || registries.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        registries.stream()
            .flatMap(registry -> Address.resolve(hostOf(registry.toString())).stream())
            .flatMap(address -> towards(address).stream())
            .findFirst()
            .orElseThrow(() -> notFound(REGISTRIES, registries.toString())));
  }

  private static ConfigException notFound(String key, String value) {
    return new ConfigException.Generic(
        "%s = %s: this machine finds no address for it. Check the name and the network, or set this"
                .formatted(key, value)
            + " node's address with --cluster HOST:PORT");
  }

  private static String hostOf(String address) {
    int colon = address.lastIndexOf(':');
    return (colon < 0 ? address : address.substring(0, colon)).replaceAll("[\\[\\]]", "");
  }

  private static List<InetAddress> await(String host) {
    List<InetAddress> found = Address.resolve(host);
    try {
      for (int second = 0; found.isEmpty() && second < SECONDS_FOR_DNS; second++) {
        Thread.sleep(1000);
        found = Address.resolve(host);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return found;
  }

  private static boolean isHere(InetAddress address) {
    try {
      return NetworkInterface.getByInetAddress(address) != null;
    } catch (SocketException e) {
      return false;
    }
  }

  /** The local end of a connection. A datagram socket finds it without sending anything. */
  private static Optional<String> towards(InetAddress address) {
    try (DatagramSocket socket = new DatagramSocket()) {
      socket.connect(new InetSocketAddress(address, 1));
      return Optional.of(text(socket.getLocalAddress()));
    } catch (SocketException e) { // there is no route
      return Optional.empty();
    }
  }

  private static String text(InetAddress address) {
    return address.getHostAddress().replaceFirst("%.*", "");
  }
}
