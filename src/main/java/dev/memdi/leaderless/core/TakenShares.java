package dev.memdi.leaderless.core;

import dev.memdi.api.Key;
import dev.memdi.leaderless.core.version.Dot;
import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.core.version.KeyTable;
import dev.memdi.leaderless.core.version.Version;
import java.util.ArrayList;
import java.util.List;

/**
 * What was taken from counters. It is kept until nobody can bring it back: every replica knows that
 * it was taken, so later increments say so, and those that were made before are all here.
 */
final class TakenShares {
  private final RecentWrites writes = new RecentWrites(() -> Long.MAX_VALUE);
  private final KeyTable table;
  private final LeaderlessRules rules;

  TakenShares(KeyTable table, LeaderlessRules rules) {
    this.table = table;
    this.rules = rules;
  }

  /** These are the versions of a key now. */
  void note(Key key, List<Version> versions) {
    for (Version version : versions) {
      if (version.isCancelled()) {
        writes.add(cancelledBy(version), key);
      }
    }
  }

  private static Dot cancelledBy(Version cancelled) {
    return cancelled.counter().orElseThrow().cancelledBy().orElseThrow();
  }

  /** See {@link PartitionState#heldByAll}. */
  void forget(DotSet heldByAll, DotSet known, DotSet vector) {
    for (Key key : writes.take(heldByAll)) {
      List<Version> versions = new ArrayList<>(table.get(key));
      versions.removeIf(version ->
          version.isCancelled()
              && rules.mayForgetCancelled(
                  heldByAll.contains(cancelledBy(version)),
                  vector.containsAll(known.of(version.dot().writer()))));
      table.put(key, versions);
      note(key, versions);
    }
  }
}
