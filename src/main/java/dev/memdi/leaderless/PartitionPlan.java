package dev.memdi.leaderless;

import dev.memdi.api.Key;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.api.Siblings;
import dev.memdi.leaderless.core.StoredChange;

/**
 * A partition of a leaderless keyspace. Nodes with other numbers of partitions don't talk to each
 * other: they would look for keys in different places.
 *
 * @param partitions how many the keyspace has
 * @param expect how many nodes the cluster has when it is whole
 * @param keyspace its {@link LeaderlessKeyspace#id}
 * @param copies how many nodes have a replica; {@link LeaderlessKeyspace#EVERYWHERE} if all have
 * @param isFounder whether this process was there when the keyspace was created, so it can't have
 *     lost anything
 */
public record PartitionPlan(
    String keyspace,
    int partition,
    int partitions,
    int expect,
    int copies,
    Siblings siblings,
    boolean isFounder) {
  /** That of a process that may have had the keyspace before, and lost it. */
  public PartitionPlan(
      String keyspace, int partition, int partitions, int expect, int copies, Siblings siblings) {
    this(keyspace, partition, partitions, expect, copies, siblings, false);
  }

  /** Whether the cluster agrees on the nodes that have a replica. */
  public boolean hasSeats() {
    return copies != LeaderlessKeyspace.EVERYWHERE;
  }

  /** What a replica begins with if it finds no log. */
  public StoredChange.Complete found() {
    return isFounder ? StoredChange.Complete.FROM_THE_START : StoredChange.Complete.NOT;
  }

  /** Where the {@code Sequencer} has its latest conditional writes. */
  public Key decisions() {
    return Key.utf8("%s/%d-of-%d".formatted(keyspace, partition, partitions));
  }

  /** The name of its actor on every node. */
  public String actorName() {
    return "%s-%s-%d-of-%d"
        .formatted(hasSeats() ? "seated" : "leaderless", keyspace, partition, partitions);
  }
}
