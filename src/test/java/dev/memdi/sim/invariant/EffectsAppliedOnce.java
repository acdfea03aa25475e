package dev.memdi.sim.invariant;

import dev.memdi.store.StateMachine;
import dev.memdi.store.transaction.BatchId;
import java.util.HashMap;
import java.util.Map;

/** A shard applies the effects of a batch at most once, and only if the batch is committed. */
public final class EffectsAppliedOnce extends CommitInvariant {
  private record BatchAt(int shard, BatchId id) {}

  private final Map<BatchAt, Long> indices = new HashMap<>();

  @Override
  void advanced(int shard, StateAt before, StateMachine after) {
    newDecision(before, after).ifPresent(decision -> note(shard, decision.id(), decision.index()));
    after
        .transactions()
        .released()
        .ifPresent(released -> {
          BatchId id = released.id();
          int home = firstOf(shard) + id.home();
          Invariant.require(
              indices.containsKey(new BatchAt(home, id)),
              "shard %d applies %s, which is not committed",
              shard,
              id);
          // after a flush, the home applies its own decision later
          note(shard == home ? -1 - shard : shard, id, released.index());
        });
  }

  private void note(int shard, BatchId id, long index) {
    long first = indices.computeIfAbsent(new BatchAt(shard, id), _ -> index);
    Invariant.require(
        first == index, "shard %d applies %s at %d and at %d", shard, id, first, index);
  }
}
