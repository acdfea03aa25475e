package dev.memdi.api;

import java.time.Duration;

/** The guarantee that comes with an answer. */
public sealed interface Assurance {
  /** The write reached at least this level of acknowledgement. */
  record Acknowledged(Ack reached) implements Assurance {}

  /** The read saw every write that was answered before it began. */
  record Linearizable() implements Assurance {}

  /** The read used one replica's state, which was the leader's at most {@code staleness} ago. */
  record Stale(Duration staleness) implements Assurance {
    /** The age of the state is unknown, since there is no leader. */
    public static final Stale WITHOUT_LEADER = new Stale(Duration.ofDays(36_500));
  }

  /**
   * The read saw every write that any of {@code asked} replicas had when it began, out of {@code
   * all} that there are. For leaderless keyspaces only.
   */
  record Replicas(int asked, int all) implements Assurance {}

  /**
   * The write reached at least this level of acknowledgement, and {@code have} of {@code all}
   * replicas had it when it was answered. For leaderless keyspaces only.
   */
  record Copies(Ack reached, int have, int all) implements Assurance {}
}
