package dev.memdi.routing;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * A histogram of latencies, with buckets an eighth of their value wide. The counts only grow:
 * subtract two readings for an interval. Thread-safe.
 */
public final class Latencies {
  private static final int BITS = 3;
  private static final int STEPS = 1 << BITS; // between a time and its double
  private static final int DOUBLINGS = 28; // up to four minutes

  private final LongAdder[] counts =
      Stream.generate(LongAdder::new).limit(STEPS * DOUBLINGS).toArray(LongAdder[]::new);
  private final LongAdder sum = new LongAdder();

  void add(long nanos) {
    add(nanos, 1);
  }

  /** Adds several answers that took the same time. */
  public void add(long nanos, int answers) {
    counts[indexOf(TimeUnit.NANOSECONDS.toMicros(nanos))].add(answers);
    sum.add(nanos * answers);
  }

  /** A reading of all buckets. */
  public Counts counts() {
    return new Counts(Stream.of(counts).mapToLong(LongAdder::sum).toArray(), sum.sum());
  }

  /** The number of answers in each bucket. */
  public static final class Counts {
    private final long[] counts;
    private final long nanos;

    private Counts(long[] counts, long nanos) {
      this.counts = counts;
      this.nanos = nanos;
    }

    /** The number of answers. */
    public long total() {
      return LongStream.of(counts).sum();
    }

    /** The sum of their latencies. */
    public long nanos() {
      return nanos;
    }

    /** The number of answers that took less than {@code micros}, which is a power of two. */
    public long below(long micros) {
      return LongStream.of(counts).limit(indexOf(micros)).sum();
    }

    /** The answers since an earlier reading. */
    public Counts since(Counts earlier) {
      long[] added = new long[counts.length];
      Arrays.setAll(added, i -> counts[i] - earlier.counts[i]);
      return new Counts(added, nanos - earlier.nanos);
    }

    /** The latency at a quantile, such as 0.99; zero if there are no answers. */
    public Duration within(double part) {
      long left = (long) Math.ceil(total() * part);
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
