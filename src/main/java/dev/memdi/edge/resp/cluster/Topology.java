package dev.memdi.edge.resp.cluster;

import dev.memdi.admin.ClusterAdministration;
import dev.memdi.admin.QuorumRead;
import dev.memdi.api.ClusterView;
import dev.memdi.api.Copies;
import dev.memdi.api.Keyspace;
import dev.memdi.api.NodeId;
import dev.memdi.api.Status;
import dev.memdi.routing.LeaderDirectory;
import dev.memdi.routing.Router;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The leaders and replicas of the shards. Every authenticated client may read them, since clients
 * of Redis Cluster ask for them when they connect.
 */
public final class Topology {
  private final ClusterAdministration administration;
  private final NodeId self;
  private final LeaderDirectory leaders;
  private @Nullable CompletableFuture<List<Status.Shard>> lastQuery; // guarded by this

  public Topology(ClusterAdministration administration, NodeId self, LeaderDirectory leaders) {
    this.administration = administration;
    this.self = self;
    this.leaders = leaders;
  }

  /** The slots of a keyspace, for a client that has connected to this node at {@code local}. */
  public CompletionStage<SlotMap> slotMap(Keyspace keyspace, String local) {
    return shards(keyspace)
        .thenApply(shards -> {
          ClusterView view = leaders.view();
          return SlotMap.of(keyspace, shards, view, RedisNode.self(view, self.name(), local));
        });
  }

  /**
   * The map without redirects. Each node then lists all keys, so there must be only one master: the
   * primary, or a stand-in while that fails.
   *
   * @param scansReplicas whether the client must learn of no replica. Its master is then another
   *     node than the one that it has asked, so that it knows two nodes if one fails
   */
  public SlotMap withOneMaster(SlotMap map, boolean scansReplicas) {
    Optional<String> primary = leaders.primary().name();
    RedisNode master =
        map.nodes().stream()
            .filter(node -> !(scansReplicas && node.equals(map.self())))
            .filter(node ->
                leaders
                    .view()
                    .named(node.name())
                    .filter(it -> leaders.seemsAlive(it.id()))
                    .isPresent())
            .max(Comparator.comparing(node -> primary.equals(Optional.of(node.name()))))
            .orElse(map.self());
    return map.withMaster(
        master,
        map.nodes().stream().filter(node -> !scansReplicas && !node.equals(master)).toList());
  }

  /** The shards as this node's own replicas know them; if it has none of some, the cluster's. */
  private CompletionStage<List<Status.Shard>> shards(Keyspace keyspace) {
    if (keyspace.isLeaderless()) {
      return CompletableFuture.completedStage(List.of()); // each node serves all keys
    }
    return administration
        .node()
        .thenCompose(node -> {
          List<Status.Shard> here = shards(node, keyspace);
          return here.size() == keyspace.shards()
              ? CompletableFuture.completedStage(here)
              : shardsOfCluster();
        });
  }

  /**
   * Callers share the query in flight. It costs a report from each node, and all clients ask at
   * once when a leader changes.
   */
  private synchronized CompletionStage<List<Status.Shard>> shardsOfCluster() {
    if (lastQuery == null || lastQuery.isDone()) {
      lastQuery = administration.cluster().thenApply(Status.Cluster::shards).toCompletableFuture();
    }
    return lastQuery;
  }

  private static List<Status.Shard> shards(Status.Node node, Keyspace keyspace) {
    return node.replicas().stream()
        .filter(replica -> keyspace.holds(replica.shard()))
        .filter(replica -> replica.role() != Status.Role.UNBORN)
        .map(replica ->
            new Status.Shard(
                replica.shard(),
                replica.role() == Status.Role.LEADER ? Optional.of(node.id()) : replica.leader(),
                replica.term(),
                replica.commitIndex(),
                replica.peers()))
        .toList();
  }

  /** Reads a key from several replicas. The caller has checked that the client may read it. */
  public void readQuorum(QuorumRead read, Router router, Consumer<Copies> whenDone) {
    read.start(administration, router, whenDone);
  }

  /** The reachable voters of each shard, besides its leader. It leaves out unknown shards. */
  public CompletionStage<Map<Integer, Long>> followers() {
    return administration
        .cluster()
        .thenApply(cluster ->
            cluster.shards().stream()
                .filter(shard -> !shard.replicas().isEmpty())
                .collect(Collectors.toMap(Status.Shard::shard, this::followersOf)));
  }

  private long followersOf(Status.Shard shard) {
    ClusterView view = leaders.view();
    return shard.replicas().stream()
        .filter(Status.Peer::voter)
        .flatMap(peer -> view.named(peer.node().name()).stream())
        .filter(ClusterView.Node::reachable)
        .skip(1)
        .count();
  }

  /**
   * The followers that a majority has in each shard, if the replicas are as the catalog assigns
   * them. It is only a hint.
   */
  public long followersInMajority(Keyspace keyspace) {
    List<ClusterView.Node> nodes = leaders.view().holders().nodes();
    return IntStream.range(keyspace.first(), keyspace.end())
        .mapToLong(
            shard -> nodes.stream().filter(it -> leaders.isAssigned(shard, it.id().name())).count())
        .map(assigned -> (assigned == 0 ? nodes.size() : assigned) / 2)
        .min()
        .orElse(0);
  }

  /** Asks all nodes for their replicas, and returns the new count. */
  public CompletionStage<Long> update(FollowerCount count) {
    return administration.nodes().thenApply(count::update);
  }
}
