package dev.memdi.sim.invariant;

import dev.memdi.api.NodeId;
import dev.memdi.raft.core.Effect;
import dev.memdi.raft.core.Input;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.StepResult;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * An identity belongs to one replica. That replica's term is at least the highest term of any
 * message that was sent under the identity.
 */
public final class NoIdentityTwice implements Invariant {
  private record Holder(int shard, NodeId id) {}

  private final Map<Holder, Long> terms = new HashMap<>();

  @Override
  public void stepped(int shard, RaftCore before, Input input, StepResult step, Replicas replicas) {
    long told = terms.getOrDefault(new Holder(shard, before.self()), 0L);
    Invariant.require(
        before.term() >= told,
        "shard %d: %s is in term %d, and was in term %d before",
        shard,
        before.self(),
        before.term(),
        told);
    // Votes must wait for the disk. One that does not is never reported as settled.
    settled(shard, before.self(), step.now().stream().filter(NoIdentityTwice::isVote).toList());
  }

  private static boolean isVote(Effect effect) {
    return effect instanceof Effect.TermBegun
        || (effect instanceof Effect.Answer answer && answer.granted() && !answer.preVote());
  }

  @Override
  public void settled(int shard, NodeId self, List<Effect> effects) {
    for (Effect effect : effects) {
      switch (effect) {
        case Effect.Send send -> tells(shard, self, send.message().term());
        case Effect.Answer answer -> tells(shard, self, answer.term());
        case Effect.TermBegun begun -> tells(shard, self, begun.voteRequest().term());
        default -> {}
      }
    }
  }

  private void tells(int shard, NodeId self, long term) {
    terms.merge(new Holder(shard, self), term, Math::max);
  }
}
