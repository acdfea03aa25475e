package dev.memdi.sim.invariant;

import dev.memdi.raft.core.Effect;
import dev.memdi.raft.core.Input;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.StepResult;

/**
 * A process whose directory another one has taken over runs until it learns of that. No replica
 * sends to it meanwhile. So it stays in its term, casts no vote, wins no election and serves no
 * read.
 */
public final class SupersededDecidesNothing implements Invariant {
  @Override
  public void stepped(int shard, RaftCore before, Input input, StepResult step, Replicas replicas) {
    Invariant.require(
        step.next().term() == before.term()
            && !(input instanceof Input.ConsiderVote)
            && (before.isLeader() || !step.next().isLeader())
            && step.now().stream().noneMatch(Effect.ServeReads.class::isInstance),
        "shard %d: the earlier process of %s acts on %s",
        shard,
        before.self(),
        input);
  }
}
