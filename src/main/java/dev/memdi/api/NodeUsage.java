package dev.memdi.api;

import java.util.List;

/**
 * The space that the data of a node takes, in bytes, as the node itself reports it.
 *
 * @param disk about what its logs and snapshots need; 0 if it keeps all data in memory
 * @param leads the shards that the node leads
 * @param copies the snapshots that it sends to new replicas of these shards
 * @param load its recent load
 */
@Internal
public record NodeUsage(
    NodeId node,
    Status.Memory memory,
    long disk,
    List<ShardSize> leads,
    List<ReplicaCopy> copies,
    NodeLoad load) {
  public NodeUsage {
    leads = List.copyOf(leads);
    copies = List.copyOf(copies);
  }

  /**
   * The size of a shard.
   *
   * @param bytes the size of its keys and values
   */
  public record ShardSize(int shard, long keys, long bytes) {}
}
