package dev.memdi.access;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Where a request comes from.
 *
 * @param protocol such as {@code http} or {@code resp}
 * @param address the client's IP address, without the port
 * @param isScript whether it is a command within a script of that client
 */
public record Origin(String protocol, String address, boolean isScript) {
  /** The application that embeds this node. */
  public static final Origin EMBEDDED = new Origin("java", "embedded");

  /** As Java prints addresses: IPv6 in full, and a mapped one as IPv4. */
  private static final Pattern LOOPBACK = Pattern.compile("127\\..*|(0:){7}1(%.*)?");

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

  /** Whether the client may be on another machine, as one with an unknown address may. */
  boolean isRemote() {
    return !LOOPBACK.matcher(address).matches() && !equals(EMBEDDED);
  }

  Origin ofScript() {
    return new Origin(protocol, address, true);
  }
}
