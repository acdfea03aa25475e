package dev.memdi.raft.core;

import dev.memdi.api.NodeId;
import dev.memdi.raft.core.log.Entry;
import dev.memdi.raft.core.log.Log;
import java.util.List;
import java.util.Optional;

/**
 * A change of a replica's {@link DurableState}. The changes of a step must be durable before the
 * effects in {@link StepResult#afterPersist} are executed.
 */
public sealed interface DurableChange {
  /**
   * The replica was created. It keeps this identity for as long as it has its log.
   *
   * @param initialVoter whether it is one of the shard's initial voters, rather than a later member
   */
  record Created(NodeId self, ShardBootstrap.InitialVoters initialVoters, boolean initialVoter)
      implements DurableChange {}

  /**
   * The replica holds no data of its shard. The shard exists, so the replica must not help to
   * bootstrap another one.
   */
  record Discarded() implements DurableChange {}

  record TermAdvanced(long term, Optional<NodeId> vote) implements DurableChange {}

  record EntriesAppended(List<Entry> entries) implements DurableChange {
    public EntriesAppended {
      entries = List.copyOf(entries);
    }
  }

  /**
   * The entries from index {@code from} on were removed, and the next appended entries replace
   * them.
   */
  record TailRemoved(long from) implements DurableChange {}

  /**
   * From here on, the replica acknowledges entries before they are on its disk. After a crash, its
   * log may lack some of them.
   */
  record Exposed() implements DurableChange {}

  /** The log has every entry that the replica ever acknowledged. */
  record Settled() implements DurableChange {}

  /** A snapshot replaced the whole log. */
  record SnapshotInstalled(Log.Base base) implements DurableChange {}
}
