package dev.memdi.resharding.core;

import dev.memdi.api.FillPolicy;
import dev.memdi.api.Seats;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.placement.core.Space;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The nodes of the cluster at one moment.
 *
 * @param nodes those that have answered
 * @param receivers the names of the nodes that may get new replicas
 * @param replicas how many replicas each shard should have
 * @param isComplete whether all reachable nodes have answered
 * @param hasOutage whether a node that may have replicas of the keyspace does not answer
 * @param obstacle the outage, drain, upgrade or other resharding that delays a new attempt
 */
public record ClusterSurvey(
    List<NodeSpace> nodes,
    SortedSet<String> receivers,
    int replicas,
    Map<Integer, Seats> assignments,
    boolean isComplete,
    boolean hasOutage,
    Optional<String> obstacle) {

  List<NodeSpace> candidates() {
    return nodes.stream().filter(node -> receivers.contains(node.name())).toList();
  }

  Seats seatsOf(int shard) {
    return assignments.getOrDefault(shard, Seats.ANYWHERE);
  }

  /** The cluster with further nodes like its fullest ones, spread over their zones. */
  ClusterSurvey withMoreNodes(int count) {
    List<NodeSpace> models = new ArrayList<>(candidates());
    models.sort(Comparator.comparingDouble(node -> -node.used().fillOf(node.capacity())));
    List<NodeSpace> all = new ArrayList<>(nodes);
    SortedSet<String> names = new TreeSet<>(receivers);
    for (int i = 0; i < count && !models.isEmpty(); i++) {
      // the zone with the fewest empty nodes needs one most
      NodeSpace model =
          models.stream()
              .min(
                  Comparator.comparingLong(it ->
                      all.stream()
                          .filter(
                              node -> node.zone().equals(it.zone()) && node.replicas().isEmpty())
                          .count()))
              .orElseThrow();
      all.add(model.emptyAs("new node " + i));
      names.add(all.getLast().name());
    }
    return new ClusterSurvey(all, names, replicas, assignments, isComplete, hasOutage, obstacle);
  }

  ClusterSurvey shrunk(ShardGeneration generation, double part) {
    List<NodeSpace> smaller = nodes.stream().map(node -> node.shrunk(generation, part)).toList();
    return new ClusterSurvey(
        smaller, receivers, replicas, assignments, isComplete, hasOutage, obstacle);
  }

  /** The memory that the indexes take in each shard, however few documents it has. */
  long indexBytesPerShard(ShardGeneration generation) {
    return nodes.stream()
        .flatMap(node -> node.replicasOf(generation).stream())
        .mapToLong(replica -> replica.indexes().fixedBytes())
        .max()
        .orElse(0);
  }

  /** The size of each shard, by its largest replica. */
  List<Space> sizes(ShardGeneration generation) {
    return IntStream.range(generation.first(), generation.end())
        .mapToObj(
            shard -> replicasOf(shard).map(NodeSpace.Replica::size).reduce(Space.NONE, Space::max))
        .toList();
  }

  /** False if a shard has keys, or if no node has reported it. */
  boolean isEmpty(ShardGeneration generation) {
    return IntStream.range(generation.first(), generation.end())
        .allMatch(
            shard -> replicasOf(shard).mapToLong(NodeSpace.Replica::keys).max().orElse(1) == 0);
  }

  boolean hasReplicaOf(ShardGeneration generation) {
    return nodes.stream().anyMatch(node -> !node.replicasOf(generation).isEmpty());
  }

  Stream<NodeSpace.Replica> replicasOf(int shard) {
    return nodes.stream().flatMap(node -> Stream.ofNullable(node.replicas().get(shard)));
  }

  /** The nodes that hold more than they could without a loan. */
  Stream<NodeSpace> borrowers() {
    return nodes.stream()
        .filter(it -> it.used().memory() > FillPolicy.MAX_BY_RESHARDING * it.capacity().memory());
  }

  boolean hasBackup(ShardGeneration retired) {
    return nodes.stream().anyMatch(node -> node.backups().contains(retired.first()));
  }
}
