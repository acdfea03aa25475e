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
import java.util.function.Predicate;

/**
 * The cluster as the clients of Redis Sentinel see it at one port: the primary is the master, and
 * each node is a Sentinel.
 *
 * @param replicaPorts the port of each node that answers as a replica, as {@code host:port}
 * @param ownPort empty on the Redis port
 */
public record Sentinels(
    NodeSettings.Sentinel settings,
    NodeId self,
    LeaderDirectory leaders,
    Function<NodeId, Optional<String>> replicaPorts,
    Optional<OwnPort> ownPort) {
  /**
   * The port that is only a Sentinel.
   *
   * @param addresses that port of each node, as {@code host:port}
   * @param redisPort the Redis port of this node
   */
  public record OwnPort(Function<NodeId, Optional<String>> addresses, int redisPort) {}

  /** The Sentinel or the replica of a node. */
  public record Other(String name, RedisAddress address, boolean isUp) {}

  public Sentinels at(OwnPort port) {
    return new Sentinels(settings, self, leaders, replicaPorts, Optional.of(port));
  }

  public boolean isOwnPort() {
    return ownPort.isPresent();
  }

  /** Whether clients may ask without authenticating. */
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

  /** The primary, unless no node has an address for Redis clients. */
  public Optional<RedisNode> advertisedPrimary() {
    return leaders.primary().node().flatMap(this::forClients);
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

  /** The Sentinels of the other nodes, with the same kind of port. */
  public List<Other> others() {
    return except(
        self.name(),
        node -> ownPort.map(port -> port.addresses().apply(node.id())).orElse(node.resp()),
        _ -> true);
  }

  /** The replica ports of all nodes but the primary. A stopping or sick node is down. */
  public List<Other> replicas(RedisNode primary) {
    return except(
        primary.name(),
        node -> replicaPorts.apply(node.id()),
        node -> !node.leaving() && !leaders.view().givesWay(node.id().name()));
  }

  private List<Other> except(
      String excluded,
      Function<ClusterView.Node, Optional<String>> port,
      Predicate<ClusterView.Node> isOpen) {
    ClusterView view = leaders.view();
    return view.nodes().stream()
        .map(node -> node.id().name())
        .filter(name -> !name.equals(excluded))
        .distinct()
        .flatMap(name -> view.named(name).stream())
        .flatMap(node ->
            port
                .apply(node)
                .flatMap(RedisAddress::parse)
                .map(address ->
                    new Other(
                        node.id().name(), address, view.reaches(node.id()) && isOpen.test(node)))
                .stream())
        .toList();
  }

  /** Whether this node reaches the node with that name. */
  public boolean reaches(String name) {
    ClusterView view = leaders.view();
    return view.named(name).filter(node -> view.reaches(node.id())).isPresent();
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
            String move = from.get().inEvent() + " " + to.get().inEvent();
            names().forEach(name -> subscribers.accept(Bytes.utf8(name + " " + move)));
          }
        });
  }
}
