package dev.memdi.coordination;

import dev.memdi.store.transaction.MergedTable;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Chooses the single timestamp, or <em>moment</em>, at which a batch runs in all shards. It is
 * expressed in the home's clock, but follows the fastest clock: if one shard has expired a key,
 * keys with the same deadline must be gone in the others. Before the batch commits, slower shards
 * must reach the deadlines of the keys that the run treated as expired. So no key expires early,
 * and no expired key reappears.
 *
 * <p>Only a lock advances the moment. So all runs between two locks see the same keys.
 */
final class BatchTime {
  /** Two clocks that count whole milliseconds differ by this much. */
  private static final long TOLERANCE_MILLIS = 2;

  /** The node's wall clock at the start. */
  final long epochMicros;

  private final CoordinatorContext context;
  private final ShardClocks clocks;
  private final long startMillis;
  private final Map<Integer, Long> lockedAt = new HashMap<>(); // shard times of the last locks
  private final Map<Integer, Long> reached = new HashMap<>(); // including empty locks

  BatchTime(CoordinatorContext context) {
    this.context = context;
    this.clocks = context.clocks();
    this.startMillis = context.host().millis();
    this.epochMicros = context.host().epochMicros();
  }

  /** Records the shard time in the reply to a lock. An empty lock does not advance the moment. */
  void locked(int shard, long shardTime, long sentAt, boolean addsKeys) {
    clocks.measured(shard, shardTime, sentAt, context.host().millis());
    reached.put(shard, shardTime);
    if (addsKeys) {
      lockedAt.put(shard, shardTime);
    }
  }

  Set<Integer> lockedShards() {
    return lockedAt.keySet();
  }

  /** The moment for a run that will use at least these shards. */
  long moment(Set<Integer> shards) {
    long moment = shards.isEmpty() ? atStart(context.home()) : Long.MIN_VALUE;
    for (int shard : shards) {
      moment = Math.max(moment, atStart(shard));
    }
    return Math.max(moment, lastLock(lockedAt.keySet()));
  }

  private long atStart(int shard) {
    return clocks.timeOf(shard, startMillis) - clocks.skewOf(shard);
  }

  private long lastLock(Set<Integer> shards) {
    long last = Long.MIN_VALUE;
    for (int shard : shards) {
      last = Math.max(last, Objects.requireNonNull(lockedAt.get(shard)) - clocks.skewOf(shard));
    }
    return last;
  }

  /** Whether the moment of a run is still valid, now that its shards are locked. */
  boolean holds(BatchRun run) {
    Set<Integer> shards = run.table().revisions().keySet();
    long lastLock = lastLock(shards);
    for (int shard : shards) {
      long skew = clocks.skewOf(shard);
      if (run.shardTime(shard) != run.moment() + skew
          || run.moment() < atStart(shard) - TOLERANCE_MILLIS
          || (shards.size() > 1
              && run.table().deadlines(shard).next() <= lastLock + skew
              && run.moment() < lastLock
              && context.rules().expiresByFastestClock())) {
        return false;
      }
    }
    return true;
  }

  /** The time until a shard's clock reaches the deadlines that a run treated as expired. */
  long lag(MergedTable table, int shard) {
    long now = clocks.timeOf(shard, context.host().millis());
    return Math.max(table.deadlines(shard).passed(), now) - now;
  }

  /** The {@link #lag} of each locked shard that has not yet confirmed reaching its deadlines. */
  SortedMap<Integer, Long> lagging(MergedTable table) {
    SortedMap<Integer, Long> lagging = new TreeMap<>();
    reached.forEach((shard, shardTime) -> {
      if (table.deadlines(shard).passed() > shardTime && context.rules().waitsForSlowClocks()) {
        lagging.put(shard, lag(table, shard));
      }
    });
    return lagging;
  }
}
