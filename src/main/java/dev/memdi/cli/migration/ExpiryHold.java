package dev.memdi.cli.migration;

/**
 * Keeps keys from expiring while commands are replayed, as a replica of Redis does. A command that
 * Redis ran before a key's deadline may arrive after it, and would miss the key. So each deadline
 * is written about 1,100 years late, and corrected at the end. It moves with its key meanwhile.
 */
final class ExpiryHold {
  static final long SHIFT = 1L << 45;
  static final long LATEST_HELD = SHIFT / 2; // the year 2527

  private static final long MARGIN = 86_400_000; // for clocks that differ

  private ExpiryHold() {}

  /** A deadline that would look like a held one is shortened to the year 3084. */
  static long held(long deadline) {
    if (deadline < LATEST_HELD - MARGIN) {
      return SHIFT + Math.max(deadline, MARGIN);
    }
    return deadline < SHIFT + LATEST_HELD + MARGIN ? Math.min(deadline, SHIFT - MARGIN) : deadline;
  }

  static boolean isHeld(long deadline) {
    return deadline >= SHIFT && deadline < SHIFT + LATEST_HELD;
  }
}
