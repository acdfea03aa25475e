package dev.memdi.leaderless.core.replication;

import dev.memdi.leaderless.core.version.DotSet;

/**
 * The writes that are <i>causally stable</i> at a replica: every replica has them, and all writes
 * that were made without knowing them have arrived here.
 */
final class StableWrites {
  private DotSet stable = DotSet.NONE;
  private DotSet next = DotSet.NONE; // stable as soon as this replica has the awaited writes
  private DotSet awaited = DotSet.NONE;

  DotSet get() {
    return stable;
  }

  /**
   * Under load, a replica may never have all writes of the latest reports. So it also waits for
   * those of an earlier call.
   *
   * @param common the writes that every replica has reported
   * @param known those that any replica has reported
   */
  void advance(DotSet common, DotSet known, DotSet vector) {
    if (vector.containsAll(awaited)) {
      stable = stable.union(next);
      next = common;
      awaited = known;
    }
    if (vector.containsAll(known)) {
      stable = stable.union(common);
      next = DotSet.NONE;
      awaited = DotSet.NONE;
    }
  }
}
