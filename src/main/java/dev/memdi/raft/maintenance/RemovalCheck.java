package dev.memdi.raft.maintenance;

import dev.memdi.raft.core.MembershipPlan.Action;
import dev.memdi.raft.core.Progress;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.Role;
import dev.memdi.raft.core.log.MembershipChange;
import java.util.Optional;

/**
 * Holds back an operator's removal of a voter until the remaining majority has answered a later
 * heartbeat. An earlier answer may be from a voter that has died since. In memory, the shard would
 * then never have a majority again.
 */
final class RemovalCheck {
  private Optional<Action> wanted = Optional.empty();
  private long wantedSince;

  /** The planned action, unless it has to wait. */
  Optional<Action> confirmed(Optional<Action> planned, RaftCore core, long now) {
    if (!planned.equals(wanted)) {
      wanted = planned;
      wantedSince = now;
    }
    if (planned.orElse(null) instanceof Action.ChangeMembers(MembershipChange.Remove remove)
        && remove.bar()
        && core.log().configuration().isVoter(remove.id())
        && !hasAnswered(core, remove)) {
      return Optional.empty();
    }
    wanted = Optional.empty(); // if the core refuses it, it needs new answers
    return planned;
  }

  private boolean hasAnswered(RaftCore core, MembershipChange.Remove remove) {
    return core.role() instanceof Role.Leader leader
        && core.log()
            .configuration()
            .with(remove)
            .majority(id -> {
              Progress progress = leader.peers().get(id);
              return progress == null
                  ? id.equals(core.self())
                  : progress.confirmedAt() >= wantedSince;
            });
  }
}
