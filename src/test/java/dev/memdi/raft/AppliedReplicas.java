package dev.memdi.raft;

import dev.memdi.raft.core.Subject;
import dev.memdi.raft.request.OfferedEntries;
import dev.memdi.store.StateMachine;
import dev.memdi.store.StateMachines;

/** Replicas with an applied index. */
public final class AppliedReplicas {
  private AppliedReplicas() {}

  /** It answers no read. */
  public static void apply(DirectReads replica, long index) {
    replica.open(StateMachines.published(StateMachines.emptyAt(index)));
  }

  /** It leads, and has a lease at the time of a new {@link Subject}. */
  public static void lead(DirectReads replica, StateMachine state) {
    replica.open(StateMachines.published(state));
    Subject leader = Subject.leader("b", "c");
    leader.persisted().acknowledged("c");
    replica.permit(DirectReads.Permit.of(leader.core, OfferedEntries.NONE, leader.now, leader.now));
  }
}
