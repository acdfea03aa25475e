package dev.memdi.placement.core;

/**
 * A shard of the catalog.
 *
 * @param replicas how many replicas there should be; if it falls, the assigned nodes stay
 * @param onDisk whether a node that restarts still has its replica
 * @param staysOn the node whose replica does not move merely to balance space; may be empty
 */
public record CatalogShard(
    int number, int replicas, boolean onDisk, ShardAssignment assignment, String staysOn) {
  public CatalogShard {
    if (replicas < 1) {
      throw new IllegalArgumentException("shard %d with %d replicas".formatted(number, replicas));
    }
  }
}
