package dev.memdi.api;

import java.util.List;
import java.util.Optional;

/**
 * The space that the data of a node takes, in bytes, as the node itself reports it.
 *
 * @param disk about what its logs and snapshots need; 0 if it keeps all data in memory
 * @param leads the shards that the node leads
 * @param copies the snapshots that it sends to new replicas of these shards
 * @param load its recent load; earlier versions don't report it
 */
@Internal
public record NodeUsage(
    NodeId node,
    Status.Memory memory,
    long disk,
    List<ShardSize> leads,
    List<ReplicaCopy> copies,
    Optional<NodeLoad> load) {
  public NodeUsage {
    leads = List.copyOf(leads);
    copies = List.copyOf(copies);
  }

  /** A node that sends no snapshot. */
  public NodeUsage(NodeId node, Status.Memory memory, long disk, List<ShardSize> leads) {
    this(node, memory, disk, leads, List.of(), Optional.empty());
  }

  /**
   * The size of a shard.
   *
   * @param bytes the size of its keys and values
   */
  public record ShardSize(int shard, long keys, long bytes) {}
}
