package dev.memdi.sim.invariant;

import dev.memdi.api.Key;
import dev.memdi.store.StateMachine;
import dev.memdi.store.transaction.BatchId;
import dev.memdi.store.transaction.ShardLock;
import java.util.Optional;

/** A locked key keeps its revision, and stays locked until its batch or a later one has ended. */
public final class LockedKeysStay extends CommitInvariant {
  @Override
  void advanced(int shard, StateAt before, StateMachine after) {
    ShardLock lock = before.state().lock().orElse(null);
    if (lock == null) {
      return;
    }
    Optional<BatchId> holder = after.transactions().lock().map(ShardLock::id);
    if (holder.equals(Optional.of(lock.id()))) {
      after.visitChanges(
          before.index() + 1,
          change -> {
            Key key = change.key();
            Invariant.require(
                !lock.holds(key),
                "shard %d changes %s under the lock of %s",
                shard,
                key,
                lock.id());
          });
    } else {
      Invariant.require(
          after.transactions().hasFinished(lock.id())
              || holder.filter(id -> id.isAfter(lock.id())).isPresent(),
          "shard %d loses the lock of %s, which is not over",
          shard,
          lock.id());
    }
  }
}
