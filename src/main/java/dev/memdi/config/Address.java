package dev.memdi.config;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** A host name or IP address, and a port. */
public record Address(String host, int port) {
  /** Orders addresses by their text, in the same way on all nodes. */
  public static final Comparator<Address> ORDER = Comparator.comparing(Address::toString);

  /** Parses {@code host:port} or {@code [ipv6]:port}. Returns empty if {@code text} is neither. */
  public static Optional<Address> parse(String text) {
    int colon = text.lastIndexOf(':');
    if (colon < 1) {
      return Optional.empty();
    }
    String host = text.substring(0, colon);
    boolean bracketed = host.startsWith("[") && host.endsWith("]") && host.length() > 2;
    if (bracketed ? host.chars().anyMatch(Character::isWhitespace) : !isPlainHost(host)) {
      return Optional.empty();
    }
    String digits = text.substring(colon + 1);
    if (!digits.matches("[0-9]{1,5}")) {
      return Optional.empty();
    }
    int port = Integer.parseInt(digits);
    return port < 1 || port > 65535
        ? Optional.empty()
        : Optional.of(new Address(bracketed ? host.substring(1, host.length() - 1) : host, port));
  }

  static boolean isPlainHost(String host) {
    return !host.isEmpty()
        && host.chars().noneMatch(c -> c <= ' ' || c == ':' || c == '/' || c == '[' || c == ']');
  }

  /** The IP addresses of a host; empty if the name service does not know it. May block. */
  public static List<InetAddress> resolve(String host) {
    try {
      return List.of(InetAddress.getAllByName(host));
    } catch (UnknownHostException e) {
      return List.of();
    }
  }

  @Override
  public String toString() {
    return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
  }
}
