package dev.memdi.access;

import dev.memdi.config.NodeSettings;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.stream.Stream;

/**
 * The ports that other machines can connect to.
 *
 * @param settings each address as its setting and its value
 */
public record OpenPorts(List<String> settings) {
  public OpenPorts {
    settings = List.copyOf(settings);
  }

  /** May ask for the address of a host name, so don't call it for each request. */
  public static OpenPorts of(NodeSettings node) {
    return new OpenPorts(
        Stream.of(http(node), resp(node), grpc(node))
            .flatMap(each -> each.settings.stream())
            .toList());
  }

  public static OpenPorts http(NodeSettings node) {
    return of("memdi.node.http.host", node.http().enabled(), node.http().host());
  }

  public static OpenPorts resp(NodeSettings node) {
    // each of these ports allows less than the one before it, so one warning covers all
    return Stream.of(
            of("memdi.node.resp.host", node.resp().enabled(), node.resp().host()),
            of(
                "memdi.node.resp-replica.host",
                node.opens(node.respReplica()),
                node.respReplica().host()),
            of("memdi.node.sentinel.host", node.opens(node.sentinel()), node.sentinel().host()))
        .filter(ports -> !ports.settings.isEmpty())
        .findFirst()
        .orElseGet(() -> new OpenPorts(List.of()));
  }

  public static OpenPorts grpc(NodeSettings node) {
    return of("memdi.node.grpc.host", node.grpc().enabled(), node.grpc().host());
  }

  public static OpenPorts of(String key, boolean enabled, String host) {
    return new OpenPorts(enabled && !isLoopback(host) ? List.of(key + " = " + host) : List.of());
  }

  /** May ask the name service. False for a host without an address. */
  public static boolean isLoopback(String host) {
    try {
      return InetAddress.getByName(host).isLoopbackAddress();
    } catch (UnknownHostException e) {
      return false;
    }
  }

  /** Why a node without users can't start with these ports, and the lines that let it start. */
  public List<String> refusals() {
    return settings.isEmpty()
        ? List.of()
        : List.of(
            String.join(", ", settings)
                + """
                : other machines can connect, and this node has no users. Add one of these lines:
                  memdi.access.file = users.conf  # after: memdi user add admin --role admin --file users.conf
                  memdi.access.anonymous = none   # to join a cluster that has users or a password
                  memdi.access.anonymous = admin  # to let anyone read and change everything\
                """);
  }

  /**
   * A warning for each port, with what to do. Empty as soon as there are users, or if anonymous
   * clients are meant to do nothing.
   */
  public List<String> warnings(Access access) {
    if (access.expectsAuthentication() || !isAdmitted("127.0.0.1", access)) {
      return List.of();
    }
    String advice =
        isAdmitted("unknown", access)
            ? ": other machines can connect, and there are no users, so nobody has to authenticate."
                + " Create one with: memdi user add admin --role admin"
            : ": the user default has no password, so anonymous clients of other machines are"
                + " denied. Give it one from this machine, or set memdi.access.anonymous";
    return settings.stream().map(setting -> setting + advice).toList();
  }

  private static boolean isAdmitted(String address, Access access) {
    return !access.anonymous(new Origin("", address)).user().grants().list().isEmpty();
  }
}
