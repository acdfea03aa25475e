package dev.memdi.resharding.core;

import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.placement.core.Space;
import java.util.List;
import java.util.SortedMap;

/**
 * A node's answer to the driver's survey.
 *
 * @param used counted as for the node's limits, so without the logs in its heap
 * @param replicas by the numbers of their shards
 * @param backups the retired generations from which it serves a backup, by their first shards
 */
public record NodeSpace(
    String name,
    String version,
    String zone,
    Space used,
    Space capacity,
    SortedMap<Integer, Replica> replicas,
    List<Integer> backups) {

  /** The size of a replica. In a storage engine it takes no memory. */
  public record Replica(long keys, Space size) {}

  NodeSpace using(Space other) {
    return new NodeSpace(name, version, zone, other, capacity, replicas, backups);
  }

  /** The space of this node's replicas of a generation. */
  Space held(ShardGeneration generation) {
    return replicas.subMap(generation.first(), generation.end()).values().stream()
        .map(Replica::size)
        .reduce(Space.NONE, Space::plus);
  }
}
