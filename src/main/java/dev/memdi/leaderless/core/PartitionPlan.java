package dev.memdi.leaderless.core;

import dev.memdi.api.Key;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.api.Siblings;

/**
 * The fixed settings of a partition. Nodes with different numbers of partitions don't talk to each
 * other: they would map keys differently.
 *
 * @param partitions how many the keyspace has
 * @param expect how many nodes the cluster has when it is whole
 * @param keyspace its {@link LeaderlessKeyspace#id}
 * @param replicaCount how many nodes have a replica; {@link LeaderlessKeyspace#EVERYWHERE} if all
 *     have
 * @param isInitial whether this process was there when the keyspace was created, so it can't have
 *     lost anything
 */
public record PartitionPlan(
    String keyspace,
    int partition,
    int partitions,
    int expect,
    int replicaCount,
    Siblings siblings,
    boolean isInitial) {

  /** Whether the cluster agrees on the nodes that have a replica. */
  public boolean hasAssignment() {
    return replicaCount != LeaderlessKeyspace.EVERYWHERE;
  }

  /** Whether a replica that finds no log starts complete. */
  public StoredChange.Complete initialCompleteness() {
    return isInitial ? StoredChange.Complete.FROM_THE_START : StoredChange.Complete.NOT;
  }

  /** The key under which the sequencer stores this partition's latest conditional writes. */
  public Key decisions() {
    return Key.utf8("%s/%d-of-%d".formatted(keyspace, partition, partitions));
  }

  /** The name of its actor on every node. */
  public String actorName() {
    return "%s-%s-%d-of-%d"
        .formatted(hasAssignment() ? "seated" : "leaderless", keyspace, partition, partitions);
  }
}
