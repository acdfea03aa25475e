package dev.memdi.leaderless.core;

import dev.memdi.api.Key;
import dev.memdi.leaderless.core.version.Dot;
import dev.memdi.leaderless.core.version.DotSet;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/** The model: every write that there ever was, and which ones it has replaced. Plain sets. */
public final class WriteHistory {
  /**
   * @param replacedBy later writes that had seen this one, in order
   * @param nextOfWriter later increments of the same writer
   */
  private record Write(Dot dot, boolean deletes, List<Dot> replacedBy, List<Dot> nextOfWriter) {
    private boolean isCounted(DotSet seen) {
      return !deletes && seen.contains(dot) && noneIsSeen(replacedBy, seen);
    }

    private boolean isVisible(DotSet seen) {
      return isCounted(seen) && noneIsSeen(nextOfWriter, seen);
    }

    /** Simulations call this for each write after each step, which is too often for a stream. */
    private static boolean noneIsSeen(List<Dot> dots, DotSet seen) {
      for (int i = dots.size() - 1; i >= 0; i--) {
        if (seen.contains(dots.get(i))) {
          return false;
        }
      }
      return true;
    }
  }

  private final Map<Key, List<Write>> writes = new HashMap<>();
  private final Map<Dot, Long> increments = new HashMap<>();

  /** Notes a write whose client, or coordinator, had seen {@code seen}. */
  public void wrote(Dot dot, Key key, boolean deletes, DotSet seen) {
    List<Write> ofKey = writes.computeIfAbsent(key, _ -> new ArrayList<>());
    for (Write earlier : ofKey) {
      boolean isInEntry = earlier.nextOfWriter().stream().anyMatch(seen::contains);
      if (seen.contains(earlier.dot()) || isInEntry) {
        earlier.replacedBy().add(dot);
      }
    }
    ofKey.add(new Write(dot, deletes, new ArrayList<>(), new ArrayList<>()));
  }

  /**
   * Notes an increment of a counter.
   *
   * @param seen what its replica had seen
   */
  public void added(Dot dot, Key key, long delta, DotSet seen) {
    increments.put(dot, delta);
    List<Write> ofKey = writes.computeIfAbsent(key, _ -> new ArrayList<>());
    for (Write earlier :
        ofKey) { // only the last increment of a writer stands for its counter entry
      if (seen.contains(earlier.dot())
          && increments.containsKey(earlier.dot())
          && earlier.dot().writer() == dot.writer()) {
        earlier.nextOfWriter().add(dot);
      }
    }
    ofKey.add(new Write(dot, false, new ArrayList<>(), new ArrayList<>()));
  }

  /** The increments that count for a replica with these writes: no later write has removed them. */
  public long sum(Key key, DotSet seen) {
    return writes.getOrDefault(key, List.of()).stream()
        .filter(write -> write.isCounted(seen))
        .mapToLong(write -> increments.getOrDefault(write.dot(), 0L))
        .sum();
  }

  /**
   * Whether a reader may have found {@code found} as the last value of a key, or nothing, if it has
   * seen these writes and perhaps others.
   */
  public boolean mayBeLast(Key key, Optional<Dot> found, DotSet seen, ToLongFunction<Dot> stamps) {
    for (Write write : writes.getOrDefault(key, List.of())) {
      boolean isFound = found.filter(write.dot()::equals).isPresent();
      if (isFound && write.replacedBy().stream().anyMatch(seen::contains)) {
        return false; // it was replaced before
      }
      boolean stays =
          !write.deletes() && write.replacedBy().isEmpty() && seen.contains(write.dot());
      if (stays
          && !isFound
          && (found.isEmpty()
              || stamps.applyAsLong(found.get()) < stamps.applyAsLong(write.dot()))) {
        return false;
      }
    }
    return true;
  }

  /** A later write that has replaced this one, for a replica with these writes. */
  public Optional<Dot> replacedBy(Key key, Dot dot, DotSet seen) {
    return writes.getOrDefault(key, List.of()).stream()
        .filter(write -> write.dot().equals(dot))
        .flatMap(write -> write.replacedBy().stream())
        .filter(seen::contains)
        .findFirst();
  }

  /** The versions of a key that a replica with these writes holds. */
  public Set<Dot> visible(Key key, DotSet seen) {
    return writes.getOrDefault(key, List.of()).stream()
        .filter(write -> write.isVisible(seen))
        .map(Write::dot)
        .collect(Collectors.toSet());
  }
}
