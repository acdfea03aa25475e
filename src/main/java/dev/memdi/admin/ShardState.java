package dev.memdi.admin;

/** Whether clients need a shard, as far as this node knows. */
public enum ShardState {
  SERVING,
  /** Loading or retired. Nodes join it before they are ready, but it may lack a leader. */
  STANDBY,
  /** Other nodes may report it until they have deleted it too. */
  DROPPED
}
