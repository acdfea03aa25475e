package dev.memdi.raft.core;

import dev.memdi.api.NodeId;
import java.util.OptionalLong;

/** A packet between hosts. */
sealed interface CorePacket {
  NodeId from();

  NodeId to();

  /** From replica to replica. */
  record Raft(NodeId from, NodeId to, Message message) implements CorePacket {}

  /** A candidate asks for a vote, or whether it would get one. */
  record Ask(NodeId from, NodeId to, VoteRequest voteRequest, boolean preVote)
      implements CorePacket {}

  /** The answer to an {@link Ask}; {@code term} is the voter's own. */
  record Answer(
      NodeId from,
      NodeId to,
      long inTerm,
      boolean preVote,
      boolean granted,
      boolean logComplete,
      long term,
      OptionalLong shardTime)
      implements CorePacket {}
}
