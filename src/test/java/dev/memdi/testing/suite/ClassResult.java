package dev.memdi.testing.suite;

import java.io.Serializable;
import java.util.List;

/**
 * The outcome of one test class.
 *
 * @param failures a line for each test that has failed or was skipped
 * @param notes remarks for the run's summary, such as stale seeds
 */
record ClassResult(String name, long passed, List<String> failures, List<String> notes, Cost cost)
    implements Serializable {
  /** Returns the result of a class whose JVM gave none. */
  static ClassResult broken(String name, String reason, double seconds) {
    return new ClassResult(name, 0, List.of(reason), List.of(), new Cost(1, seconds, 0, 0));
  }

  boolean hasFailed() {
    return !failures.isEmpty();
  }
}
