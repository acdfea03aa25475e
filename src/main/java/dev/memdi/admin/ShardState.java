package dev.memdi.admin;

/** Whether clients need a shard, as far as this node knows. */
public enum ShardState {
  SERVING,
  /** Loading or retired. It has members, but does not count for readiness and health. */
  STANDBY,
  /** Other nodes may report it until they have deleted it too. */
  DROPPED
}
