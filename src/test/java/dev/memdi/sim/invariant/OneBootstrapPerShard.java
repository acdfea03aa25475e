package dev.memdi.sim.invariant;

import dev.memdi.api.NodeId;
import dev.memdi.raft.core.Input;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.StepResult;
import dev.memdi.raft.core.log.Configuration;
import java.util.HashMap;
import java.util.Map;

/** A shard is bootstrapped only once: all replicas commit under the same first configuration. */
public final class OneBootstrapPerShard implements Invariant {
  private final Map<Integer, Configuration> bootstraps = new HashMap<>();
  private final Map<Integer, NodeId> witnesses = new HashMap<>();

  @Override
  public void stepped(int shard, RaftCore before, Input input, StepResult step, Replicas replicas) {
    Configuration initialVoters = before.log().base().configuration();
    boolean firstCommit =
        before.commit() == 0
            && step.next().commit() > 0
            && before.log().baseIndex() == 0
            && !initialVoters.equals(Configuration.NONE);
    if (firstCommit) {
      Configuration other = bootstraps.putIfAbsent(shard, initialVoters);
      witnesses.putIfAbsent(shard, before.self());
      Invariant.require(
          other == null || other.equals(initialVoters),
          "shard %d was bootstrapped twice: on %s with %s, on %s with %s",
          shard,
          witnesses.get(shard),
          other,
          before.self(),
          initialVoters);
    }
  }
}
