package dev.memdi.coordination;

import dev.memdi.api.Operation;
import dev.memdi.store.transaction.BatchAnswer;
import dev.memdi.store.transaction.CommitMessage;
import dev.memdi.store.transaction.CommitReply;
import dev.memdi.store.transaction.TransactionCodec;
import java.util.List;

/**
 * One attempt to commit a group of requests atomically. {@link TransactionCoordinator} drives every
 * kind of batch through the same two-phase commit:
 *
 * <pre>
 *   prepare ─► Commit at the home ─► committed ─► Release ─► released ─► finish
 *      │          └► commitFailed ─► abort, unless the coordinator was fenced
 *      └► abort
 * </pre>
 *
 * <p>Requests stay in the {@link ExecQueue} until they are answered. So a later batch retries the
 * requests of an aborted one.
 */
sealed interface Batch permits ExecBatch, BlindBatch, BackupBatch, EpochBatch {
  /** Receives the result of the prepare phase. A batch makes at most one call. */
  interface Listener {
    void prepared(Draft draft);

    /** The batch has sent nothing and needs no commit, so it ends here. */
    void read(ReadCheck check);

    /** The batch must be aborted, for example because a shard did not reply. */
    void failed();

    /** A shard has seen a coordinator with this later epoch. */
    void fenced(long byEpoch);
  }

  /** The commit of a prepared batch, without the part that the previous batch contributes. */
  interface Draft {
    /**
     * Builds the commit, which the caller must send immediately.
     *
     * @param amended the final form of the previous batch's provisional answers
     * @throws CommitSize.Exceeded if the commit is too large. The next batch refuses the request
     *     that caused this
     */
    Proposal complete(List<BatchAnswer> amended);
  }

  /** A commit with its encoding, which can be too large to compute twice. */
  record Proposal(CommitMessage.Commit commit, Operation.Coordination encoded) {
    Proposal(CommitMessage.Commit commit) {
      this(commit, TransactionCodec.operation(commit));
    }
  }

  /** Starts the first phase, which takes the locks and computes the effects and answers. */
  void prepare(Listener listener);

  /** Whether {@link #committed} and the releases are too much work for an event loop. */
  default boolean completesOffLoop() {
    return false;
  }

  /** Called at the commit point: the home has applied the commit at this log index. */
  void committed(CommitMessage.Commit commit, long index);

  /** Called when all shards have applied their effects and dropped their locks. */
  void released();

  /** Ends a committed batch, and calls {@code next} as soon as another batch may start. */
  default void finish(Runnable next) {
    next.run();
  }

  /** Called when the home has rejected or fenced the commit. */
  void commitFailed(CommitReply reply);

  /** Drops the locks that the batch may still hold. */
  void abort();
}
