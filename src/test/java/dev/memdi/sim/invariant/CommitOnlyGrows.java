package dev.memdi.sim.invariant;

import dev.memdi.raft.core.Input;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.StepResult;

/** A replica's commit index and term never decrease. */
public final class CommitOnlyGrows implements Invariant {
  @Override
  public void stepped(int shard, RaftCore before, Input input, StepResult step, Replicas replicas) {
    Invariant.require(
        step.next().commit() >= before.commit() && step.next().term() >= before.term(),
        "shard %d: %s goes back from commit %d in term %d to commit %d in term %d",
        shard,
        before.self(),
        before.commit(),
        before.term(),
        step.next().commit(),
        step.next().term());
  }
}
