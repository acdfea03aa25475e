package dev.memdi.coordination;

import dev.memdi.store.transaction.CommitMessage;
import dev.memdi.store.transaction.CommitReply;
import dev.memdi.store.transaction.TransactionCodec;
import java.util.function.Predicate;

/** The prepare phase of a batch that reads no data, and so sends each shard a single lock. */
final class LockRound {
  private final ShardMessenger messenger;
  private final Batch.Listener listener;
  private final Batch.Draft draft;
  private int unanswered;
  private boolean failed;
  private long laterEpoch; // 0 unless a shard has fenced the coordinator

  /** Calls the listener when this many {@code shards} have replied or timed out. */
  LockRound(ShardMessenger messenger, int shards, Batch.Listener listener, Batch.Draft draft) {
    this.messenger = messenger;
    this.unanswered = shards;
    this.listener = listener;
    this.draft = draft;
  }

  /** Sends a lock. The batch fails unless {@code accepts} holds for the shard's reply. */
  void lock(int shard, CommitMessage.Lock lock, Predicate<CommitReply.Locked> accepts) {
    messenger.sendOnce(
        shard,
        TransactionCodec.operation(lock),
        CoordinatorLimits.LOCK_TIMEOUT,
        reply -> {
          switch (reply.orElse(null)) {
            case CommitReply.Locked locked -> failed |= !accepts.test(locked);
            case CommitReply.Fenced(long epoch) -> laterEpoch = Math.max(laterEpoch, epoch);
            case null, default -> {
              messenger.unresponsive().add(shard);
              failed = true;
            }
          }
          if (--unanswered == 0) {
            end();
          }
        });
  }

  private void end() {
    if (laterEpoch > 0) {
      listener.fenced(laterEpoch);
    } else if (failed) {
      listener.failed();
    } else {
      listener.prepared(draft);
    }
  }
}
