package dev.memdi.resharding.core;

import dev.memdi.api.resharding.ReplicaIndexes;
import dev.memdi.api.resharding.ShardGeneration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * How far the new shards of a resharding are with their search indexes. After a switch, searches
 * would wait for the rest.
 *
 * @param permille of the slowest replica; 1,000 only if all are ready
 * @param failure names a node on which an index has failed that the old shards have
 */
record IndexReadiness(int permille, Optional<String> failure) {
  private static final int ALL = 1_000;

  static IndexReadiness of(ClusterSurvey cluster, ShardGeneration from, ShardGeneration to) {
    int needed =
        shards(from)
            .map(shard ->
                in(cluster, shard).stream().mapToInt(ReplicaIndexes::usable).max().orElse(0))
            .min()
            .orElse(0);
    Optional<String> failure =
        cluster.nodes().stream()
            .filter(node ->
                node.replicasOf(to).stream()
                    .map(NodeSpace.Replica::indexes)
                    .anyMatch(it -> it.failed() > 0 && it.usable() < needed))
            .findFirst()
            .map(node ->
                "an index of the new shards has failed on node %s: see its log"
                    .formatted(node.name()));
    return new IndexReadiness(
        shards(to).map(shard -> permille(in(cluster, shard), needed)).min().orElse(ALL), failure);
  }

  /** A replica that lags or has stopped builds nothing, and is not elected either. */
  private static int permille(List<ReplicaIndexes> replicas, int needed) {
    return replicas.stream().mapToInt(ReplicaIndexes::usable).max().orElse(0) < needed
        ? 0
        : replicas.stream()
            .filter(it -> it.building() > 0)
            .mapToInt(it -> Math.min(ALL - 1, it.permille()))
            .min()
            .orElse(ALL);
  }

  private static IntStream shards(ShardGeneration generation) {
    return IntStream.range(generation.first(), generation.end());
  }

  private static List<ReplicaIndexes> in(ClusterSurvey cluster, int shard) {
    return cluster.replicasOf(shard).map(NodeSpace.Replica::indexes).toList();
  }

  Optional<String> obstacle() {
    return permille == ALL
        ? Optional.empty()
        : Optional.of("the new shards are building their indexes (%d %%)".formatted(permille / 10));
  }
}
