package dev.memdi.raft;

import dev.memdi.store.StateMachines;

/** Replicas of which only the applied index is known. They answer no read. */
public final class AppliedReplicas {
  private AppliedReplicas() {}

  public static void apply(DirectReads replica, long index) {
    replica.open(StateMachines.published(StateMachines.emptyAt(index)));
  }
}
