package dev.memdi.raft.core;

import dev.memdi.api.NodeId;
import dev.memdi.raft.core.log.Configuration;
import dev.memdi.raft.core.log.Log;
import java.util.List;
import java.util.OptionalLong;

/** An action that a step requests. */
public sealed interface Effect {
  record Send(NodeId to, Message message) implements Effect {}

  /** Entries up to {@code index} are committed: apply them. */
  record Commit(long index) implements Effect {}

  /**
   * These reads may be served from the applied state, once it includes the current commit index.
   */
  record ServeReads(List<Long> tokens) implements Effect {
    public ServeReads {
      tokens = List.copyOf(tokens);
    }
  }

  /** These reads can't be served by this replica any more. */
  record DropReads(List<Long> tokens) implements Effect {
    public DropReads {
      tokens = List.copyOf(tokens);
    }
  }

  /**
   * This replica became leader of {@code term}. Shard time is the node's monotonic milliseconds
   * plus the offset.
   *
   * @param lossy whether committed entries may be missing, because a majority had suspect logs
   * @param lastIndex that of the log with which it was elected
   */
  record BecameLeader(long term, long clockOffsetMillis, boolean lossy, long lastIndex)
      implements Effect {}

  record SteppedDown(long term, Cause cause) implements Effect {
    public enum Cause {
      TRANSFER("it has handed over"),
      LATER_TERM("another replica has begun a later term"),
      NO_MAJORITY("no majority answers"),
      REMOVED("it is no voter any more");

      private final String text;

      Cause(String text) {
        this.text = text;
      }

      public String text() {
        return text;
      }
    }
  }

  /** A message from the leader of the current term arrived. */
  record HeardLeader(NodeId leader) implements Effect {}

  /**
   * Answers an {@link Input.ConsiderVote}.
   *
   * @param logComplete whether this replica has everything that it acknowledged; otherwise the
   *     answer only means that its log is no longer than the candidate's
   * @param term this replica's own term
   * @param shardTime the latest shard time that it has heard, in milliseconds
   */
  record Answer(
      VoteRequest voteRequest,
      boolean preVote,
      boolean granted,
      boolean logComplete,
      long term,
      OptionalLong shardTime)
      implements Effect {}

  /** Answers an {@link Input.BeginTerm} that was allowed. A refused one gets no answer. */
  record TermBegun(VoteRequest voteRequest) implements Effect {}

  /** The leader asked this replica to campaign at once, in the term after {@code term}. */
  record Campaign(long term) implements Effect {}

  /**
   * Take a snapshot of the applied state, and answer with {@link Input.SnapshotTaken}. Two
   * snapshots at the same index have the same chunks, so a follower can continue with the second
   * one.
   */
  record TakeSnapshot() implements Effect {}

  /** Store {@code message.chunk()}, the next chunk of an arriving snapshot. */
  record KeepChunk(NodeId from, Message.SnapshotChunk message) implements Effect {}

  /** All chunks have arrived: replace the state. */
  record InstallSnapshot(Log.Base base) implements Effect {}

  /** The active configuration has changed. */
  record Reconfigured(Configuration configuration) implements Effect {}

  /** The removal of this replica is committed. */
  record Departed() implements Effect {}
}
