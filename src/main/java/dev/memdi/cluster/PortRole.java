package dev.memdi.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.memdi.api.NodeId;
import dev.memdi.config.Address;
import dev.memdi.config.NodeSettings;
import dev.memdi.config.Settings;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.typed.Cluster;

/**
 * Publishes the address of an optional port of a node as one of its Pekko Cluster roles, such as
 * {@code memdi-sentinel/host:port}, percent-encoded.
 */
public enum PortRole {
  SENTINEL("memdi-sentinel/"),
  REPLICA("memdi-resp-replica/");

  private final String prefix;

  PortRole(String prefix) {
    this.prefix = prefix;
  }

  /** The value for {@code pekko.cluster.roles}; empty without such a port, or if it is unknown. */
  public Optional<String> encode(Settings settings) {
    NodeSettings node = settings.node();
    NodeSettings.OptionalPort port = this == SENTINEL ? node.sentinel() : node.respReplica();
    String host =
        NodeRole.EVERYWHERE.contains(port.host())
            ? node.resp()
                .advertised()
                .flatMap(Address::parse)
                .map(Address::host)
                .orElse(settings.cluster().host())
            : port.host();
    return port.advertised()
        .or(() -> NodeRole.reached(host, port.port(), settings))
        .filter(_ -> node.opens(port))
        .map(address -> prefix + URLEncoder.encode(address, UTF_8));
  }

  /** The {@code host:port} of a member of this node's cluster. */
  public Optional<String> addressOf(NodeId node, ActorSystem<?> system) {
    return Members.in(Cluster.get(system).state()).stream()
        .filter(member -> NodeRole.of(member).filter(role -> role.id().equals(node)).isPresent())
        .flatMap(member -> member.getRoles().stream())
        .filter(role -> role.startsWith(prefix))
        .findFirst()
        .map(role -> URLDecoder.decode(role.substring(prefix.length()), UTF_8));
  }
}
