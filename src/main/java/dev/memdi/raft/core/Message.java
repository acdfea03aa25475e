package dev.memdi.raft.core;

import dev.memdi.api.NodeId;
import dev.memdi.raft.core.log.Entry;
import dev.memdi.raft.core.log.Log;
import java.util.List;

/** A message between replicators. Each has the sender's term. */
public sealed interface Message {
  long term();

  /** A message from a leader, which also serves as a heartbeat. */
  sealed interface FromLeader extends Message permits Append, SnapshotChunk {
    long sentAt();

    long shardTime();
  }

  /** An answer to a leader. {@code sentAt} returns the time of the message that is answered. */
  sealed interface ToLeader extends Message permits Appended, Rejected, SnapshotProgress {
    long sentAt();
  }

  /**
   * AppendEntries (Raft paper, figure 2). Without entries, it is a heartbeat.
   *
   * @param sentAt the leader's monotonic clock when it was sent. The answer returns it, and so
   *     confirms the leadership as of that time
   * @param shardTime the shard time in milliseconds when it was sent
   * @param offer the index of an {@link Offer} that comes with the entries, or 0
   */
  record Append(
      long term,
      long previousIndex,
      long previousTerm,
      List<Entry> entries,
      long commit,
      long sentAt,
      long shardTime,
      long offer)
      implements FromLeader {
    public Append {
      entries = List.copyOf(entries);
    }
  }

  /**
   * The entries up to {@code index} are committed once the receiver has stored them. It sends no
   * answer. An empty append in its place would be acknowledged twice, and rejected if it overtook a
   * large entry.
   */
  record Offer(long term, long index) implements Message {}

  /** The follower's log equals the leader's up to {@code match}. */
  record Appended(long term, long match, long sentAt) implements ToLeader {}

  /**
   * The entry before the new ones is not in the follower's log. {@code hintIndex} and {@code
   * hintTerm} are the end of the longest part that may still match (Raft paper §5.3, end).
   */
  record Rejected(long term, long previousIndex, long hintIndex, long hintTerm, long sentAt)
      implements ToLeader {}

  /** A chunk of a snapshot (Raft paper §7). The actor that sends it adds the {@code bytes}. */
  record SnapshotChunk(
      long term,
      Log.Base base,
      int chunk,
      int chunks,
      dev.memdi.api.Bytes bytes,
      long sentAt,
      long shardTime)
      implements FromLeader {
    public SnapshotChunk withBytes(dev.memdi.api.Bytes filled) {
      return new SnapshotChunk(term, base, chunk, chunks, filled, sentAt, shardTime);
    }
  }

  /**
   * The follower has the chunks before {@code nextChunk} of the snapshot at {@code snapshotIndex}.
   */
  record SnapshotProgress(long term, long snapshotIndex, int nextChunk, long sentAt)
      implements ToLeader {}

  /**
   * Informs a leader that the sender's log is suspect since its restart, and asks up to which index
   * it must catch up.
   *
   * @param runId identifies this run of the replica
   */
  record AskCatchUpIndex(long term, long runId) implements Message {}

  /** The answer: up to {@code index} of the leader's log. */
  record CatchUpIndex(long term, long runId, long index) implements Message {}

  /**
   * Informs the other voters about the sender's next snapshot: see {@link SaveTurns}.
   *
   * @param ticket the sender's wall clock when that state began. It only orders those that wait
   */
  record SaveClaim(long term, State state, long ticket) implements Message {
    /** The ordinals are sent. */
    public enum State {
      IDLE,
      WAITING,
      SAVING
    }
  }

  /** Leadership transfer (thesis §3.10): the receiver campaigns at once. */
  record CampaignNow(long term, NodeId target) implements Message {}
}
