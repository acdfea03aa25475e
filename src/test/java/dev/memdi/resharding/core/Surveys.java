package dev.memdi.resharding.core;

import dev.memdi.api.Seats;
import dev.memdi.api.resharding.ReplicaIndexes;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.placement.core.Space;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Clusters whose nodes have 1,000 MiB of memory, and three replicas of shard 0. */
final class Surveys {
  static final long MIB = 1 << 20;
  static final ShardGeneration OLD = new ShardGeneration(0, 1);
  static final Space CAPACITY = new Space(1_000 * MIB, 1_000 * MIB);

  private Surveys() {}

  static ClusterSurvey cluster(int nodes, long mebibytes) {
    return cluster(Collections.nCopies(nodes, ""), new Space(mebibytes * MIB, 0), CAPACITY);
  }

  static ClusterSurvey cluster(List<String> zones, Space shard, Space capacity) {
    List<NodeSpace> nodes = new ArrayList<>();
    for (int i = 0; i < zones.size(); i++) {
      var replica =
          new NodeSpace.Replica(shard.equals(Space.NONE) ? 0 : 1, shard, ReplicaIndexes.NONE);
      nodes.add(
          new NodeSpace(
              "n" + i,
              "",
              zones.get(i),
              i < 3 ? shard : Space.NONE,
              capacity,
              new TreeMap<>(i < 3 ? Map.of(0, replica) : Map.of()),
              List.of(),
              0));
    }
    return of(nodes, Optional.empty());
  }

  /** The same cluster, in which these nodes have such a replica of a shard. */
  static ClusterSurvey with(
      ClusterSurvey cluster, int shard, long mebibytes, ReplicaIndexes indexes, String... holders) {
    List<NodeSpace> nodes = new ArrayList<>(cluster.nodes());
    nodes.replaceAll(node -> {
      if (!List.of(holders).contains(node.name())) {
        return node;
      }
      var replicas = new TreeMap<>(node.replicas());
      replicas.put(shard, new NodeSpace.Replica(1, new Space(mebibytes * MIB, 0), indexes));
      Space used =
          replicas.values().stream().map(NodeSpace.Replica::size).reduce(Space.NONE, Space::plus);
      return new NodeSpace(
          node.name(), "", node.zone(), used, node.capacity(), replicas, List.of(), node.ceiling());
    });
    return new ClusterSurvey(
        nodes,
        cluster.receivers(),
        cluster.replicas(),
        cluster.assignments(),
        true,
        false,
        cluster.obstacle());
  }

  /** The same cluster, whose nodes lend as they do by default. */
  static ClusterSurvey lending(ClusterSurvey cluster) {
    List<NodeSpace> nodes = new ArrayList<>(cluster.nodes());
    nodes.replaceAll(it ->
        new NodeSpace(
            it.name(),
            "",
            it.zone(),
            it.used(),
            it.capacity(),
            it.replicas(),
            List.of(),
            Math.min(it.used().memory() + 780 * MIB, 1_730 * MIB)));
    return of(nodes, Optional.empty());
  }

  /** The shards 1024 and 1025 are assigned to all nodes. */
  static ClusterSurvey of(List<NodeSpace> nodes, Optional<String> obstacle) {
    SortedSet<String> names = new TreeSet<>(nodes.stream().map(NodeSpace::name).toList());
    return new ClusterSurvey(
        nodes,
        names,
        3,
        Map.of(1024, new Seats(names), 1025, new Seats(names)),
        true,
        false,
        obstacle);
  }
}
