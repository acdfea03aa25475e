package dev.memdi.metrics;

import dev.memdi.api.NodeId;
import dev.memdi.api.Status;
import dev.memdi.raft.core.Progress;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.Role;
import dev.memdi.raft.core.log.Configuration;
import dev.memdi.raft.core.log.Member;
import java.util.List;
import java.util.Optional;

/** Describes a replica's core in the words of {@link Status}. */
final class RaftStatus {
  private RaftStatus() {}

  static Status.Role role(RaftCore core) {
    Configuration configuration = core.configuration();
    return switch (core.role()) {
      case Role.Leader leader -> Status.Role.LEADER;
      case Role.Candidate candidate -> Status.Role.CANDIDATE;
      case Role.Follower follower -> {
        if (!configuration.isMember(core.self())) {
          yield Status.Role.UNBORN;
        }
        yield configuration.isVoter(core.self()) ? Status.Role.FOLLOWER : Status.Role.LEARNER;
      }
    };
  }

  /**
   * The members of the shard.
   *
   * @param lastIndex that of the core's log
   */
  static List<Status.Peer> peers(RaftCore core, long lastIndex, SkippedIndices skips) {
    return core.configuration().members().stream()
        .map(member ->
            new Status.Peer(member.id(), member.voter(), lag(core, lastIndex, skips, member)))
        .toList();
  }

  private static Optional<Long> lag(
      RaftCore core, long lastIndex, SkippedIndices skips, Member member) {
    NodeId id = member.id();
    if (!(core.role() instanceof Role.Leader leader)) {
      return Optional.empty();
    }
    if (id.equals(core.self())) {
      return Optional.of(0L);
    }
    return Optional.ofNullable(leader.peers().get(id))
        .map(Progress::match)
        .map(match -> skips.lag(match, lastIndex));
  }
}
