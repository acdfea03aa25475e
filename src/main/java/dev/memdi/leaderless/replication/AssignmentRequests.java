package dev.memdi.leaderless.replication;

import dev.memdi.leaderless.core.replication.PartitionAssignment;

/** Asks the catalog to change the replica assignment of a partition. */
public interface AssignmentRequests {

  /**
   * Changes the assignment, if it is still {@code now}. The caller retries a request that is lost.
   */
  void move(PartitionAssignment now, PartitionAssignment next);
}
