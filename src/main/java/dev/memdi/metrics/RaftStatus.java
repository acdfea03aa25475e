package dev.memdi.metrics;

import dev.memdi.api.NodeId;
import dev.memdi.api.Status;
import dev.memdi.raft.core.Configuration;
import dev.memdi.raft.core.DurableChange;
import dev.memdi.raft.core.Entry;
import dev.memdi.raft.core.Member;
import dev.memdi.raft.core.Payload;
import dev.memdi.raft.core.Progress;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.Role;
import dev.memdi.raft.core.StepResult;
import java.util.List;
import java.util.Optional;

/** Describes a replica's core in the words of {@link Status}. */
final class RaftStatus {
  /**
   * The latest entry of a log that skips indices.
   *
   * @param entriesBefore how many entries the log held before it
   */
  record Skip(long first, long last, long entriesBefore) {
    static final Skip NONE = new Skip(0, 0, 0);

    /** The latest skip after this step. */
    Skip after(RaftCore before, StepResult step) {
      Skip latest = this;
      for (DurableChange change : step.persist()) {
        if (step.next().isLeader()
            && change instanceof DurableChange.EntriesAppended appended
            && appended.entries().getLast().payload() instanceof Payload.Skip) {
          Entry entry = appended.entries().getLast();
          latest = new Skip(entry.first(), entry.last(), before.log().entryCount());
        }
      }
      return latest;
    }

    /**
     * The indices after {@code match}, without the skipped ones. Earlier skips are not known, so
     * before this one it counts at most the entries that the log held.
     */
    long lag(long match, long lastIndex) {
      return match >= last || last > lastIndex
          ? Math.max(0, lastIndex - match)
          : lastIndex - last + 1 + Math.clamp(first - 1 - match, 0, entriesBefore);
    }
  }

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
  static List<Status.Peer> peers(RaftCore core, long lastIndex, Skip skip) {
    return core.configuration().members().stream()
        .map(member ->
            new Status.Peer(member.id(), member.voter(), lag(core, lastIndex, skip, member)))
        .toList();
  }

  private static Optional<Long> lag(RaftCore core, long lastIndex, Skip skip, Member member) {
    NodeId id = member.id();
    if (!(core.role() instanceof Role.Leader leader)) {
      return Optional.empty();
    }
    if (id.equals(core.self())) {
      return Optional.of(0L);
    }
    return Optional.ofNullable(leader.peers().get(id))
        .map(Progress::match)
        .map(match -> skip.lag(match, lastIndex));
  }
}
