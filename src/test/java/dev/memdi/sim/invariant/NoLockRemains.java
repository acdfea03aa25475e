package dev.memdi.sim.invariant;

import dev.memdi.store.StateMachine;
import dev.memdi.store.transaction.BatchId;
import dev.memdi.store.transaction.ShardLock;
import java.util.Optional;

/** No shard stays locked after the faults and the requests have ended. */
public final class NoLockRemains extends CommitInvariant {
  @Override
  void advanced(int shard, StateAt before, StateMachine after) {}

  @Override
  public void ended() {
    latest.forEach((shard, last) -> {
      Optional<BatchId> holder = last.state().lock().map(ShardLock::id);
      Invariant.require(holder.isEmpty(), "shard %d is still locked by %s", shard, holder);
    });
  }
}
