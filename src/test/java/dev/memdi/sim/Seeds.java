package dev.memdi.sim;

import dev.memdi.testing.TestProfile;
import java.util.stream.LongStream;

/**
 * The seeds of a simulation. {@code -Dsim.seed=SEED} runs one seed alone, and {@code -Dsim.seeds=N}
 * sets their number.
 */
final class Seeds {
  private Seeds() {}

  /** Returns the same seeds in every build, for tests that need certain events to happen. */
  static LongStream fixed(int quick, int full) {
    return fixed(quick, full, full);
  }

  /** Returns fixed seeds, of which a full run takes only the first. */
  static LongStream fixed(int quick, int full, int soak) {
    return from(1, TestProfile.count(quick, full, soak));
  }

  /** Returns the seeds of this run, for tests that must pass with every seed. Soaks vary them. */
  static LongStream any(int quick, int full) {
    return any(quick, full, full);
  }

  /** Returns the seeds of this run, and more of them in a soak. */
  static LongStream any(int quick, int full, int soak) {
    return from(TestProfile.firstSeed(), TestProfile.count(quick, full, soak));
  }

  /** Returns whether all {@link #fixed} seeds run, so that a test can demand rare events. */
  static boolean areAll(int quick, int full) {
    return only().isEmpty() && orChosen(TestProfile.count(quick, full, full)) >= full;
  }

  private static LongStream from(long first, int count) {
    return only().isEmpty()
        ? LongStream.range(first, first + orChosen(count))
        : LongStream.of(Long.parseLong(only()));
  }

  private static int orChosen(int count) {
    return Integer.getInteger("sim.seeds", count);
  }

  private static String only() {
    return System.getProperty("sim.seed", "");
  }
}
