package dev.memdi.testing.suite;

import static dev.memdi.testing.suite.TestClass.Kind.NODES;
import static dev.memdi.testing.suite.TestClass.Kind.PROCESSES;
import static dev.memdi.testing.suite.TestClass.Kind.REAL_TIME;
import static dev.memdi.testing.suite.TestClass.Kind.VIRTUAL_TIME;

import dev.memdi.testing.suite.TestClass.Kind;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Runs one class at a time, beside the other lanes.
 *
 * @param kinds in the order of its preference
 */
record Lane(List<Kind> kinds, Predicate<TestClass> accepts) {
  static Lane of(Kind... kinds) {
    return new Lane(List.of(kinds), _ -> true);
  }

  /**
   * Returns lanes that keep two cores busy. Classes that mostly wait get a third lane in real time,
   * and simulations take the CPU time that is left.
   */
  static List<Lane> forTwoCores(Map<String, Cost> costs) {
    return List.of(
        of(PROCESSES, NODES, REAL_TIME),
        of(REAL_TIME, NODES, PROCESSES),
        new Lane(
            List.of(NODES, REAL_TIME),
            test -> costs.getOrDefault(test.name(), Cost.NONE).isMostlyWaiting()),
        of(VIRTUAL_TIME),
        of(VIRTUAL_TIME));
  }
}
