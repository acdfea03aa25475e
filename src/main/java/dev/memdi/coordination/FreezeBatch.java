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
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The batch that changes the {@link Freeze} of all shards. It locks them whole, and has the change
 * as its only effect. So a later coordinator completes it like any other decision.
 */
final class FreezeBatch implements Batch {
  private static final Outcome DONE =
      new Outcome.Done(new Result.Counted(0), new Assurance.Acknowledged(Ack.QUORUM));

  private final CoordinatorContext context;
  private final BatchId id;
  private final FreezeChange change;
  private final List<BatchAnswer> answers;

  FreezeBatch(CoordinatorContext context, BatchId id, WaitingExec request, FreezeChange change) {
    this.context = context;
    this.id = id;
    this.change = change;
    this.answers = List.of(request.answer(DONE, false));
  }

  @Override
  public void prepare(Listener listener) {
    var round = new LockRound(context.messenger(), context.shards(), listener, this::propose);
    for (int shard = 0; shard < context.shards(); shard++) {
      round.lock(shard, new CommitMessage.Lock(id, List.of(), true), _ -> true);
    }
  }

  private Proposal propose(List<BatchAnswer> amended) {
    SortedMap<Integer, Bytes> effects = new TreeMap<>();
    for (int shard = 0; shard < context.shards(); shard++) {
      effects.put(shard, new ShardEffects(change).toBytes());
    }
    return new Proposal(new CommitMessage.Commit(id, Map.of(), effects, answers, amended));
  }

  @Override
  public void committed(CommitMessage.Commit commit, long index) {
    // The answer promises that every shard has applied the change, so it waits for the releases.
  }

  @Override
  public void released() {
    context.replies().send(answers);
  }

  @Override
  public boolean endsEpoch() {
    return true;
  }

  @Override
  public void abort() {
    for (int shard = 0; shard < context.shards(); shard++) {
      context.messenger().abort(shard, id);
    }
  }

  @Override
  public void abandon() {}

  @Override
  public void commitFailed(CommitReply reply) {}

  @Override
  public void finish(Runnable next) {
    next.run();
  }
}
