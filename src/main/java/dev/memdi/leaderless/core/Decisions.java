package dev.memdi.leaderless.core;

import dev.memdi.leaderless.core.version.DotSet;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * The latest conditional writes of a partition, as the sequencer stores them. A write leaves this
 * list when a quorum has it, since the next round reads a quorum.
 *
 * @param lastStamp that of the latest conditional write, or 0
 * @param writes in the order in which they were decided
 */
public record Decisions(long lastStamp, List<Put> writes) {
  public static final Decisions NONE = new Decisions(0, List.of());

  public Decisions {
    writes = List.copyOf(writes);
  }

  /**
   * These decisions and one more.
   *
   * @param isHeld whether a quorum of replicas has all of these writes
   */
  public Decisions and(Put next, long stamp, Predicate<DotSet> isHeld, LeaderlessRules rules) {
    List<Put> all = new ArrayList<>(writes);
    all.removeIf(put -> rules.mayForgetDecision(isHeld.test(put.brings())));
    all.add(next);
    return new Decisions(stamp, all);
  }
}
