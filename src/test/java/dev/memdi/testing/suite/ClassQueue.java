package dev.memdi.testing.suite;

import static java.util.Comparator.comparingInt;

import dev.memdi.testing.suite.TestClass.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.ToIntFunction;

/** Hands the classes of a run to its lanes. */
final class ClassQueue {
  private final List<TestClass> waiting;
  private final ToIntFunction<TestClass> rank;
  private final List<TestClass> inRealTime = new ArrayList<>();

  /**
   * @param classes in the order for classes of the same rank and kind
   * @param rank a lower rank goes first, whichever kind a lane prefers
   */
  ClassQueue(List<TestClass> classes, ToIntFunction<TestClass> rank) {
    this.waiting = new ArrayList<>(classes);
    this.rank = rank;
  }

  /** Takes the next class of the lane's kinds, and prefers its earlier kinds. */
  synchronized Optional<TestClass> take(Lane lane) {
    List<Kind> kinds = lane.kinds();
    Optional<TestClass> next =
        waiting.stream()
            .filter(test -> kinds.contains(test.kind()) && lane.accepts().test(test))
            .sorted(comparingInt(rank).thenComparingInt(test -> kinds.indexOf(test.kind())))
            .findFirst();
    next.ifPresent(waiting::remove);
    next.filter(test -> test.kind() != Kind.VIRTUAL_TIME).ifPresent(inRealTime::add);
    return next;
  }

  synchronized void finish(TestClass test) {
    inRealTime.remove(test);
  }

  /** Returns whether classes in real time may leave this class without CPU time. */
  synchronized boolean mayStarve(TestClass test) {
    return test.kind() == Kind.VIRTUAL_TIME && !inRealTime.isEmpty();
  }

  /** Drops the classes that have not begun. */
  synchronized void close() {
    waiting.clear();
  }
}
