package dev.memdi.sim.invariant;

import dev.memdi.api.NodeId;
import dev.memdi.raft.core.Effect;
import dev.memdi.raft.core.VoteRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A replica votes at most once in a term, even after a restart (Raft paper §5.2). A vote does not
 * count if the replica crashed before the vote was durable and sent.
 */
public final class OneVotePerTerm implements Invariant {
  private record Ballot(int shard, NodeId voter, long term) {}

  private final Map<Ballot, NodeId> votes = new HashMap<>();

  @Override
  public void settled(int shard, NodeId self, List<Effect> effects) {
    for (Effect effect : effects) {
      switch (effect) {
        case Effect.Answer answer when answer.granted() && !answer.preVote() ->
            vote(shard, self, answer.voteRequest());
        case Effect.TermBegun begun -> vote(shard, self, begun.voteRequest());
        default -> {}
      }
    }
  }

  private void vote(int shard, NodeId voter, VoteRequest voteRequest) {
    NodeId candidate = voteRequest.candidate();
    NodeId earlier = votes.putIfAbsent(new Ballot(shard, voter, voteRequest.term()), candidate);
    Invariant.require(
        earlier == null || earlier.equals(candidate),
        "shard %d: %s votes for %s and for %s in term %d",
        shard,
        voter,
        earlier,
        candidate,
        voteRequest.term());
  }
}
