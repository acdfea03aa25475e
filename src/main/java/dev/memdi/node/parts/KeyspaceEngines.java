package dev.memdi.node.parts;

import dev.memdi.table.layered.ReplicaStores;
import java.util.Optional;

/** The storage engines of a node's keyspaces. */
public interface KeyspaceEngines {
  /** All keyspaces are in memory. */
  KeyspaceEngines NONE = (_, _) -> Optional.empty();

  /**
   * The stores for a new replica of a shard or a partition; empty if its table is in memory. It
   * never waits for the disk.
   */
  Optional<ReplicaStores> storesOf(String keyspace, int number);
}
