package dev.memdi.raft.maintenance;

import dev.memdi.api.NodeId;
import dev.memdi.raft.core.RaftCore;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * How long a leader waits before it transfers its leadership to the node that should have it. If it
 * leads again soon after that, the other node was too slow to lead, or even to take over. Each time
 * costs the clients a pause, so the next wait is twice as long.
 */
final class RebalancePause {
  private static final long SOON_NANOS = TimeUnit.MINUTES.toNanos(5);
  private static final int MAX_DOUBLINGS = 6;

  private Optional<NodeId> target = Optional.empty();
  private long transferredAt = RaftCore.NEVER;
  private int doublings;

  /** The time to wait in place of the {@code usual} one. */
  Duration of(Duration usual, NodeId preferred, long now) {
    return usual.multipliedBy(1L << doublings(preferred, now));
  }

  /** The leader transfers its leadership to that node now. */
  void transferred(NodeId preferred, long now) {
    doublings = Math.min(doublings(preferred, now) + 1, MAX_DOUBLINGS);
    target = Optional.of(preferred);
    transferredAt = now;
  }

  private int doublings(NodeId preferred, long now) {
    boolean isAgain =
        target.filter(preferred::equals).isPresent() && now - transferredAt < SOON_NANOS;
    return isAgain ? doublings : 0;
  }
}
