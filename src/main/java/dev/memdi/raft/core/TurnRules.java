package dev.memdi.raft.core;

/**
 * When replicas take turns to save snapshots. A broken rule costs latency or disk space, but it
 * breaks no promise of Raft. Production uses these as they are; tests change them.
 */
public interface TurnRules {

  /** A smaller table is saved in less time than it takes to agree on a turn. */
  default long minTableBytesForTurns() {
    return 32 << 20;
  }

  /** A node may begin to save if a majority stays free after those ahead of it have begun. */
  default boolean leavesMajorityFree(long nodesAhead, int voters) {
    return voters - nodesAhead - 1 > voters / 2;
  }

  /** The size at which a log with that limit stops waiting for its turn. */
  default long overdueAt(long limit) {
    return limit + Math.min(limit / 2, Long.MAX_VALUE - limit);
  }
}
