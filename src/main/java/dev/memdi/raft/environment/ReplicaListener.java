package dev.memdi.raft.environment;

import dev.memdi.api.NodeId;
import dev.memdi.durable.disk.RecoveryProgress;
import dev.memdi.raft.core.Effect;
import dev.memdi.raft.core.Input;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.StepResult;
import dev.memdi.store.capacity.KeyspaceUse;
import java.util.List;
import java.util.Optional;

/** Observes every step of a replica: for status, metrics and the simulator's invariants. */
public interface ReplicaListener {
  /** Called on the replicator's thread after a step and before its effects. */
  void stepped(int shard, RaftCore before, Input input, StepResult step);

  /** Called on the replicator's thread before the effects that waited for the disk. */
  default void settled(int shard, NodeId self, List<Effect> effects) {}

  /** The journal has this replica's log up to that index. Called on the replicator's thread. */
  default void persisted(int shard, long index) {}

  /** The log has begun or ended to save a snapshot. Called on the replicator's thread. */
  default void saving(int shard, boolean saving) {}

  /** The replica starts, and compares its keyspace with the quota there. */
  default void limitedBy(int shard, KeyspaceUse use) {}

  /** The replica starts, and counts its requests there. */
  default void counting(int shard, RequestCounter requests) {}

  /**
   * The replica holds no data of the shard: it is new, or it was removed while its node was away.
   * What it did before is void.
   */
  default void blank(int shard) {}

  /** The replica begins to read its log. That ends when it has recovered or is blank. */
  default void recovering(int shard, RecoveryProgress progress) {}

  /** The replica has loaded its data. Its first step may have to wait for an election. */
  default void recovered(int shard) {}

  /** The replica's log has failed. The replica takes no part until the log works again. */
  default void suspended(int shard, Throwable cause) {}

  /** The place of the replica's quarantined log, while it may be needed; otherwise empty. */
  default void quarantined(int shard, Optional<String> place) {}

  /**
   * Reports whether too many logs are suspect to elect a leader without a possible loss. Called on
   * the election coordinator's thread.
   */
  default void majorityLost(int shard, boolean lost) {}

  /**
   * The replica has had no leader for longer than elections take; {@code reason} describes what it
   * waits for. Empty when there is a leader. Called repeatedly, on the election coordinator's
   * thread.
   */
  default void leaderMissing(int shard, Optional<String> reason) {}

  /** The replica has failed and stopped for good. */
  default void failed(int shard, Throwable cause) {}

  /**
   * The coordinator at this replica has had that event several times. It calls on its own thread.
   */
  default void coordinated(int shard, CoordinatorEvent event, int times) {}
}
