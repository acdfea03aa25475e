package dev.memdi.sim.invariant;

import dev.memdi.api.NodeId;
import dev.memdi.engine.EngineException;
import dev.memdi.raft.core.Input;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.StepResult;
import dev.memdi.raft.core.log.Configuration;
import java.util.HashMap;
import java.util.Map;

/**
 * A replica finds no damage in a store, unless the simulator has planted it. A damaged store stays
 * until its replica was filled from the others, or the shard is complete without it.
 */
public final class StoresStayIntact implements Invariant {
  private static final String PLANTED = "planted damage in ";

  private record Place(int shard, String node) {}

  private record Lost(int shard, NodeId replica, long commit) {}

  private final int voters;
  private final Map<Place, Lost> latest = new HashMap<>();
  private final Map<String, Lost> needed = new HashMap<>(); // by the name of the store

  public StoresStayIntact(int voters) {
    this.voters = voters;
  }

  /** The failure of a read from a store that the simulator has damaged. */
  public static EngineException planted(String store) {
    return EngineException.damage(PLANTED + store, null);
  }

  /** Whether the store was found damaged, and its data may have too few other replicas. */
  public boolean needs(String store) {
    return needed.containsKey(store);
  }

  @Override
  public void suspended(int shard, String node, Throwable cause) {
    EngineException.in(cause)
        .filter(EngineException::isDamage)
        .map(EngineException::getMessage)
        .ifPresent(message -> {
          Invariant.require(
              message.startsWith(PLANTED), "shard %d on %s: %s", shard, node, message);
          Lost lost = latest.get(new Place(shard, node));
          if (lost != null) {
            needed.put(message.substring(PLANTED.length()), lost);
          }
        });
  }

  @Override
  public void stepped(int shard, RaftCore before, Input input, StepResult step, Replicas replicas) {
    RaftCore core = step.next();
    latest.put(new Place(shard, core.self().name()), new Lost(shard, core.self(), core.commit()));
    if (core.commit() >= core.log().configurationIndex()) {
      needed.values().removeIf(lost -> lost.shard() == shard && replaces(core, lost));
    }
  }

  private boolean replaces(RaftCore core, Lost lost) {
    Configuration members = core.configuration();
    boolean isSuccessor =
        core.self().name().equals(lost.replica().name()) && !core.self().equals(lost.replica());
    return core.commit() >= lost.commit()
        && ((isSuccessor && members.isVoter(core.self()))
            || (members.voterCount() >= voters && !members.isVoter(lost.replica())));
  }
}
