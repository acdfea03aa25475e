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
    return from(1, quick, full);
  }

  /** Returns the seeds of this build, for tests that must pass with every seed. */
  static LongStream any(int quick, int full) {
    return from(TestProfile.firstSeed(), quick, full);
  }

  /** Returns whether the full number of seeds runs, so that a test can demand rare events. */
  static boolean areAll(int quick, int full) {
    return only().isEmpty() && count(quick, full) >= full;
  }

  private static LongStream from(long first, int quick, int full) {
    return only().isEmpty()
        ? LongStream.range(first, first + count(quick, full))
        : LongStream.of(Long.parseLong(only()));
  }

  private static int count(int quick, int full) {
    return Integer.getInteger("sim.seeds", TestProfile.count(quick, full));
  }

  private static String only() {
    return System.getProperty("sim.seed", "");
  }
}
