package dev.memdi.raft.environment;

import dev.memdi.api.Clock;
import dev.memdi.api.Revision;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The index to which a leader on this node skips: the wall clock in microseconds. A new shard also
 * begins above the replicas that ended on this node, such as those of a dropped keyspace. They may
 * have been ahead of this node's wall clock. Thread-safe.
 */
public final class RevisionClock {
  private final Clock clock;

  /** The highest index of an ended replica, less the monotonic microseconds at its end. */
  private final AtomicLong ended;

  public RevisionClock(Clock clock) {
    this.clock = clock;
    this.ended = new AtomicLong(-micros());
  }

  /** The floor for a shard that has entries. */
  public long floor() {
    return Revision.floorAt(clock.epochMillis()).index();
  }

  /** The floor for the first entry of a shard. */
  public long firstFloor() {
    return Math.max(floor(), ended.get() + micros());
  }

  public void replicaEnded(long lastIndex) {
    ended.accumulateAndGet(lastIndex - micros(), Math::max);
  }

  private long micros() {
    return clock.nanos() / 1000;
  }
}
