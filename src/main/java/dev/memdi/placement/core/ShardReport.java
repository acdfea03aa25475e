package dev.memdi.placement.core;

import java.util.List;

/**
 * A leader's report about its shard.
 *
 * @param term the leader's term: of two reports, the one with the higher term counts
 * @param size what one replica takes
 * @param load requests per second, reads included
 * @param voters the names of the voters, with the leader
 * @param answering the members, learners included, that answer the leader, and the leader itself
 * @param idleMillis for how long an assigned node has made no progress towards becoming a voter; 0
 *     if all are voters
 * @param isLoadSteady whether the leader has measured the load for long enough to act on it
 */
public record ShardReport(
    int shard,
    long term,
    Space size,
    long load,
    List<String> voters,
    List<String> answering,
    long idleMillis,
    boolean isLoadSteady) {
  public ShardReport {
    voters = List.copyOf(voters);
    answering = List.copyOf(answering);
    if (load < 0 || idleMillis < 0) {
      throw new IllegalArgumentException(
          "shard %d: load %d, idle for %d ms".formatted(shard, load, idleMillis));
    }
  }
}
