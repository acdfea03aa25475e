package dev.memdi.sim.invariant;

import dev.memdi.api.NodeId;
import dev.memdi.raft.core.Input;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.Role;
import dev.memdi.raft.core.StepResult;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * No leader begins a transfer to a sick node. Each attempt pauses the shard's writes.
 *
 * @param isSick whether all nodes know by now that the node of this name is sick
 */
public record NoTransferToSickNode(Predicate<String> isSick) implements Invariant {
  @Override
  public void stepped(int shard, RaftCore before, Input input, StepResult step, Replicas replicas) {
    Optional<NodeId> target = target(step.next());
    Invariant.require(
        target.equals(target(before)) || target.filter(id -> isSick.test(id.name())).isEmpty(),
        "shard %d: %s hands over to the sick node %s",
        shard,
        before.self(),
        target);
  }

  private static Optional<NodeId> target(RaftCore core) {
    return core.role() instanceof Role.Leader leader
        ? leader.transfer().map(transfer -> transfer.target())
        : Optional.empty();
  }
}
