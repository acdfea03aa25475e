package dev.memdi.raft.core;

/**
 * The leader's knowledge of a member's log.
 *
 * @param match the member's log equals the leader's up to this index
 * @param next the first index of the next entries to send
 * @param confirmedAt the leader's time when it sent the newest message that the member has
 *     answered: the member accepted the leader then or later
 * @param heardAt the leader's time when it last heard from the member
 * @param runId the member's run, if it has reported a suspect log; else 0
 * @param runHeardAt the leader's time when it first heard of that run
 * @param awaited the member's node waits for the outcomes of writes up to this index
 * @param offered the index of the last {@link Message.Offer} to the member
 */
public record Progress(
    long match,
    long next,
    Mode mode,
    long confirmedAt,
    long heardAt,
    long runId,
    long runHeardAt,
    long awaited,
    long offered) {
  /** How entries are sent (after etcd's raft). */
  public sealed interface Mode {
    /** It is not known how much of the member's log matches: one message at a time. */
    record Probing(boolean waiting) implements Mode {}

    /**
     * Entries are sent continuously, up to the window.
     *
     * @param movedAt the leader's time when the member last acknowledged something new, or was sent
     *     entries while it lacked none
     * @param deferred whether its next entries wait for {@link Input.SendDeferred}
     */
    record Streaming(long movedAt, boolean deferred) implements Mode {
      public Streaming(long movedAt) {
        this(movedAt, false);
      }
    }

    /**
     * The member lacks compacted entries, so a snapshot is sent.
     *
     * @param acknowledged the number of chunks that it has
     * @param sent the number of chunks that were sent
     * @param movedAt the leader's time when either last changed
     */
    record Installing(long snapshotIndex, int acknowledged, int sent, long movedAt)
        implements Mode {
      Installing moved(int acknowledged, int sent, long at) {
        return new Installing(snapshotIndex, acknowledged, sent, at);
      }
    }
  }

  /** Counts only acknowledged chunks: a chunk may be sent again and again without effect. */
  public int chunksHeld() {
    return mode instanceof Mode.Installing installing ? installing.acknowledged() : 0;
  }

  /** Whether the member has answered a message that was sent less than {@code nanos} ago. */
  boolean hasAnsweredWithin(long nanos, long now) {
    return confirmedAt != RaftCore.NEVER && now - confirmedAt < nanos;
  }

  boolean isDeferred() {
    return mode instanceof Mode.Streaming streaming && streaming.deferred();
  }

  Progress awaiting(long index) {
    return new Progress(match, next, mode, confirmedAt, heardAt, runId, runHeardAt, index, offered);
  }

  Progress offering(long index) {
    return new Progress(match, next, mode, confirmedAt, heardAt, runId, runHeardAt, awaited, index);
  }

  public Progress at(long newMatch, long newNext) {
    return new Progress(
        newMatch, newNext, mode, confirmedAt, heardAt, runId, runHeardAt, awaited, offered);
  }

  public Progress in(Mode newMode) {
    return new Progress(
        match, next, newMode, confirmedAt, heardAt, runId, runHeardAt, awaited, offered);
  }

  public Progress heard(long sentAt, long now) {
    return new Progress(
        match,
        next,
        mode,
        Math.max(confirmedAt, sentAt),
        Math.max(heardAt, now),
        runId,
        runHeardAt,
        awaited,
        offered);
  }

  /**
   * Starts over after a restart that left the member with a suspect log: it is not known how much
   * of it matches. Its earlier confirmations of the leadership stay valid.
   */
  Progress inRun(long newRunId, long newNext, long now) {
    return new Progress(0, newNext, new Mode.Probing(false), confirmedAt, now, newRunId, now, 0, 0);
  }
}
