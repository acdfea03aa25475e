package dev.memdi.multijvm;

import dev.memdi.testing.TestProfile;

/**
 * Gives nodes with small heaps one shard or eight, by the seed of the build or {@code
 * -Dtest.shards=N}. One shard has the larger snapshots and histories, and eight have transactions.
 */
final class ShardChoice {
  /** The lowest bit of the seed chooses the event loops. */
  static final int SHARDS =
      Integer.getInteger("test.shards", (TestProfile.firstSeed() & 2) == 0 ? 1 : 8);

  private ShardChoice() {}
}
