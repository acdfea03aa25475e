package dev.memdi.api.resharding;

/** The rules that make resharding safe. Tests switch one off, to show that a check notices. */
@FunctionalInterface
public interface ReshardingRules {
  ReshardingRules ALL = rule -> true;

  boolean follows(Rule rule);

  enum Rule {
    // shards
    LATE_LOADS_ARE_IGNORED,
    LOADING_KEYS_DO_NOT_EXPIRE,
    RETIRED_SHARDS_REFUSE_READS,
    STORED_OUTCOME_PRECEDES_REFUSAL,
    CANCEL_FORBIDS_RETIREMENT,

    // the copy
    REMOVED_ROWS_ARE_SENT,
    CHANGES_DURING_A_ROUND_ARE_KEPT,
    LAST_ROUND_REACHES_THE_LOCK,
    LOADS_KEEP_REVISIONS,
    NEW_SHARDS_SKIP_OLD_REVISIONS,
    DEADLINES_ARE_SHIFTED,
    SLOW_CLOCKS_ARE_AWAITED,
    FAST_CLOCKS_ARE_NOTICED,

    // routers
    ROUTERS_SWITCH_AFTER_THE_COMMIT,
    UNANSWERED_WRITES_STAY,
    NUMBERED_WRITES_ASK_THE_OLD_GENERATION,
    MARKS_ARE_READ_AFTER_RETIREMENT,
    REFUSED_PARTS_ARE_FORWARDED_TOGETHER,
    ROUTERS_OPEN_THE_SUCCESSOR,

    // watches
    WATCHES_DRAIN_ALL_OLD_SHARDS,
    WATCHES_CONTINUE_AT_THE_OPENING,

    // the driver
    CANCEL_ASKS_THE_OLD_SHARD,
    OLD_SESSIONS_ARE_CLOSED
  }
}
