package dev.memdi.coordination;

import dev.memdi.api.HashSlot;
import dev.memdi.command.Scripts;
import dev.memdi.store.transaction.CommitRules;

/**
 * What the batches of one coordinator share.
 *
 * @param home its shard, counted within the keyspace
 * @param shards the number of the keyspace's shards
 */
record CoordinatorContext(
    int home,
    int shards,
    CoordinatorLimits limits,
    Scripts scripts,
    CommitRules rules,
    CoordinatorHost host,
    ShardMessenger messenger,
    ExecReplies replies,
    ShardClocks clocks) {

  /** Only one coordinator waits for a lock while it holds another, so there is no deadlock. */
  boolean mayUse(int shard) {
    return home == 0 || shard == home;
  }

  /** Whether all declared keys of a request are in the home. */
  boolean hasAllKeysOf(WaitingExec request) {
    return shards == 1
        || request.exec.keys().stream().allMatch(key -> HashSlot.shardOf(key, shards) == home);
  }
}
