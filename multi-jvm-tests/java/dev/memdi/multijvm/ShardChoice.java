package dev.memdi.multijvm;

import dev.memdi.testing.TestProfile;

/**
 * Gives the nodes of a test class one shard or eight. One shard has the larger snapshots and
 * histories, and eight have transactions. Each class names its usual number, so that one run has
 * both. Every other pair of seeds swaps them, and {@code -Dtest.shards=N} sets it for all classes.
 */
enum ShardChoice {
  USUALLY_ONE,
  USUALLY_EIGHT;

  int shards() {
    boolean swapped = (TestProfile.firstSeed() & 2) != 0; // the lowest bit chooses the event loops
    return Integer.getInteger("test.shards", (this == USUALLY_ONE) == swapped ? 8 : 1);
  }
}
