package dev.memdi.raft.core;

import dev.memdi.raft.core.log.Member;

/**
 * The rules of the membership plans that other products had bugs in, with one method each. A broken
 * one loses replicas or never converges, but it breaks no promise of Raft. Production uses them as
 * they are; tests break one at a time.
 */
public interface MembershipRules {
  /** Only the shard's own log determines the voters. The catalog's assignment is a target. */
  default boolean isVoter(Member member, boolean isAssigned) {
    return member.voter();
  }

  /** A living, unassigned voter goes last: when every assigned node is a voter that answers. */
  default boolean mayRemoveLiving(boolean allAssignedAnswer) {
    return allAssignedAnswer;
  }

  /**
   * If the shard follows an assignment, no other node gets a replica. Otherwise one plan would add
   * the learner that the other removes.
   */
  default boolean mayAddAnyNode(boolean followsAssignment) {
    return !followsAssignment;
  }

  /** No leader hands over to a sick node, which might not even record its new term. */
  default boolean mayTakeOver(boolean isSick) {
    return !isSick;
  }

  /** A leader that can't reach a live node gives way to a voter that can. */
  default boolean avoidsBrokenLinks() {
    return true;
  }
}
