package dev.memdi.testing;

import java.util.Locale;

/** The effort that a run asks of tests with seeds, generated examples or large data. */
public final class TestProfile {
  /** The system property {@code test.tier} names one of these, in lower case. */
  public enum Tier {
    QUICK,
    FULL,
    SOAK
  }

  private TestProfile() {}

  public static Tier tier() {
    return Tier.valueOf(System.getProperty("test.tier", "quick").toUpperCase(Locale.ROOT));
  }

  public static boolean isSoak() {
    return tier() == Tier.SOAK;
  }

  /** Returns the number of seeds, examples or rounds. A full run gets a fifth of the soak's. */
  public static int count(int quick, int soak) {
    return count(quick, Math.max(quick, soak / 5), soak);
  }

  /** Returns the number of seeds, examples or rounds of this run's tier. */
  public static int count(int quick, int full, int soak) {
    return switch (tier()) {
      case QUICK -> quick;
      case FULL -> full;
      case SOAK -> soak;
    };
  }

  /** Returns a size, or a choice of cases, that only the soak takes in full. */
  public static <T> T size(T usual, T soak) {
    return isSoak() ? soak : usual;
  }

  /**
   * Returns the first seed of tests that must pass with every seed. It is 1, unless {@code
   * -Dtest.seed} names another, as the soak does.
   */
  public static long firstSeed() {
    return Long.getLong("test.seed", 1);
  }
}
