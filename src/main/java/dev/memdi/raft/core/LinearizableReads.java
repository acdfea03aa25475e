package dev.memdi.raft.core;

import dev.memdi.api.NodeId;
import dev.memdi.raft.core.log.Configuration;
import java.util.ArrayList;
import java.util.List;

/** Linearizable reads without writing to the log (thesis §6.4). */
final class LinearizableReads {
  private LinearizableReads() {}

  static void read(StepBuilder s, Input.Read read) {
    long token = read.token();
    if (!s.leads()) {
      s.effect(new Effect.DropReads(List.of(token)));
      return;
    }
    Role.Leader leader = s.leader();
    boolean knowsCommit = s.rules.mayServeReads(s.commit, leader.firstIndex());
    boolean leased =
        knowsCommit
            && isCounted(s.majorityConfirmedAt(), read.resumedAt())
            && s.rules.holdsLease(
                s.now, s.majorityConfirmedAt(), s.parameters, leader.leaseForfeited());
    long offered = read.conflicts() ? leader.offered() : 0;
    long index = leased ? s.rules.leaseReadAwaits(offered) : s.rules.indexReadAwaits(offered);
    if (leased && index <= s.commit) {
      s.effect(new Effect.ServeReads(List.of(token)));
      return;
    }
    List<Role.PendingRead> reads = new ArrayList<>(leader.reads());
    reads.add(new Role.PendingRead(token, leased ? RaftCore.NEVER : s.now, index));
    s.role = leader.withReads(reads);
    if (!leased) {
      LeaderReplication.sendToAll(s, true);
      serveConfirmed(s);
    }
  }

  /**
   * Whether this node's clock has counted all the time since a majority confirmed the leadership.
   * If the machine was suspended since, the other nodes' clocks continued, and the lease may have
   * expired long ago.
   */
  static boolean isCounted(long confirmedAt, long resumedAt) {
    return confirmedAt >= resumedAt;
  }

  /** The latest time at which a majority certainly accepted this leader. */
  static long majorityConfirmedAt(
      Configuration configuration, Role.Leader leader, NodeId self, long now) {
    return configuration.majorityHas(id -> {
      if (id.equals(self)) {
        return now;
      }
      Progress progress = leader.peers().get(id);
      return progress == null ? RaftCore.NEVER : progress.confirmedAt();
    });
  }

  /**
   * Serves the reads whose round of heartbeats a majority has answered, and whose index is
   * committed.
   */
  static void serveConfirmed(StepBuilder s) {
    Role.Leader leader = s.leader();
    if (leader.reads().isEmpty() || !s.rules.mayServeReads(s.commit, leader.firstIndex())) {
      return;
    }
    long confirmedAt = s.majorityConfirmedAt();
    List<Long> served = new ArrayList<>();
    List<Role.PendingRead> waiting = new ArrayList<>();
    for (Role.PendingRead read : leader.reads()) {
      if (read.index() <= s.commit && s.rules.isConfirmed(read.requestedAt(), confirmedAt)) {
        served.add(read.token());
      } else {
        waiting.add(read);
      }
    }
    if (!served.isEmpty()) {
      s.role = leader.withReads(waiting);
      s.effect(new Effect.ServeReads(served));
    }
  }
}
