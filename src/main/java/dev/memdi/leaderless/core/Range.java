package dev.memdi.leaderless.core;

import dev.memdi.api.Key;
import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.core.version.TableKeys;
import java.util.List;

/** Open context for all keys up to {@code last}, whether they exist or not. */
public record Range(Key last, DotSet seen) {
  boolean holds(Key key) {
    return key.compareTo(last) <= 0;
  }

  /** Whether {@code other} covers both the keys and the dots of this range. */
  boolean isIn(Range other) {
    return other.holds(last) && other.seen.containsAll(seen);
  }

  Range upTo(Key end) {
    return holds(end) ? new Range(end, seen) : this;
  }

  /**
   * The open context that a key gets from these ranges. A collection gets what all its elements
   * get.
   */
  static DotSet seen(List<Range> ranges, Key key) {
    if (ranges.isEmpty()) {
      return DotSet.NONE;
    }
    Key last = TableKeys.isCollection(key) ? TableKeys.endOf(key) : key;
    DotSet seen = DotSet.NONE;
    for (Range range : ranges) {
      seen = range.holds(last) ? seen.union(range.seen) : seen;
    }
    return seen;
  }
}
