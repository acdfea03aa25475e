package dev.memdi.metrics;

import java.util.concurrent.TimeUnit;

/** The requests per second for one shard. */
final class RequestRate {
  /** Of two measurements within this time, the second changes nothing. */
  private static final long SHORTEST_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** The rate is a mean over about this time. */
  private static final long SMOOTH_NANOS = TimeUnit.SECONDS.toNanos(30);

  private double rate;
  private long counted;
  private final long since;
  private long measuredAt;

  /**
   * @param counted all requests so far
   */
  RequestRate(long counted, long now) {
    this.counted = counted;
    this.since = now;
    this.measuredAt = now;
  }

  void measure(long next, long now) {
    long passed = now - measuredAt;
    if (passed < SHORTEST_NANOS) {
      return;
    }
    double part = isKnown() ? Math.min(1, (double) passed / SMOOTH_NANOS) : 1;
    double latest = (double) Math.max(0, next - counted) * TimeUnit.SECONDS.toNanos(1) / passed;
    rate += (latest - rate) * part;
    counted = next;
    measuredAt = now;
  }

  boolean isKnown() {
    return measuredAt != since;
  }

  /** Whether the rate covers enough time to be more than noise. */
  boolean isSteady() {
    return measuredAt - since >= SMOOTH_NANOS;
  }

  long perSecond() {
    return Math.round(rate);
  }
}
