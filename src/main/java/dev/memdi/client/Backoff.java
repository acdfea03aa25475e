package dev.memdi.client;

import java.time.Duration;

/** Exponential backoff: each pause between attempts is twice as long as the one before. */
record Backoff(long until, long next) {
  private static final long MIN_PAUSE = Duration.ofMillis(50).toNanos();
  private static final long MAX_PAUSE = Duration.ofSeconds(5).toNanos();

  /** Lets the first attempt begin at once. */
  static Backoff none(long now) {
    return new Backoff(now, MIN_PAUSE);
  }

  boolean isOver(long now) {
    return now - until >= 0;
  }

  /** The pause after an attempt that has changed nothing. The first one in a while is short. */
  Backoff longer(long now) {
    long pause = now - until > MAX_PAUSE ? MIN_PAUSE : next;
    return new Backoff(now + pause, Math.min(MAX_PAUSE, 2 * pause));
  }

  /** Sleeps after a failed attempt, and returns the backoff for the next one. */
  Backoff pause() throws InterruptedException {
    long now = System.nanoTime();
    Backoff longer = longer(now);
    Thread.sleep(Duration.ofNanos(longer.until - now));
    return longer;
  }
}
