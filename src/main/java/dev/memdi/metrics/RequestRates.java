package dev.memdi.metrics;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The requests per second for one shard, by the node through which they come. */
final class RequestRates {
  /** Of two measurements within this time, the second changes nothing. */
  private static final long SHORTEST_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** The rates are means over about this time. */
  private static final long SMOOTH_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final Map<String, Double> rates = new HashMap<>();
  private Map<String, Long> counted;
  private final long since;
  private long measuredAt;

  /**
   * @param counted all requests so far, by the address of a node
   */
  RequestRates(Map<String, Long> counted, long now) {
    this.counted = counted;
    this.since = now;
    this.measuredAt = now;
  }

  void measure(Map<String, Long> next, long now) {
    long passed = now - measuredAt;
    if (passed < SHORTEST_NANOS) {
      return;
    }
    double part = isKnown() ? Math.min(1, (double) passed / SMOOTH_NANOS) : 1;
    next.forEach((address, count) -> {
      long more = Math.max(0, count - counted.getOrDefault(address, 0L));
      double latest = (double) more * TimeUnit.SECONDS.toNanos(1) / passed;
      double before = rates.getOrDefault(address, 0.0);
      rates.put(address, before + (latest - before) * part);
    });
    counted = next;
    measuredAt = now;
  }

  boolean isKnown() {
    return measuredAt != since;
  }

  /** Whether the rates cover enough time to be more than noise. */
  boolean isSteady() {
    return measuredAt - since >= SMOOTH_NANOS;
  }

  double sum() {
    return rates.values().stream().mapToDouble(Double::doubleValue).sum();
  }

  /** The address with the most requests. */
  String busiest() {
    return rates.entrySet().stream().max(Map.Entry.comparingByValue()).orElseThrow().getKey();
  }

  /** How many of 100 requests come from there. */
  int percent(String address) {
    double sum = sum();
    return sum == 0 ? 0 : (int) Math.round(100 * rates.getOrDefault(address, 0.0) / sum);
  }
}
