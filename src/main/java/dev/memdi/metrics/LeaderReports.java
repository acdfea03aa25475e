package dev.memdi.metrics;

import dev.memdi.api.NodeId;
import dev.memdi.placement.core.ShardReport;
import dev.memdi.placement.core.Space;
import dev.memdi.raft.core.Progress;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.Role;
import dev.memdi.raft.core.log.Configuration;
import dev.memdi.raft.core.log.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Reports to the balancer how one shard is doing while this node leads it. Thread-safe. */
final class LeaderReports {
  private final int shard;
  private long term;
  private RequestRate rate = new RequestRate(0, 0);
  private List<Object> standing = List.of();
  private long movedAt;

  LeaderReports(int shard) {
    this.shard = shard;
  }

  /**
   * The first report of a term is empty, because the load is not known yet.
   *
   * @param size what one replica takes
   * @param counted all requests so far
   */
  synchronized Optional<ShardReport> report(
      RaftCore core, Role.Leader leader, Space size, long counted, long now) {
    if (core.term() != term) {
      term = core.term();
      rate = new RequestRate(counted, now);
    } else {
      rate.measure(counted, now);
    }
    return rate.isKnown() ? Optional.of(report(core, leader, size, now)) : Optional.empty();
  }

  private ShardReport report(RaftCore core, Role.Leader leader, Space size, long now) {
    Configuration configuration = core.configuration();
    List<String> answering = new ArrayList<>();
    List<Object> copying = new ArrayList<>(configuration.members());
    for (Member member : configuration.members()) {
      Progress progress = leader.peers().get(member.id());
      if (member.id().equals(core.self()) || answers(core, progress, now)) {
        answering.add(member.id().name());
      }
      if (!member.voter() && progress != null) {
        copying.add(progress.match());
        copying.add(progress.chunksHeld());
      }
    }
    if (!copying.equals(standing)) {
      standing = copying;
      movedAt = now;
    }
    return new ShardReport(
        shard,
        core.term(),
        size,
        rate.perSecond(),
        configuration.voterIds().map(NodeId::name).toList(),
        answering,
        TimeUnit.NANOSECONDS.toMillis(now - movedAt),
        rate.isSteady());
  }

  /** An idle leader sends few heartbeats, so a member may have been silent for some time. */
  private static boolean answers(RaftCore core, @Nullable Progress progress, long now) {
    return progress != null
        && progress.confirmedAt() != RaftCore.NEVER
        && now - progress.heardAt() < 2 * core.parameters().quorumNanos();
  }
}
