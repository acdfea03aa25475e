package dev.memdi.recovery.salvage;

import java.util.Comparator;

/**
 * The safety rules of salvage: one method for each. Production uses {@link #SOUND}. A simulation
 * breaks one rule at a time, to prove that its checks find the bug.
 */
public interface SalvageRules {
  SalvageRules SOUND = new SalvageRules() {};

  /** The term and the index of a log's last entry. */
  record LogEnd(long term, long index) {}

  /** Of the logs of a majority, the greatest has all committed entries (Raft paper §5.4.1). */
  default Comparator<LogEnd> upToDate() {
    return Comparator.comparingLong(LogEnd::term).thenComparingLong(LogEnd::index);
  }

  /** A transaction is acknowledged at its commit point, before other shards have applied it. */
  default boolean completesDecisions() {
    return true;
  }

  /** Whether a generation has served, although no node has noted that. Only the logs know. */
  default boolean hasServed(boolean isOpenedOrNamed) {
    return isOpenedOrNamed;
  }

  /** A replica of a new shard may lack keys that a majority had at the switch. */
  default boolean requiresAllLoads() {
    return true;
  }
}
