package dev.memdi.routing;

/**
 * Tells a queue that moves from one that has stalled. A shard answers in the order of arrival. So
 * while older operations get answers, a younger one only waits for its turn.
 */
final class QueueProgress {
  private boolean moved;
  private long movedAt;
  private long arrival; // of the operation that was answered last

  /** An operation that arrived at that time has its answer. */
  void answered(long arrivedAt, long now) {
    moved = true;
    movedAt = now;
    arrival = arrivedAt;
  }

  /** How long the operation that was answered last has waited; 0 if that was longer ago. */
  long latencyWithin(long nanos, long now) {
    return now - movedAt < nanos ? movedAt - arrival : 0;
  }

  /** Whether, within that time, the queue has moved ahead of the operation that arrived then. */
  boolean movedAheadOf(long arrivedAt, long nanos, long now) {
    return moved && arrival - arrivedAt <= 0 && now - movedAt < nanos;
  }
}
