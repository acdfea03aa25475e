package dev.memdi.client;

import dev.memdi.api.ClientSession;
import dev.memdi.client.protocol.ClusterMap;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Renews the client's write session. Each {@link ClusterMap} offers a new session, so the client
 * requests a map before the current session ends. Thread-safe.
 */
final class WriteSessions {
  private static final long USED_FOR = ClientSession.USED_FOR.toNanos();
  private static final long RENEWED_AFTER = USED_FOR * 4 / 5;
  private static final long ASKS_EVERY = Duration.ofSeconds(1).toNanos();
  private static final long PAUSE = Duration.ofMinutes(1).toNanos();

  /**
   * @param wallMillis the wall clock, which unlike {@code since} advances while the machine sleeps
   */
  private record Current(WriteSession session, long since, long wallMillis) {}

  private final LongSupplier wallClock;
  private volatile @Nullable Current current;
  private volatile long notBefore;

  WriteSessions(LongSupplier wallClock, long now) {
    this.wallClock = wallClock;
    this.notBefore = now;
  }

  /** Uses the session that a node has offered, if it is time for another one. */
  void offered(ClusterMap map, long now) {
    Current known = current;
    if (known != null && age(known, now) < RENEWED_AFTER) {
      return;
    }
    if (map.ticket().isPresent()) {
      current = new Current(new WriteSession(map.ticket().get()), now, wallClock.getAsLong());
    } else if (!map.leaderless() && map.leaders().stream().allMatch(String::isEmpty)) {
      notBefore = now + ASKS_EVERY; // the node may be starting
    } else {
      notBefore = now + PAUSE; // the user can't have one
    }
  }

  /** The session for a new write; empty if there is none, or if its time is over. */
  Optional<WriteSession> get(long now) {
    Current known = current;
    return known != null && age(known, now) < USED_FOR
        ? Optional.of(known.session())
        : Optional.empty();
  }

  /** Whether to request a new session now. Only one thread may call it. */
  boolean isDue(long now) {
    Current known = current;
    if (known != null && known.session().isRejected()) {
      current = null;
      notBefore = now + PAUSE; // the node has too many, or another one would be rejected too
      return false;
    }
    boolean due = (known == null || age(known, now) >= RENEWED_AFTER) && now - notBefore >= 0;
    if (due) {
      notBefore = now + ASKS_EVERY;
    }
    return due;
  }

  private long age(Current known, long now) {
    if (known.session().isRejected()) {
      return USED_FOR;
    }
    long asleep = Duration.ofMillis(wallClock.getAsLong() - known.wallMillis()).toNanos();
    long age = Math.max(now - known.since(), asleep);
    return age < RENEWED_AFTER && known.session().isCrowded() ? RENEWED_AFTER : age;
  }
}
