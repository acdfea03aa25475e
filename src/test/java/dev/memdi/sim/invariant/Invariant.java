package dev.memdi.sim.invariant;

import dev.memdi.api.Burst;
import dev.memdi.api.NodeId;
import dev.memdi.raft.core.Effect;
import dev.memdi.raft.core.Input;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.StepResult;
import dev.memdi.store.StateMachine;
import java.util.List;

/** An invariant of a shard. It sees every step of every replica, and throws on a violation. */
public interface Invariant {
  /**
   * Called after each step of a replica. {@code replicas} has the latest state of all running ones.
   */
  default void stepped(
      int shard, RaftCore before, Input input, StepResult step, Replicas replicas) {}

  /** A leader is about to append a burst to its log. */
  default void proposed(int shard, Burst burst) {}

  /** All faults and requests ended a while ago. */
  default void ended() {}

  /** A replica is about to do what had to wait until its changes were durable. */
  default void settled(int shard, NodeId self, List<Effect> effects) {}

  /** A replica's store is about to apply something. */
  default void applying(int shard, NodeId replica, StateMachine state) {}

  /** A replica's store applied entries up to {@code index}. */
  default void applied(int shard, String node, long index, StateMachine state) {}

  /** A replica's log or storage engine has failed, and the replica will start again. */
  default void suspended(int shard, String node, Throwable cause) {}

  /** A replica has begun or ended to save a snapshot. */
  default void saving(int shard, String node, boolean isSaving) {}

  /** The latest states of the replicas of a shard. */
  interface Replicas {
    /** Returns the replicas of running or paused processes, each with its clock. */
    Iterable<Replica> of(int shard);
  }

  /** A replica as it is now; {@code now} is its own clock. */
  record Replica(RaftCore core, long now) {}

  static void require(boolean holds, String format, Object... arguments) {
    if (!holds) {
      throw new BrokenInvariant(format.formatted(arguments));
    }
  }

  /** The exception for a violated invariant. */
  final class BrokenInvariant extends RuntimeException {
    private static final long serialVersionUID = 1L;

    BrokenInvariant(String message) {
      super(message);
    }
  }
}
