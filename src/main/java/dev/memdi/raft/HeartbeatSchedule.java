package dev.memdi.raft;

import dev.memdi.config.RaftSettings;
import java.time.Duration;

/**
 * Decides when a leader sends heartbeats: often while its shard has work, and otherwise just often
 * enough that no follower suspects it. All times are multiples of an interval on the node's clock.
 * So the shards of a node send heartbeats together, and the node wakes once for all of them.
 */
final class HeartbeatSchedule {
  /** After this many heartbeats without work, the leader is idle. */
  static final int IDLE_AFTER = 40;

  private final Duration often;
  private final Duration keepingLease;
  private final Duration atRest;
  private int idleHeartbeats;
  private boolean missesMember;

  HeartbeatSchedule(RaftSettings settings) {
    this.often = settings.beatInterval();
    this.keepingLease = max(often, settings.lease().multipliedBy(3).dividedBy(4));
    this.atRest = restInterval(settings);
  }

  /**
   * Followers hear at least two heartbeats in the shortest election timeout. The lease ends between
   * them, so the first read after a rest waits for a majority.
   */
  static Duration restInterval(RaftSettings settings) {
    return max(
        settings.beatInterval(), settings.suspectAfter().min().multipliedBy(9).dividedBy(20));
  }

  private static Duration max(Duration a, Duration b) {
    return a.compareTo(b) >= 0 ? a : b;
  }

  /** Records work. Returns true if the leader was idle. */
  boolean busy() {
    boolean rested = isResting();
    idleHeartbeats = 0;
    return rested;
  }

  /**
   * Records that a member does not answer. It may campaign, since it may not hear the leader
   * either. The others refuse their votes as long as the leader keeps its lease, so it does.
   * Returns true if the next heartbeat is due earlier.
   */
  boolean missesMember() {
    missesMember = true;
    return isResting();
  }

  void afterHeartbeat() {
    idleHeartbeats++;
    missesMember = false;
  }

  private boolean isResting() {
    return idleHeartbeats >= IDLE_AFTER;
  }

  Duration untilNext(long now) {
    return untilMultiple(isResting() ? missesMember ? keepingLease : atRest : often, now);
  }

  /** The time until the node's clock reaches the next multiple of {@code interval}. */
  static Duration untilMultiple(Duration interval, long now) {
    long nanos = interval.toNanos();
    return Duration.ofNanos(nanos - Math.floorMod(now, nanos));
  }
}
