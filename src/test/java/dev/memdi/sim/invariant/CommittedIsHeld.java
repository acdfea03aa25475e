package dev.memdi.sim.invariant;

import dev.memdi.api.NodeId;
import dev.memdi.raft.core.Input;
import dev.memdi.raft.core.Offers;
import dev.memdi.raft.core.Progress;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.Role;
import dev.memdi.raft.core.StepResult;
import dev.memdi.raft.core.TailState;
import dev.memdi.raft.core.log.Log;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * When a leader commits an entry by counting acks, or a follower by an offer, a majority of the
 * voters holds it. Voters that are down, or have restarted without the leader's knowledge, are
 * excused.
 */
public final class CommittedIsHeld implements Invariant {
  private final Map<Integer, Offers> offers = new HashMap<>();

  @Override
  public void stepped(int shard, RaftCore before, Input input, StepResult step, Replicas replicas) {
    RaftCore core = step.next();
    Offers ofShard = offers.computeIfAbsent(shard, _ -> new Offers());
    ofShard.record(step);
    if (Offers.isCommitByOffer(before, input, step)) {
      Invariant.require(
          ofShard.isHeld(
              core, id -> id.equals(core.self()) || holdsOffered(id, core, replicas.of(shard))),
          "shard %d: follower %s commits %d, which is held by less than a majority",
          shard,
          core.self(),
          core.commit());
    }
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

  private static boolean holdsOffered(NodeId id, RaftCore follower, Iterable<Replica> replicas) {
    for (Replica replica : replicas) {
      RaftCore voter = replica.core();
      if (voter.self().equals(id) && voter.tailState() instanceof TailState.Complete) {
        return Offers.hasCommitOf(follower, voter.log());
      }
    }
    return true;
  }
}
