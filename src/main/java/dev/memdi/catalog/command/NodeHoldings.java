package dev.memdi.catalog.command;

import dev.memdi.api.Keyspaces;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.api.Seats;
import dev.memdi.api.Status;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.PartitionHoldings;
import dev.memdi.routing.Administration.Verdict;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Which shards have a node as a member, and whether its replicas could be elsewhere. */
final class NodeHoldings {
  private final String node;
  private final Status.Cluster cluster;

  /** The members of the shards that have the node, by the numbers of these shards. */
  private final Map<Integer, Set<String>> shards = new TreeMap<>();

  /** The nodes that may get replicas, now or when they are back. */
  private final Set<String> receivers = new TreeSet<>();

  private final PartitionHoldings partitions;

  NodeHoldings(
      String node,
      ClusterCatalog catalog,
      Status.Cluster cluster,
      List<LeaderlessKeyspace> configured) {
    this.partitions = new PartitionHoldings(node, catalog, configured);
    this.node = node;
    this.cluster = cluster;
    for (Status.Shard shard : cluster.shards()) {
      add(
          shard.shard(),
          shard.replicas().stream()
              .map(replica -> replica.node().name())
              .collect(Collectors.toSet()));
    }
    Map<Integer, Seats> assignments = catalog.assignments();
    add(
        Keyspaces.SYSTEM_SHARD,
        assignments
            .getOrDefault(Keyspaces.SYSTEM_SHARD, Seats.ANYWHERE)
            .nodes()); // no node reports this shard
    receivers.addAll(catalog.holders());
    cluster.nodes().stream()
        .filter(member -> member.holdsData() && member.state().equals("up"))
        .forEach(member -> receivers.add(member.id().name())); // it may have just joined
    receivers.removeAll(catalog.draining());
    receivers.remove(node);
  }

  private void add(int shard, Set<String> members) {
    if (members.contains(node)) {
      shards.put(shard, members);
    }
  }

  /** Whether the node is there and answers. */
  boolean isReachable() {
    return isReachable(node, cluster);
  }

  static boolean isReachable(String node, Status.Cluster cluster) {
    return cluster.nodes().stream()
        .anyMatch(member -> member.id().name().equals(node) && member.reachable());
  }

  /** The number of shards that have the node as a member, without the catalog's. */
  long replicas() {
    return shards.keySet().stream().filter(shard -> shard != Keyspaces.SYSTEM_SHARD).count();
  }

  PartitionHoldings partitions() {
    return partitions;
  }

  /** Whether another node could have one of its replicas. */
  boolean canMove() {
    return partitions.canMove()
        || shards.values().stream().anyMatch(members -> !members.containsAll(receivers));
  }

  /** The replicas of keyspaces that no other node can have, as a sentence, if there are any. */
  List<String> obstacles() {
    List<String> stuck =
        shards.entrySet().stream()
            .filter(shard -> shard.getKey() != Keyspaces.SYSTEM_SHARD)
            .filter(shard -> shard.getValue().containsAll(receivers))
            .map(shard -> shard.getKey().toString())
            .toList();
    String which = stuck.size() == replicas() ? "" : " of shards " + String.join(", ", stuck);
    return stuck.isEmpty()
        ? List.of()
        : List.of(
            "no other node can take its replicas%s: there will be one replica fewer"
                .formatted(which));
  }

  /** An answer with these obstacles, and those of the partitions. */
  Verdict accepted(String message, List<String> obstacles) {
    return new Verdict.Accepted(
        message, Stream.concat(obstacles.stream(), partitions.obstacles().stream()).toList());
  }

  /** The progress of the removal, as a sentence. */
  String progress() {
    if (replicas() == 0 && partitions.canMove()) {
      return "%d leaderless partitions still have %s".formatted(partitions.count(), node);
    }
    return replicas() == 0
        ? "no shard has %s as a member: it is leaving the cluster".formatted(node)
        : "%d of %d shards still have %s".formatted(replicas(), cluster.shards().size(), node);
  }
}
