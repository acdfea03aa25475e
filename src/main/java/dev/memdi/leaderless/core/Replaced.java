package dev.memdi.leaderless.core;

import dev.memdi.leaderless.core.version.Dot;
import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.core.version.Version;
import java.util.ArrayList;
import java.util.List;

/**
 * The causal context of a write: the versions that it replaces.
 *
 * @param writes all that its client, or its replica, has seen of the key
 * @param entries the counter entries that its client has seen. They may not have reached this
 *     replica yet, and only they show how much to cancel.
 */
public record Replaced(DotSet writes, List<Version> entries) {
  public Replaced {
    entries = List.copyOf(entries);
  }

  public static Replaced of(DotSet writes) {
    return new Replaced(writes, List.of());
  }

  public Replaced and(DotSet more) {
    return new Replaced(writes.union(more), entries);
  }

  /**
   * The versions that are left after the write {@code by}.
   *
   * @param mine those of this replica, whose causal context is {@code seen}
   */
  List<Version> rest(List<Version> mine, DotSet seen, Dot by, LeaderlessRules rules) {
    DotSet gone = rules.replaced(writes);
    List<Version> all =
        entries.isEmpty() ? mine : Merge.versions(mine, seen, entries, DotSet.NONE, rules);
    List<Version> rest = new ArrayList<>();
    for (Version version : all) {
      if (!gone.contains(version.dot())) {
        rest.add(version);
      } else if (version.isCounter()) {
        rest.add(version.isCancelled() ? version : version.cancelledBy(by));
      }
    }
    return rest;
  }
}
