package dev.memdi.leaderless.core;

import static java.util.Objects.requireNonNull;

import dev.memdi.leaderless.core.version.Dot;
import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.core.version.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The merge function of a key, for replication, read repair, anti-entropy and recovery alike.
 *
 * <p><b>The rule.</b> A version that both sides have stays. One that only one side has stays if the
 * other side has not seen its dot. If it has, the version was replaced or deleted there.
 *
 * <p>The rule needs whole states: a replica that knows a write also knows what it has replaced.
 * {@link CounterMerge} merges the entries of a counter.
 */
public final class Merge {
  private Merge() {}

  /**
   * Returns the versions that stay.
   *
   * @param mineSeen the causal context of {@code mine}
   * @param theirsSeen the causal context of {@code theirs}
   */
  public static List<Version> versions(
      List<Version> mine,
      DotSet mineSeen,
      List<Version> theirs,
      DotSet theirsSeen,
      LeaderlessRules rules) {
    List<Version> joined = new ArrayList<>();
    for (Version version : mine) {
      if (version.isCounter()) {
        new CounterMerge(Optional.of(version), mineSeen, mine)
            .join(new CounterMerge(counter(theirs, version), theirsSeen, theirs), rules)
            .ifPresent(joined::add);
      } else if (has(theirs, version.dot())
          || !rules.isReplaced(version, theirsSeen.contains(version.dot()), theirs)) {
        joined.add(version);
      }
    }
    for (Version version : theirs) {
      if (version.isCounter() && counter(mine, version).isEmpty()) {
        new CounterMerge(Optional.of(version), theirsSeen, theirs)
            .join(new CounterMerge(Optional.empty(), mineSeen, mine), rules)
            .ifPresent(joined::add);
      } else if (!version.isCounter()
          && !has(mine, version.dot())
          && !rules.isReplaced(version, mineSeen.contains(version.dot()), mine)) {
        joined.add(version);
      }
    }
    return joined;
  }

  /**
   * The version of {@code writer} that was the last one before a merge, and is hidden now by
   * another value that was written at the same time.
   */
  static Optional<Version> replaced(List<Version> before, List<Version> joined, long writer) {
    Version last = last(before);
    return last != null
            && !last.isTombstone()
            && last.dot().writer() == writer
            && has(joined, last.dot())
            && !requireNonNull(last(joined)).value().equals(last.value())
        ? Optional.of(last)
        : Optional.empty();
  }

  /** Null if there is no value. */
  private static @Nullable Version last(List<Version> versions) {
    Version last = null;
    for (Version version : versions) {
      if (version.isValue() && (last == null || Version.BY_STAMP.compare(version, last) > 0)) {
        last = version;
      }
    }
    return last;
  }

  /** The counter entry of the same writer as {@code version}. */
  private static Optional<Version> counter(List<Version> versions, Version version) {
    return versions.stream().filter(each -> each.isCounterOf(version.dot().writer())).findFirst();
  }

  private static boolean has(List<Version> versions, Dot dot) {
    for (Version version : versions) {
      if (version.dot().equals(dot)) {
        return true;
      }
    }
    return false;
  }
}
