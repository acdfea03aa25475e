package dev.memdi.api;

import java.time.Duration;

/** The effect of a write on the TTL of its key. */
public sealed interface Expiry {
  Expiry NEVER = new Never();
  Expiry KEEP = new Keep();

  /** The key has no TTL; an earlier one is removed. */
  record Never() implements Expiry {}

  /** The key keeps its TTL, if it has one. */
  record Keep() implements Expiry {}

  /**
   * The key expires this long after the write. The precision is a millisecond, which is also the
   * minimum.
   */
  record After(Duration ttl) implements Expiry {
    public After {
      if (ttl.toMillis() < 1) {
        throw new IllegalArgumentException("a time to live is at least one millisecond: " + ttl);
      }
    }
  }
}
