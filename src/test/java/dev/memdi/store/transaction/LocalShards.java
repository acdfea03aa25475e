package dev.memdi.store.transaction;

import org.jspecify.annotations.Nullable;

/** Shards whose data is all at hand, for a batch that is not pipelined. */
public interface LocalShards extends MergedTable.Shards {
  @Override
  default ShardQuestion.Answer ask(int shard, ShardQuestion question) {
    throw new UnsupportedOperationException();
  }

  @Override
  default @Nullable UncommittedWrites uncommitted() {
    return null;
  }

  @Override
  default boolean lacksData() {
    return false;
  }

  @Override
  default boolean allowsLargeData() {
    return false;
  }
}
