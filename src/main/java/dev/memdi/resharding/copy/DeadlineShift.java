package dev.memdi.resharding.copy;

/** Chooses the milliseconds by which a new shard postpones the deadlines of an old one. */
final class DeadlineShift {
  /** The number of measurements of two clocks. The one with the least delay counts. */
  static final int SAMPLES = 5;

  /**
   * Covers the drift during the copy, and the delay of the measurement in the {@link LastRound}.
   */
  private static final long MARGIN = 25;

  /** Shards with nearly equal clocks get the same shift, so that equal deadlines stay equal. */
  private static final long STEP = 50;

  private DeadlineShift() {}

  /**
   * The shift for a new clock that is at most {@code lead} ahead. A slightly slow one needs none.
   */
  static long of(long lead) {
    long shift = Math.ceilDiv(lead + MARGIN, STEP) * STEP;
    return shift == -STEP ? 0 : shift;
  }
}
