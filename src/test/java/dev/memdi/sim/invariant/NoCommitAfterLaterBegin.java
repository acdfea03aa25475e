package dev.memdi.sim.invariant;

import dev.memdi.store.StateMachine;

/** No batch is committed once a later coordinator has begun at its home. */
public final class NoCommitAfterLaterBegin extends CommitInvariant {
  @Override
  void advanced(int shard, StateAt before, StateMachine after) {
    long epoch = before.state().epoch();
    newDecision(before, after)
        .ifPresent(decision ->
            Invariant.require(
                decision.id().epoch() >= epoch,
                "shard %d commits %s in epoch %d",
                shard,
                decision.id(),
                epoch));
  }
}
