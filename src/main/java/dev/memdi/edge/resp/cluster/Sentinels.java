package dev.memdi.edge.resp.cluster;

import dev.memdi.api.Bytes;
import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.config.NodeSettings;
import dev.memdi.routing.LeaderDirectory;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The cluster as the clients of Redis Sentinel see it at one port: the primary is the master, and
 * each node is a Sentinel.
 *
 * @param ownPort empty on the Redis port
 */
public record Sentinels(
    NodeSettings.Sentinel settings,
    NodeId self,
    LeaderDirectory leaders,
    Optional<OwnPort> ownPort) {
  /**
   * The port that is only a Sentinel.
   *
   * @param addresses that port of each node, as {@code host:port}
   * @param redisPort the Redis port of this node
   */
  public record OwnPort(Function<NodeId, Optional<String>> addresses, int redisPort) {}

  /** Another node, with the same kind of port. */
  public record Other(String name, RedisAddress address, boolean isUp) {}

  public Sentinels at(OwnPort port) {
    return new Sentinels(settings, self, leaders, Optional.of(port));
  }

  public boolean isOwnPort() {
    return ownPort.isPresent();
  }

  /** Whether clients may ask without signing in. */
  public boolean isOpen() {
    return isOwnPort() && !settings.signIn();
  }

  public List<String> names() {
    return settings.names();
  }

  /**
   * The primary, for a client that has connected at {@code local}; empty before this node joins.
   */
  public Optional<RedisNode> primary(String local) {
    return leaders.primary().node().map(node -> forClients(node).orElseGet(() -> here(local)));
  }

  /** If the primary has no address for Redis clients, all nodes choose the same stand-in. */
  private Optional<RedisNode> forClients(ClusterView.Node primary) {
    ClusterView view = leaders.view();
    return RedisNode.withAddress(primary)
        .or(() ->
            view.nodes().stream()
                .filter(node -> view.reaches(node.id()))
                .flatMap(node -> RedisNode.withAddress(node).stream())
                .findFirst());
  }

  private RedisNode here(String local) {
    String host = local.substring(0, local.lastIndexOf(':') + 1);
    return RedisNode.self(
        leaders.view(), self.name(), ownPort.map(port -> host + port.redisPort()).orElse(local));
  }

  public List<Other> others() {
    ClusterView view = leaders.view();
    return view.nodes().stream()
        .map(node -> node.id().name())
        .filter(name -> !name.equals(self.name()))
        .distinct()
        .flatMap(name -> view.named(name).stream())
        .flatMap(node ->
            ownPort
                .map(port -> port.addresses().apply(node.id()))
                .orElse(node.resp())
                .flatMap(RedisAddress::parse)
                .map(address -> new Other(node.id().name(), address, view.reaches(node.id())))
                .stream())
        .toList();
  }

  /** A majority of the nodes that hold data. */
  public int quorum() {
    return leaders.view().holders().nodes().size() / 2 + 1;
  }

  /** The nodes that hold data and answer. */
  public long usable() {
    ClusterView view = leaders.view();
    return view.holders().nodes().stream().filter(node -> view.reaches(node.id())).count();
  }

  /** Completes with false if no other node takes the place of the node with that name. */
  public CompletionStage<Boolean> handOver(String from) {
    return leaders.primary().handOver(from);
  }

  /** Hands over for a stop. Completes with true if this node was the primary, and is no longer. */
  public CompletionStage<Boolean> resign() {
    boolean wasPrimary = leaders.primary().name().filter(self.name()::equals).isPresent();
    return handOver(self.name()).thenApply(done -> done && wasPrimary);
  }

  /** Passes on the messages of {@code +switch-master}. Returns the action that ends that. */
  public Runnable announceTo(Consumer<Bytes> subscribers) {
    return leaders
        .primary()
        .listen((before, now) -> {
          Optional<RedisAddress> to = forClients(now).map(RedisNode::address);
          Optional<RedisAddress> from = forClients(before).map(RedisNode::address);
          if (from.isPresent() && to.isPresent() && !from.equals(to)) {
            String move = words(from.get()) + " " + words(to.get());
            names().forEach(name -> subscribers.accept(Bytes.utf8(name + " " + move)));
          }
        });
  }

  private static String words(RedisAddress address) {
    return address.host() + " " + address.port();
  }
}
