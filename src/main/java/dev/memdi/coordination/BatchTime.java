package dev.memdi.coordination;

import dev.memdi.store.transaction.MergedTable;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Chooses the one moment at which a batch runs in all shards, by the home's clock. It is that of
 * the fastest clock, since no key that one shard has expired may be there in another. A slower
 * shard must reach the deadlines that the run saw pass, before the batch commits. So no key expires
 * early, and none returns.
 *
 * <p>Only a lock moves the moment. So the runs between two locks read the same keys.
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
  private final Map<Integer, Long> reached = new HashMap<>(); // also after these

  BatchTime(CoordinatorContext context) {
    this.context = context;
    this.clocks = context.clocks();
    this.startMillis = context.host().millis();
    this.epochMicros = context.host().epochMicros();
  }

  /** A shard has answered a lock, which was empty unless it {@code addsKeys}. */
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

  /** Whether the moment of a run holds, now that its shards are locked. */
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

  /** How long a shard's clock needs to reach the deadlines that a run saw pass. */
  long lag(MergedTable table, int shard) {
    long now = clocks.timeOf(shard, context.host().millis());
    return Math.max(table.deadlines(shard).passed(), now) - now;
  }

  /** The locked shards that have not shown yet that they have reached those, with their lag. */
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
