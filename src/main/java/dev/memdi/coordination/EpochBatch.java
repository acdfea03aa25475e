package dev.memdi.coordination;

import dev.memdi.api.Bytes;
import dev.memdi.store.transaction.BatchAnswer;
import dev.memdi.store.transaction.BatchId;
import dev.memdi.store.transaction.CommitMessage;
import dev.memdi.store.transaction.ShardEffects;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A batch that locks all shards whole, and gives each the same single effect. So a later
 * coordinator completes it like any other decision. The effect raises the home's epoch, so the
 * coordinator must begin a new one.
 */
abstract sealed class EpochBatch implements Batch permits FreezeBatch, RetirementBatch {
  final CoordinatorContext context;
  final BatchId id;
  final List<BatchAnswer> answers;
  private final ShardEffects effect;

  EpochBatch(
      CoordinatorContext context, BatchId id, ShardEffects effect, List<BatchAnswer> answers) {
    this.context = context;
    this.id = id;
    this.effect = effect;
    this.answers = answers;
  }

  final Proposal propose(List<BatchAnswer> amended) {
    SortedMap<Integer, Bytes> effects = new TreeMap<>();
    for (int shard = 0; shard < context.shards(); shard++) {
      effects.put(shard, effect.toBytes());
    }
    return new Proposal(new CommitMessage.Commit(id, Map.of(), effects, answers, amended));
  }

  @Override
  public final void committed(CommitMessage.Commit commit, long index) {
    // The result promises that every shard has applied the effect, so it waits for the releases.
  }

  @Override
  public final void abort() {
    for (int shard = 0; shard < context.shards(); shard++) {
      context.messenger().abort(shard, id);
    }
  }
}
