package dev.memdi.routing;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.LongStream;

/**
 * A histogram of latencies, with buckets an eighth of their value wide. The counts only grow:
 * subtract two readings for an interval. Thread-safe.
 */
public final class Latencies {
  private static final int BITS = 3;
  private static final int STEPS = 1 << BITS; // between a time and its double
  private static final int DOUBLINGS = 28; // up to four minutes

  private final AtomicLongArray counts = new AtomicLongArray(STEPS * DOUBLINGS);

  void add(long nanos) {
    counts.incrementAndGet(indexOf(TimeUnit.NANOSECONDS.toMicros(nanos)));
  }

  /** A reading of all buckets. */
  public Counts counts() {
    long[] copy = new long[counts.length()];
    for (int i = 0; i < copy.length; i++) {
      copy[i] = counts.get(i);
    }
    return new Counts(copy);
  }

  /** The number of answers in each bucket. */
  public static final class Counts {
    private final long[] counts;

    private Counts(long[] counts) {
      this.counts = counts;
    }

    /** The answers since an earlier reading. */
    public Counts since(Counts earlier) {
      long[] later = counts.clone();
      for (int i = 0; i < later.length; i++) {
        later[i] -= earlier.counts[i];
      }
      return new Counts(later);
    }

    /** The latency at a quantile, such as 0.99; zero if there are no answers. */
    public Duration within(double part) {
      long left = (long) Math.ceil(LongStream.of(counts).sum() * part);
      int index = 0;
      while (left > 0) {
        left -= counts[index++];
      }
      return index == 0 ? Duration.ZERO : Duration.of(startOf(index), ChronoUnit.MICROS);
    }
  }

  private static int indexOf(long micros) {
    if (micros < STEPS) {
      return (int) Math.max(0, micros);
    }
    int doublings = Long.SIZE - 1 - Long.numberOfLeadingZeros(micros) - BITS;
    int step = (int) (micros >>> doublings) - STEPS;
    return Math.min(STEPS * DOUBLINGS - 1, (doublings + 1) * STEPS + step);
  }

  /** The lower bound of a bucket, in microseconds. */
  private static long startOf(int index) {
    int doublings = index / STEPS - 1;
    return doublings < 0 ? index : (long) (STEPS + index % STEPS) << doublings;
  }
}
