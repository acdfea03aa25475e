package dev.memdi.coordination;

import dev.memdi.api.Ack;
import dev.memdi.api.Assurance;
import dev.memdi.api.Outcome;
import dev.memdi.api.Result;
import dev.memdi.api.codec.Freeze;
import dev.memdi.api.codec.FreezeChange;
import dev.memdi.store.transaction.BatchId;
import dev.memdi.store.transaction.CommitMessage;
import dev.memdi.store.transaction.CommitReply;
import dev.memdi.store.transaction.ShardEffects;
import java.util.List;

/** The batch that changes the {@link Freeze} of all shards. */
final class FreezeBatch extends EpochBatch {
  private static final Outcome DONE =
      new Outcome.Done(new Result.Counted(0), new Assurance.Acknowledged(Ack.QUORUM));

  FreezeBatch(CoordinatorContext context, BatchId id, WaitingExec request, FreezeChange change) {
    super(context, id, new ShardEffects(change), List.of(request.answer(DONE, false)));
  }

  @Override
  public void prepare(Listener listener) {
    var round = new LockRound(context.messenger(), context.shards(), listener, this::propose);
    for (int shard = 0; shard < context.shards(); shard++) {
      round.lock(shard, new CommitMessage.Lock(id, List.of(), true), _ -> true);
    }
  }

  @Override
  public void released() {
    context.replies().send(answers);
  }

  @Override
  public void commitFailed(CommitReply reply) {}
}
