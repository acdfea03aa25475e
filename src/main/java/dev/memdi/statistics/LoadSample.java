package dev.memdi.statistics;

import dev.memdi.api.Database;
import dev.memdi.api.HashSlot;
import dev.memdi.api.Key;
import java.util.BitSet;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The hottest keys among randomly drawn requests. A drawn request also stands for those that were
 * not, so all figures estimate the whole load. Thread-safe.
 */
public final class LoadSample {
  /** What makes a key hot. */
  public enum Metric {
    /** The nanoseconds from a request to its reply. */
    CPU,
    /** The bytes of requests and replies. */
    NET,
    REQUESTS
  }

  /** A ratio that starts at 1 and grows with the requests, so that a busy node draws few. */
  public static final int GROWING = 0;

  private static final int DRAWS_PER_RATIO = 256;
  private static final int KEPT_KEYS = 256;

  /** A request with more keys is sampled itself, since other threads wait meanwhile. */
  private static final int MAX_KEYS_OF_REQUEST = 256;

  private final int ratio;
  private final BitSet slots;
  private final Map<Metric, HeavyHitters<SampledKey>> hottest = new EnumMap<>(Metric.class);
  private final Map<Metric, Long> ofAllSlots = new EnumMap<>(Metric.class);
  private final Map<Metric, Long> ofSlots = new EnumMap<>(Metric.class);
  private final AtomicLong draws = new AtomicLong();

  /** Draws one of {@code ratio} requests, and ranks the keys in {@code slots}, or else all. */
  public LoadSample(Collection<Metric> metrics, int ratio, BitSet slots) {
    this.ratio = ratio;
    this.slots = slots;
    metrics.forEach(metric -> hottest.put(metric, new HeavyHitters<>(KEPT_KEYS)));
  }

  /** Returns the number of requests that the next one stands for, or 0 to skip it. */
  public long draw() {
    long oneOf = ratio == GROWING ? 1 + draws.get() / DRAWS_PER_RATIO : ratio;
    return ThreadLocalRandom.current().nextLong(oneOf) == 0 ? oneOf : 0;
  }

  /** Adds a request that stands for {@code times} requests. Its keys share its time and bytes. */
  public synchronized void add(
      long times, String keyspace, List<Key> keys, long nanos, long bytes) {
    draws.incrementAndGet();
    Map<Metric, Long> costs = Map.of(Metric.CPU, times * nanos, Metric.NET, times * bytes);
    costs.forEach((metric, cost) -> ofAllSlots.merge(metric, cost, Long::sum));
    if (!slots.isEmpty() && (keys.isEmpty() || !slots.get(HashSlot.of(keys.getFirst())))) {
      return;
    }
    costs.forEach((metric, cost) -> ofSlots.merge(metric, cost, Long::sum));
    int step = 1 + keys.size() / MAX_KEYS_OF_REQUEST;
    for (int at = ThreadLocalRandom.current().nextInt(step); at < keys.size(); at += step) {
      SampledKey key = SampledKey.of(keyspace, keys.get(at));
      if (key.database() != Database.SCRIPTS) {
        hottest.forEach((metric, summary) ->
            summary.add(
                key, step * (costs.containsKey(metric) ? costs.get(metric) / keys.size() : times)));
      }
    }
  }

  /** The time or bytes of the requests in the selected slots, or of all requests. */
  public synchronized long total(Metric metric, boolean selected) {
    return (selected ? ofSlots : ofAllSlots).getOrDefault(metric, 0L);
  }

  /** The cost of each key that may be hot. None if the sample lacks that metric. */
  public synchronized Map<SampledKey, Long> hottest(Metric metric) {
    HeavyHitters<SampledKey> summary = hottest.get(metric);
    return summary == null ? Map.of() : summary.weights();
  }
}
