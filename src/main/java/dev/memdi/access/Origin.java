package dev.memdi.access;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * Where a request comes from.
 *
 * @param protocol such as {@code http} or {@code resp}
 * @param address the client's IP address, without the port
 * @param isScript whether it is a command within a script of that client
 */
public record Origin(String protocol, String address, boolean isScript) {
  public Origin(String protocol, String address) {
    this(protocol, address, false);
  }

  /** The origin of a connection. A client that has already gone may have no address any more. */
  public static Origin of(String protocol, @Nullable SocketAddress remote) {
    return new Origin(
        protocol,
        remote instanceof InetSocketAddress client && !client.isUnresolved()
            ? client.getAddress().getHostAddress()
            : "unknown");
  }

  /** Whether the client is on another machine. One within this process has no IP address. */
  boolean isRemote() {
    try {
      return !InetAddress.ofLiteral(address.replaceFirst("%.*", "")).isLoopbackAddress();
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  Origin ofScript() {
    return new Origin(protocol, address, true);
  }
}
