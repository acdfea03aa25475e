package dev.memdi.api.resharding;

/**
 * The search indexes of a replica, as a resharding sees them.
 *
 * @param usable those that have not failed
 * @param permille the progress of the slowest usable one
 * @param fixedBytes the memory that they take in each shard, however few documents that has
 */
public record ReplicaIndexes(int usable, int building, int failed, int permille, long fixedBytes) {
  public static final ReplicaIndexes NONE = new ReplicaIndexes(0, 0, 0, 0, 0);
}
