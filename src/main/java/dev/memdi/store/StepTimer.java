package dev.memdi.store;

import dev.memdi.api.Answers;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the slow steps of one request after another, for the slow log. It runs only beside the
 * event loops: work on them is short, and should not pay for reading the clock.
 */
public final class StepTimer {
  private final Map<Integer, Long> slow = new TreeMap<>(); // nanoseconds, by position
  private @Nullable LongSupplier clock;
  private long lapBegan;

  StepTimer() {}

  /** Null stops the timer. */
  public void runBy(@Nullable LongSupplier nanos) {
    clock = nanos;
  }

  /** The first step of a request begins. */
  void start() {
    if (clock != null) {
      slow.clear();
      lapBegan = clock.getAsLong();
    }
  }

  /** A step has ended, and the next one begins. */
  void lap(int position) {
    if (clock != null) {
      long now = clock.getAsLong();
      if (now - lapBegan >= Answers.SlowStep.MIN_NANOS) {
        slow.putIfAbsent(position, now - lapBegan);
      }
      lapBegan = now;
    }
  }

  /** Returns and forgets the slow steps of the request, which has that number. */
  public List<Answers.SlowStep> take(long sequence) {
    if (slow.isEmpty()) {
      return List.of();
    }
    var steps =
        slow.entrySet().stream()
            .map(step -> new Answers.SlowStep(sequence, step.getKey(), step.getValue()))
            .toList();
    slow.clear();
    return steps;
  }
}
