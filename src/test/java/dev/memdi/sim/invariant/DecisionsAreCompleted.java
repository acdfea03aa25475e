package dev.memdi.sim.invariant;

import dev.memdi.store.StateMachine;
import dev.memdi.store.transaction.CommitDecision;

/** A home keeps a decision until all its shards have applied it, and in the end they have. */
public final class DecisionsAreCompleted extends CommitInvariant {
  @Override
  void advanced(int shard, StateAt before, StateMachine after) {
    if (after.transactions().decision().isEmpty() || newDecision(before, after).isPresent()) {
      before.state().decision().ifPresent(last -> requireComplete(shard, last));
    }
  }

  @Override
  public void ended() {
    latest.forEach(
        (home, at) -> at.state().decision().ifPresent(last -> requireComplete(home, last)));
  }

  private void requireComplete(int home, CommitDecision decision) {
    for (int shard : decision.effects().keySet()) {
      Invariant.require(
          latest
              .get(firstOf(home) + shard)
              .state()
              .released()
              .filter(last -> last.id().equals(decision.id()))
              .isPresent(),
          "shard %d has not applied the decision %s",
          shard,
          decision.id());
    }
  }
}
