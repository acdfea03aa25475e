package dev.memdi.api;

/**
 * The time source of a node. All code gets it as a parameter, so that a simulation can replace it.
 */
@Internal
public interface Clock {
  /**
   * Nanoseconds of a monotonic clock with an arbitrary origin. Its rate is trusted within the
   * configured drift. Values are comparable only within one incarnation of one node.
   */
  long nanos();

  /**
   * The end of the last suspension of the machine that {@link #nanos} did not count, if this clock
   * noticed one. Anything that started before may have taken longer than {@link #nanos} shows.
   */
  default long resumedAt() {
    return Long.MIN_VALUE;
  }

  /** Milliseconds since 1970 by the node's wall clock, which may be wrong and may jump. */
  long epochMillis();

  /** Like {@link #epochMillis}, in microseconds if the clock has them. */
  default long epochMicros() {
    return epochMillis() * 1000;
  }
}
