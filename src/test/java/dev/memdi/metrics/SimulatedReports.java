package dev.memdi.metrics;

import dev.memdi.placement.core.ShardReport;
import dev.memdi.placement.core.Space;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.Role;
import java.util.Optional;

/** What a replica reports to the balancer, for the simulation of whole clusters. */
public final class SimulatedReports {
  private final LeaderReports reports;

  public SimulatedReports(int shard) {
    reports = new LeaderReports(shard);
  }

  /** The report of its shard, if the replica leads that. */
  public Optional<ShardReport> report(RaftCore core, Space size, long now) {
    return core.role() instanceof Role.Leader leader
        ? reports.report(core, leader, size, core.commit(), now)
        : Optional.empty();
  }
}
