package dev.memdi.sim.invariant;

import dev.memdi.api.NodeId;
import dev.memdi.raft.core.Input;
import dev.memdi.raft.core.Progress;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.Role;
import dev.memdi.raft.core.StepResult;
import dev.memdi.raft.core.TailState;
import dev.memdi.raft.core.log.Log;
import org.jspecify.annotations.Nullable;

/**
 * When a leader commits an entry by counting acks, a majority of the voters holds it. Voters that
 * are down, or have restarted without the leader's knowledge, are excused.
 */
public final class CommittedIsHeld implements Invariant {
  @Override
  public void stepped(int shard, RaftCore before, Input input, StepResult step, Replicas replicas) {
    RaftCore core = step.next();
    if (core.role() instanceof Role.Leader leader
        && before.isLeader()
        && core.commit() > before.commit()) {
      Invariant.require(
          core.configuration()
              .majority(
                  id -> id.equals(core.self()) || holds(id, core, leader, replicas.of(shard))),
          "shard %d: %s commits %d, which is held by less than a majority",
          shard,
          core.self(),
          core.commit());
    }
  }

  private static boolean holds(
      NodeId id, RaftCore core, Role.Leader leader, Iterable<Replica> replicas) {
    for (Replica replica : replicas) {
      if (replica.core().self().equals(id)) {
        return holds(replica.core(), core, leader.peers().get(id));
      }
    }
    return true;
  }

  private static boolean holds(RaftCore voter, RaftCore leader, @Nullable Progress known) {
    boolean unheardOf =
        voter.tailState() instanceof TailState.Partial partial
            && (known == null || known.runId() != partial.runId());
    long index = leader.commit();
    Log log = voter.log();
    return unheardOf
        || log.baseIndex() >= index
        || (log.holds(index)
            && index > leader.log().baseIndex()
            && log.termAt(index) == leader.log().termAt(index));
  }
}
