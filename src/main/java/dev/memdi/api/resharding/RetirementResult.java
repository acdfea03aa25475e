package dev.memdi.api.resharding;

/**
 * How one try to retire a generation has ended. Another try may have succeeded, so only the answer
 * to a {@link ReshardingMessage.Cancel} allows dropping the successor.
 */
public enum RetirementResult {
  /** All shards are retired, and name the successor. */
  RETIRED,
  /** The successor was cancelled, or the shards have another one. */
  CANCELLED,
  /** The keyspace is frozen or paused. */
  FROZEN,
  /** The {@link RetirementHook} has answered no. */
  DECLINED,
  /** A shard or the hook has not answered in time, or an earlier try is still in flight. */
  TIMED_OUT,
  /** This node does not lead shard 0, or was deposed. The retirement may be committed. */
  NOT_LEADER
}
