package dev.memdi.raft.core;

import dev.memdi.api.NodeId;
import dev.memdi.raft.core.log.Log;
import java.util.Collection;
import java.util.Optional;

/**
 * A majority of voters holds each entry when the leader commits it by counting, as far as the
 * leader can know: it can't know of a voter that is down, or of a run of which it has not heard.
 */
final class CommittedEntriesAreHeld implements CoreInvariant {
  private final Collection<Host> hosts;

  CommittedEntriesAreHeld(Collection<Host> hosts) {
    this.hosts = hosts;
  }

  @Override
  public void stepped(Host host, RaftCore before, Input input, StepResult step) {
    RaftCore core = step.next();
    if (core.role() instanceof Role.Leader leader
        && before.isLeader()
        && core.commit() > before.commit()) {
      CoreInvariant.require(
          core.configuration().majority(id -> id.equals(core.self()) || holds(id, core, leader)),
          this,
          "%s commits %d, which is held by less than a majority",
          host.id,
          core.commit());
    }
  }

  private boolean holds(NodeId id, RaftCore core, Role.Leader leader) {
    Optional<RaftCore> voter =
        hosts.stream().map(Host::core).filter(other -> other.self().equals(id)).findFirst();
    if (voter.isEmpty()) {
      return true;
    }
    Progress known = leader.peers().get(id);
    boolean unheardOf =
        voter.get().tailState() instanceof TailState.Partial partial
            && (known == null || known.runId() != partial.runId());
    Log log = voter.get().log();
    return unheardOf
        || log.baseIndex() >= core.commit()
        || (log.holds(core.commit())
            && core.commit() > core.log().baseIndex()
            && log.termAt(core.commit()) == core.log().termAt(core.commit()));
  }
}
