package dev.memdi.raft.core.log;

import dev.memdi.api.NodeId;

/** One change of a shard's members. At most one voter differs before and after it (thesis §4.1). */
public sealed interface MembershipChange {
  record AddLearner(Peer peer) implements MembershipChange {}

  record Promote(NodeId id) implements MembershipChange {}

  /** Removes a member. With {@code bar}, this incarnation can't be added again. */
  record Remove(NodeId id, boolean bar) implements MembershipChange {}

  /** Removes the bar of an incarnation that is gone for good. */
  record Unbar(NodeId id) implements MembershipChange {}
}
