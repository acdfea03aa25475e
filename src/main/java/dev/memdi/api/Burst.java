package dev.memdi.api;

/**
 * A batch of writes for one shard, encoded once at the edge and copied unchanged to every replica's
 * log. It takes {@code count} consecutive log indices, one for each write, so that each write has a
 * revision of its own.
 */
@Internal
public record Burst(int count, Bytes bytes) {
  public Burst {
    if (count < 1) {
      throw new IllegalArgumentException("a burst holds at least one write: " + count);
    }
  }
}
