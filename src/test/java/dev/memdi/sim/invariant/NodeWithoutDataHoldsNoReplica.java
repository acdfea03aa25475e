package dev.memdi.sim.invariant;

import dev.memdi.raft.core.Input;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.StepResult;

/**
 * A node without data never holds a replica.
 *
 * @param isKnown whether the other nodes know that it holds no data. Then no shard may even have it
 *     as a member.
 */
public record NodeWithoutDataHoldsNoReplica(String node, boolean isKnown) implements Invariant {
  @Override
  public void stepped(int shard, RaftCore before, Input input, StepResult step, Replicas replicas) {
    Invariant.require(!before.self().name().equals(node), "%s holds shard %d", node, shard);
    boolean isMember =
        step.next().log().configuration().members().stream()
            .anyMatch(member -> member.id().name().equals(node));
    Invariant.require(!(isKnown && isMember), "%s is a member of shard %d", node, shard);
  }
}
