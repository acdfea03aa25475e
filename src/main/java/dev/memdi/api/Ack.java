package dev.memdi.api;

/**
 * The acknowledgement that a write waits for before it is answered. The first three are for
 * keyspaces with leaders, from weakest to strongest.
 */
public enum Ack {
  /**
   * The write is in the leader's memory. Fast, but lost if the leader fails before replicating it.
   */
  LEADER,
  /**
   * The write is committed: a majority of the replicas has it, as durably as the keyspace demands.
   */
  QUORUM,
  /**
   * The write is synced to disk (fsync) on a majority of the replicas. Refused by keyspaces that
   * commit writes before that.
   */
  DISK,
  /**
   * The node that took the write has it in memory, and the others get it soon. For leaderless
   * keyspaces only.
   */
  ONE,
  /** Every replica has the write in memory. For leaderless keyspaces only. */
  ALL
}
