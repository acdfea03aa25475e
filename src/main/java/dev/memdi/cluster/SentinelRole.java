package dev.memdi.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.memdi.api.NodeId;
import dev.memdi.config.Address;
import dev.memdi.config.NodeSettings;
import dev.memdi.config.Settings;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Optional;
import java.util.stream.StreamSupport;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.typed.Cluster;

/**
 * Publishes the address of a node's Sentinel port as one of its Pekko Cluster roles: {@code
 * memdi-sentinel/host:port}, percent-encoded. Earlier versions ignore it.
 */
public final class SentinelRole {
  private static final String PREFIX = "memdi-sentinel/";

  private SentinelRole() {}

  /** The value for {@code pekko.cluster.roles}; empty without such a port, or if it is unknown. */
  public static Optional<String> encode(Settings settings) {
    NodeSettings.Sentinel sentinel = settings.node().sentinel();
    String host =
        NodeRole.EVERYWHERE.contains(sentinel.host())
            ? settings
                .node()
                .resp()
                .advertised()
                .flatMap(Address::parse)
                .map(Address::host)
                .orElse(settings.cluster().host())
            : sentinel.host();
    return sentinel
        .advertised()
        .or(() -> NodeRole.reached(host, sentinel.port(), settings))
        .filter(_ -> settings.node().hasSentinelPort())
        .map(address -> PREFIX + URLEncoder.encode(address, UTF_8));
  }

  /** The {@code host:port} of a member of this node's cluster. */
  public static Optional<String> addressOf(NodeId node, ActorSystem<?> system) {
    return StreamSupport.stream(Cluster.get(system).state().getMembers().spliterator(), false)
        .filter(member -> NodeRole.of(member).filter(role -> role.id().equals(node)).isPresent())
        .flatMap(member -> member.getRoles().stream())
        .filter(role -> role.startsWith(PREFIX))
        .findFirst()
        .map(role -> URLDecoder.decode(role.substring(PREFIX.length()), UTF_8));
  }
}
