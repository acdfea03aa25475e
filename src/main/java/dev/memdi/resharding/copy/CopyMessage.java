package dev.memdi.resharding.copy;

import dev.memdi.api.NodeId;
import dev.memdi.api.resharding.RetirementHook.LockPoint;
import dev.memdi.api.resharding.ShardGeneration;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;

/** A message between the nodes of an attempt. It travels with the attempt's new generation. */
sealed interface CopyMessage {
  /** Asks for a {@link Report}, and keeps the node's copiers running. */
  record Poll(ShardGeneration from) implements CopyMessage {}

  /** The old shards that a node leads, and its copiers by their old shards. */
  record Report(List<Integer> led, SortedMap<Integer, CopyAttempt.Progress> copiers)
      implements CopyMessage {}

  record Start(ShardGeneration from, int source) implements CopyMessage {}

  record Stop() implements CopyMessage {}

  /** Asks for a {@link SwitchRun}, and names the node of each old shard's copier. */
  record Switch(long call, ShardGeneration from, List<NodeId> copiers, Duration maxPause)
      implements CopyMessage {}

  /** Asks for a {@link LastRound}. */
  record Finish(long call, int source, List<LockPoint> locks, Duration timeout)
      implements CopyMessage {}

  /** Answers a {@link Switch} or a {@link Finish}. */
  record Answer(long call, CopyAttempt.SwitchResult result) implements CopyMessage {}
}
