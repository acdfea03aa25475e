package dev.memdi.placement.core;

import java.time.Duration;

/**
 * The settings of the balancer.
 *
 * @param replaceInMemoryAfter how long a node may be silent before it is unassigned from keyspaces
 *     in memory
 * @param replaceOnDiskAfter the same for keyspaces on disk
 * @param balance whether replicas and leaders move for the sake of space and load; missing replicas
 *     are restored in any case
 * @param reportInterval how often the balancer asks for reports while nothing changes
 */
public record PlacementSettings(
    Duration replaceInMemoryAfter,
    Duration replaceOnDiskAfter,
    boolean balance,
    Duration reportInterval) {

  /** A node is silent if three of its reports did not come. */
  long silentMillis() {
    return 3 * reportInterval.toMillis();
  }

  /** A report is overdue half an interval after its time. */
  long overdueMillis() {
    return 3 * reportInterval.toMillis() / 2;
  }

  /** After this time, the catalog has a node that has joined, and knows its capacity. */
  long settledMillis() {
    return 3 * reportInterval.toMillis();
  }
}
