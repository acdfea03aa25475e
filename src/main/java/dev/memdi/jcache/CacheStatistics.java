package dev.memdi.jcache;

import java.util.concurrent.atomic.LongAdder;
import javax.cache.management.CacheStatisticsMXBean;

/** Counts the operations of this JVM on a cache, while statistics are enabled. */
final class CacheStatistics implements CacheStatisticsMXBean {
  private static final float NANOS_PER_MICRO = 1000;

  /** A count and a total duration. */
  private static final class Meter {
    private final LongAdder count = new LongAdder();
    private final LongAdder nanos = new LongAdder();

    void add(long times, long took) {
      count.add(times);
      nanos.add(took);
    }

    void reset() {
      count.reset();
      nanos.reset();
    }

    float averageMicros() {
      long times = count.sum();
      return times == 0 ? 0 : nanos.sum() / NANOS_PER_MICRO / times;
    }
  }

  private final Meter hits = new Meter();
  private final Meter misses = new Meter();
  private final Meter gets = new Meter();
  private final Meter puts = new Meter();
  private final Meter removals = new Meter();

  private volatile boolean enabled;

  void enable(boolean on) {
    enabled = on;
  }

  void recordGet(boolean hit, long since) {
    if (enabled) {
      (hit ? hits : misses).add(1, 0);
      gets.add(1, System.nanoTime() - since);
    }
  }

  void recordPut(long since) {
    if (enabled) {
      puts.add(1, System.nanoTime() - since);
    }
  }

  void recordRemoval(long since) {
    if (enabled) {
      removals.add(1, System.nanoTime() - since);
    }
  }

  @Override
  public void clear() {
    hits.reset();
    misses.reset();
    gets.reset();
    puts.reset();
    removals.reset();
  }

  @Override
  public long getCacheHits() {
    return hits.count.sum();
  }

  @Override
  public float getCacheHitPercentage() {
    return percentage(getCacheHits());
  }

  @Override
  public long getCacheMisses() {
    return misses.count.sum();
  }

  @Override
  public float getCacheMissPercentage() {
    return percentage(getCacheMisses());
  }

  private float percentage(long part) {
    long all = getCacheGets();
    return all == 0 ? 0 : 100f * part / all;
  }

  @Override
  public long getCacheGets() {
    return getCacheHits() + getCacheMisses();
  }

  @Override
  public long getCachePuts() {
    return puts.count.sum();
  }

  @Override
  public long getCacheRemovals() {
    return removals.count.sum();
  }

  /** Evictions are counted for a node, and not for each cache. */
  @Override
  public long getCacheEvictions() {
    return 0;
  }

  @Override
  public float getAverageGetTime() {
    return gets.averageMicros();
  }

  @Override
  public float getAveragePutTime() {
    return puts.averageMicros();
  }

  @Override
  public float getAverageRemoveTime() {
    return removals.averageMicros();
  }
}
