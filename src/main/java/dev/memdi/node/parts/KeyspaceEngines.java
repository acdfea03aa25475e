package dev.memdi.node.parts;

import dev.memdi.catalog.command.EngineSupport;
import dev.memdi.catalog.entry.CreatedKeyspace;
import dev.memdi.table.layered.ReplicaStores;
import java.util.Optional;

/** The storage engines of a node's keyspaces. */
public interface KeyspaceEngines extends EngineSupport {
  /**
   * The stores for a new replica of a shard or a partition; empty if its table is in memory. It
   * never waits for the disk.
   *
   * @param keyspace its name; for a leaderless keyspace its {@code id()}
   */
  Optional<ReplicaStores> storesOf(String keyspace, int number);

  /** The node is about to start the replicas of a keyspace that was created at run time. */
  void starting(CreatedKeyspace created);

  /** The replicas of such a keyspace were dropped, and have ended. */
  void dropped(CreatedKeyspace created);

  /** The memory that the caches and buffers of all engines take. It never waits for the disk. */
  default long memoryBytes() {
    return 0;
  }
}
