package dev.memdi.coordination;

import java.util.HashMap;
import java.util.Map;

/** Estimates the time of each shard from the node's clock, for runs before the shard is locked. */
final class ShardClocks {
  private static final long TOLERANCE_MILLIS = 2;

  private final int home;
  private final Map<Integer, Long> offsets = new HashMap<>();

  ShardClocks(int home) {
    this.home = home;
  }

  /** The shard had that time when the node's clock showed {@code millis}. */
  void set(int shard, long shardTime, long millis) {
    offsets.put(shard, shardTime - millis);
  }

  long timeOf(int shard, long millis) {
    return millis + offsets.getOrDefault(shard, offsets.getOrDefault(home, 0L));
  }

  /** Whether an estimate agrees with a shard time that was taken up to {@code elapsed} later. */
  static boolean agree(long estimate, long shardTime, long elapsed) {
    return estimate <= shardTime + TOLERANCE_MILLIS
        && estimate >= shardTime - elapsed - TOLERANCE_MILLIS;
  }
}
