package dev.memdi.raft.core;

import dev.memdi.raft.core.log.Member;

/**
 * The rules of the membership plans that other products had bugs in, with one method each. A broken
 * one costs copies or never comes to rest, but it breaks no promise of Raft. Production uses them
 * as they are; tests break one at a time.
 */
public interface MembershipRules {
  /** Only the shard's own log says who votes. A seat in the catalog says who should. */
  default boolean isVoter(Member member, boolean isAssigned) {
    return member.voter();
  }

  /** A living voter without a seat goes last: when every seat is a voter that answers. */
  default boolean mayRemoveLiving(boolean allAssignedAnswer) {
    return allAssignedAnswer;
  }

  /**
   * Where the replicas have seats, no other node gets one. Otherwise one plan would add the learner
   * that the other removes.
   */
  default boolean mayAddAnyNode(boolean followsAssignment) {
    return !followsAssignment;
  }
}
