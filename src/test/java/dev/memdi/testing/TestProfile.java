package dev.memdi.testing;

/** The effort that the build asks of tests with seeds or generated examples. */
public final class TestProfile {
  private TestProfile() {}

  /** Returns whether this run belongs to {@code -Pfull}, or to a slice of it. */
  public static boolean isFull() {
    return Boolean.getBoolean("test.full");
  }

  /** Returns the number of seeds, examples or rounds for this profile. */
  public static int count(int quick, int full) {
    return isFull() ? full : quick;
  }

  /**
   * Returns the first seed of simulations that must pass with every seed. It is 1, unless {@code
   * -Dtest.seed} names another. CI derives one from the commit for its slices.
   */
  public static long firstSeed() {
    return Long.getLong("test.seed", 1);
  }

  /** Returns whether jqwik draws its own seeds: in the full profile, unless a seed is given. */
  static boolean drawsSeeds() {
    return isFull() && Long.getLong("test.seed") == null;
  }
}
