package dev.memdi.leaderless.replication;

import dev.memdi.leaderless.core.replication.PartitionAssignment;

/** Asks the cluster to agree on other seats for a partition. */
public interface AssignmentRequests {

  /**
   * The order is done only if nobody has changed the seats since {@code now}. If it is lost, it
   * comes again.
   */
  void move(PartitionAssignment now, PartitionAssignment next);
}
