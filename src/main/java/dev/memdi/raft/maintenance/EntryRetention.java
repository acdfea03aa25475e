package dev.memdi.raft.maintenance;

import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.raft.core.Input;
import dev.memdi.raft.core.RaftCore;

/**
 * Keeps the entries that a leader's members still need after a snapshot or a delay, and slows down
 * writes so that these members catch up.
 */
public interface EntryRetention {
  /** Writes wait for a member that makes no progress for this many election timeouts. */
  int PATIENCE = 3;

  /** Each write waits for at most an election timeout divided by this. */
  int HOLDS_PER_TIMEOUT = 4;

  /** While writes outrun a member, that wait grows to two election timeouts at most. */
  int MAX_DOUBLINGS = 3;

  /** No write waits for a member that is sick in this view. */
  void viewChanged(ClusterView view);

  /**
   * Call it after each step. Returns false if the leader must give up its snapshot.
   *
   * @param heartbeat whether a learner that has caught up is promoted after this step
   */
  boolean review(RaftCore core, long now, boolean heartbeat);

  /** Call it before the core gets a message. */
  void received(Input.Received received);

  /** Call it before each heartbeat: whether a large message is in flight to that member. */
  void noteTransfer(NodeId member, boolean inTransit);

  /** The bytes of writes that may be appended now, apart from those that have waited too long. */
  long room();

  /** Writes that have waited this many nanoseconds are appended without free memory. */
  long longestHold(RaftCore core);

  /** Whether that member gets no chunks now. */
  boolean withholdsChunks(RaftCore core, NodeId member);

  /** The log in the heap must not be compacted beyond this index. */
  long needsAfter();

  /** Whether the entries up to {@link #needsAfter} can still be sent after their compaction. */
  default boolean spills() {
    return false;
  }
}
