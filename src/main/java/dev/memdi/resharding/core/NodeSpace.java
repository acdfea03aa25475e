package dev.memdi.resharding.core;

import dev.memdi.api.resharding.ReplicaIndexes;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.placement.core.Space;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A node's answer to the driver's survey.
 *
 * @param used counted as for the node's limits, so without the logs in its heap, but with its loan
 * @param replicas by the numbers of their shards
 * @param backups the retired generations from which it serves a backup, by their first shards
 * @param ceiling the memory that it may use with a loan from its heap's reserve; 0 without one
 */
public record NodeSpace(
    String name,
    String version,
    String zone,
    Space used,
    Space capacity,
    SortedMap<Integer, Replica> replicas,
    List<Integer> backups,
    long ceiling) {

  /** The size of a replica. In a storage engine, only its search indexes take memory. */
  public record Replica(long keys, Space size, ReplicaIndexes indexes) {}

  /** A node like this one that has just joined. */
  NodeSpace emptyAs(String otherName) {
    return new NodeSpace(
        otherName, version, zone, Space.NONE, capacity, new TreeMap<>(), List.of(), 0);
  }

  /** This node if a generation had only that part of its size. */
  NodeSpace shrunk(ShardGeneration generation, double part) {
    SortedMap<Integer, Replica> smaller = new TreeMap<>(replicas);
    smaller
        .subMap(generation.first(), generation.end())
        .replaceAll((_, it) -> new Replica(it.keys, it.size.times(part), it.indexes));
    Space left = used.minus(held(generation).times(1 - part));
    return new NodeSpace(name, version, zone, left, capacity, smaller, backups, ceiling);
  }

  Collection<Replica> replicasOf(ShardGeneration generation) {
    return replicas.subMap(generation.first(), generation.end()).values();
  }

  NodeSpace using(Space other) {
    return new NodeSpace(name, version, zone, other, capacity, replicas, backups, ceiling);
  }

  /** The space of this node's replicas of a generation. */
  Space held(ShardGeneration generation) {
    return replicasOf(generation).stream().map(Replica::size).reduce(Space.NONE, Space::plus);
  }
}
