package dev.memdi.resharding.copy;

import java.util.HashMap;
import java.util.Map;

/**
 * Chooses the milliseconds by which the new shards postpone the deadlines of an old one. Even
 * clocks that agree need a shift, since no measurement can show that the new one is not slightly
 * ahead.
 *
 * <p>A shift holds for a whole attempt. If the clocks drift too far meanwhile, the attempt fails,
 * and the next one expects that drift.
 */
final class DeadlineShift {
  /** The number of measurements of two clocks. The one with the least delay counts. */
  static final int SAMPLES = 5;

  /** Covers a small drift, and the delay of the measurement in the {@link LastRound}. */
  private static final long MARGIN = 25;

  /** Shards with nearly equal clocks get the same shift, so that equal deadlines stay equal. */
  private static final long STEP = 50;

  /** Corrections start small: a clock that has jumped once must not extend all TTLs by as much. */
  private static final long FIRST_CORRECTION = 200;

  // by the new shard, counted within its generation
  private final Map<Integer, Long> expectedDrifts = new HashMap<>();
  private final Map<Integer, Long> observedDrifts = new HashMap<>();

  /**
   * The shift for a new clock that is at most {@code lead} ahead. A slightly slow one needs none.
   */
  long of(int target, long lead) {
    long shift = Math.ceilDiv(lead + expectedDrifts.getOrDefault(target, 0L) + MARGIN, STEP) * STEP;
    return shift == -STEP ? 0 : shift;
  }

  /** A switch has failed, since a shifted clock was that far ahead, or behind if negative. */
  void missedBy(int target, long millis) {
    long expected = expectedDrifts.getOrDefault(target, 0L);
    long max = FIRST_CORRECTION + 2 * Math.abs(expected);
    observedDrifts.put(target, expected + Math.clamp(millis + STEP, -max, max));
  }

  void beginAttempt() {
    expectedDrifts.putAll(observedDrifts);
  }
}
