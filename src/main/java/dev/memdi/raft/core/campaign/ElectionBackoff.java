package dev.memdi.raft.core.campaign;

import java.time.Duration;

/**
 * Makes a replica wait longer after each failed election. An election succeeds only if the steps
 * are further apart than votes take (Raft paper §5.6). How long votes take on slow disks or busy
 * machines is not known in advance. So every term that ends without a leader doubles the wait,
 * until there is a leader. All participants see these terms, so all of them wait longer. A replica
 * that is cut off begins no terms, because its pre-vote fails, and keeps the shortest wait.
 *
 * @param first the first term of a candidacy since a leader was heard; 0 if there is none
 * @param last the latest one
 */
public record ElectionBackoff(long first, long last) {
  /** There is a leader, or there was one until now. */
  public static final ElectionBackoff FRESH = new ElectionBackoff(0, 0);

  private static final int MAX_DOUBLINGS = 5;

  /** The replica is a candidate, or would be one, in {@code term}. */
  public ElectionBackoff candidateIn(long term) {
    return new ElectionBackoff(first == 0 ? term : first, term);
  }

  /** The time to wait in place of the {@code usual} one. */
  public Duration of(Duration usual) {
    return usual.multipliedBy(1L << Math.clamp(last - first, 0, MAX_DOUBLINGS));
  }
}
