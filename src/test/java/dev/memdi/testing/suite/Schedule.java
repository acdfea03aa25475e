package dev.memdi.testing.suite;

import dev.memdi.testing.suite.TestClass.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Hands the classes of a run to its lanes, in the given order within each kind. */
final class Schedule {
  private final List<TestClass> waiting;
  private final List<TestClass> inRealTime = new ArrayList<>();

  Schedule(List<TestClass> classes) {
    waiting = new ArrayList<>(classes);
  }

  /**
   * Takes the next class of the first of these kinds that has one. Waits while an isolated class
   * runs. If it takes an isolated class, it waits until that is the only one in real time.
   */
  synchronized Optional<TestClass> take(List<Kind> kinds) throws InterruptedException {
    while (!kinds.contains(Kind.VIRTUAL_TIME)
        && inRealTime.stream().anyMatch(TestClass::isolated)) {
      wait();
    }
    Optional<TestClass> next =
        kinds.stream().flatMap(kind -> waiting.stream().filter(c -> c.kind() == kind)).findFirst();
    if (next.isPresent()) {
      waiting.remove(next.get());
      if (next.get().kind() != Kind.VIRTUAL_TIME) {
        inRealTime.add(next.get());
      }
      while (next.get().isolated() && inRealTime.size() > 1) {
        wait();
      }
    }
    return next;
  }

  synchronized void finish(TestClass test) {
    inRealTime.remove(test);
    notifyAll();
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
