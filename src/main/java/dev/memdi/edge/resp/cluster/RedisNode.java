package dev.memdi.edge.resp.cluster;

import dev.memdi.api.ClusterView;
import dev.memdi.api.jdk.Digests;
import dev.memdi.config.Address;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;

/**
 * A node as clients of Redis Cluster see it.
 *
 * @param bus the port for other nodes, the cluster bus of Redis
 */
public record RedisNode(String name, RedisAddress address, int bus) {
  /** Empty if the node is unreachable or has no address for Redis clients. */
  static Optional<RedisNode> of(ClusterView.Node node) {
    return withAddress(node).filter(_ -> node.reachable());
  }

  static Optional<RedisNode> withAddress(ClusterView.Node node) {
    return node.resp()
        .flatMap(RedisAddress::parse)
        .map(address -> new RedisNode(node.id().name(), address, bus(node)));
  }

  /** This node. If it has no configured address, the one that the client is connected to. */
  public static RedisNode self(ClusterView view, String name, String local) {
    Optional<ClusterView.Node> here = view.named(name);
    RedisAddress address =
        here.flatMap(ClusterView.Node::resp)
            .flatMap(RedisAddress::parse)
            .or(() -> RedisAddress.parse(local))
            .orElse(new RedisAddress("", 0));
    return new RedisNode(name, address, here.map(RedisNode::bus).orElse(0));
  }

  private static int bus(ClusterView.Node node) {
    return Address.parse(node.address()).map(Address::port).orElse(0);
  }

  /** 40 hexadecimal digits from a hash of the node's name, so that they survive a restart. */
  public static String id(String name) {
    return HexFormat.of().formatHex(Digests.sha1().digest(name.getBytes(StandardCharsets.UTF_8)));
  }

  public String id() {
    return id(name);
  }
}
