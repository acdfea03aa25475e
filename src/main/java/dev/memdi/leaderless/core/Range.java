package dev.memdi.leaderless.core;

import dev.memdi.api.Key;
import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.core.version.TableKeys;
import java.util.List;

/**
 * What all keys up to {@code last} take into account, whether they exist or not. It is open
 * context, like that of a single key.
 */
public record Range(Key last, DotSet seen) {
  boolean holds(Key key) {
    return key.compareTo(last) <= 0;
  }

  /** Whether this one says nothing that {@code other} does not. */
  boolean isIn(Range other) {
    return other.holds(last) && other.seen.containsAll(seen);
  }

  Range upTo(Key end) {
    return holds(end) ? new Range(end, seen) : this;
  }

  /**
   * What a key takes into account by these ranges. For a collection, that is what all its elements
   * do.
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
