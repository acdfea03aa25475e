package dev.memdi.api.resharding;

import java.util.List;
import java.util.function.Consumer;

/** The last check before a generation retires. It runs while all its shards are locked whole. */
@FunctionalInterface
public interface RetirementHook {
  /** The entry that has locked a shard. No key of the shard changes after it. */
  record LockPoint(long index, long shardTime) {}

  /**
   * Starts the check, and must not block.
   *
   * @param locks one for each shard, in order
   * @param ready takes whether the successor is complete, on any thread. A late answer is ignored
   */
  void locked(List<LockPoint> locks, Consumer<Boolean> ready);
}
