package dev.memdi.statistics;

import java.util.HashMap;
import java.util.Map;

/**
 * Finds the heaviest items of a stream in bounded memory, by the method of Misra and Gries. It
 * never overstates a weight, and understates one by at most the total divided by {@code kept + 1}.
 * So each item above that share is in the summary. Not thread-safe.
 */
final class HeavyHitters<T> {
  private static final class Counter {
    long weight; // since the item has entered the summary
    long credit; // the weight less what the purges have taken
  }

  private final int kept;
  private final Map<T, Counter> counters = new HashMap<>();

  /** The summary has at most twice {@code kept} items, so that purges are rare. */
  HeavyHitters(int kept) {
    this.kept = kept;
  }

  void add(T item, long weight) {
    Counter counter = counters.computeIfAbsent(item, _ -> new Counter());
    counter.weight += weight;
    counter.credit += weight;
    if (counters.size() > 2 * kept) {
      long median = counters.values().stream().mapToLong(it -> it.credit).sorted().toArray()[kept];
      counters.values().forEach(it -> it.credit -= median);
      counters.values().removeIf(it -> it.credit <= 0);
    }
  }

  Map<T, Long> weights() {
    Map<T, Long> weights = new HashMap<>();
    counters.forEach((item, counter) -> weights.put(item, counter.weight));
    return weights;
  }
}
