package dev.memdi.coordination;

import dev.memdi.api.Ack;
import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.Outcome;
import dev.memdi.api.Result;
import dev.memdi.api.codec.Freeze;
import dev.memdi.api.codec.FreezeChange;
import dev.memdi.store.transaction.BatchAnswer;
import dev.memdi.store.transaction.BatchId;
import dev.memdi.store.transaction.CommitMessage;
import dev.memdi.store.transaction.CommitReply;
import dev.memdi.store.transaction.ShardEffects;
import dev.memdi.store.transaction.TransactionCodec;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * The batch that changes the {@link Freeze} of all shards. It locks them whole, and has the change
 * as its only effect. So a later coordinator completes it like any other decision.
 */
final class FreezeBatch {
  private static final Outcome DONE =
      new Outcome.Done(new Result.Counted(0), new Assurance.Acknowledged(Ack.QUORUM));

  private final CoordinatorContext context;
  private final BatchId id;
  private int unanswered;
  private boolean failed;
  private long laterEpoch; // 0 unless a shard knows one

  FreezeBatch(CoordinatorContext context, BatchId id) {
    this.context = context;
    this.id = id;
  }

  /** Locks all shards, and then calls one of the three. */
  void lock(Runnable whenLocked, Runnable whenFailed, LongConsumer whenDeposed) {
    var lock = TransactionCodec.operation(new CommitMessage.Lock(id, List.of(), true));
    unanswered = context.shards();
    for (int i = 0; i < context.shards(); i++) {
      int shard = i;
      Consumer<Optional<CommitReply>> whenReplied =
          reply -> {
            replied(shard, reply);
            if (--unanswered == 0 && laterEpoch > 0) {
              whenDeposed.accept(laterEpoch);
            } else if (unanswered == 0) {
              (failed ? whenFailed : whenLocked).run();
            }
          };
      context.messenger().sendOnce(shard, lock, CoordinatorLimits.LOCK_TIMEOUT, whenReplied);
    }
  }

  private void replied(int shard, Optional<CommitReply> reply) {
    switch (reply.orElse(null)) {
      case CommitReply.Locked _ -> {}
      case CommitReply.Fenced(long epoch) -> laterEpoch = Math.max(laterEpoch, epoch);
      case null, default -> {
        context.messenger().silent().add(shard);
        failed = true;
      }
    }
  }

  CommitMessage.Commit commit(WaitingExec request, FreezeChange change, List<BatchAnswer> amended) {
    SortedMap<Integer, Bytes> effects = new TreeMap<>();
    for (int shard = 0; shard < context.shards(); shard++) {
      effects.put(shard, new ShardEffects(change).toBytes());
    }
    return new CommitMessage.Commit(
        id, Map.of(), effects, List.of(request.answer(DONE, false)), amended);
  }

  void abort() {
    for (int shard = 0; shard < context.shards(); shard++) {
      context.messenger().abort(shard, id);
    }
  }
}
