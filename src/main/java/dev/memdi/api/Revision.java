package dev.memdi.api;

/**
 * The log index of a key's last change, in the key's own shard. It grows with every change of the
 * key, and is comparable only within a shard. {@link #NONE} stands for a key that does not exist.
 *
 * <p>Each leader skips to the time in microseconds, so revisions also grow when a shard begins
 * anew. They are not consecutive.
 */
public record Revision(long index) implements Comparable<Revision> {
  public static final Revision NONE = new Revision(0);

  /** No log skips beyond this. It leaves 10^15 revisions below 2^53, which a double still holds. */
  public static final Revision HIGHEST_FLOOR = new Revision(8_000_000_000_000_000L);

  public Revision {
    if (index < 0) {
      throw new IllegalArgumentException("a revision is not negative: " + index);
    }
  }

  /** Whether a log has skipped before that index: none gets so far by writes alone. */
  public static boolean followsSkip(long index) {
    return index >= 1L << 40;
  }

  /** The revision to which a log skips at that time of the wall clock. */
  public static Revision floorAt(long epochMillis) {
    return new Revision(Math.clamp(epochMillis, 1, HIGHEST_FLOOR.index / 1000) * 1000);
  }

  @Override
  public int compareTo(Revision other) {
    return Long.compare(index, other.index);
  }

  @Override
  public String toString() {
    return Long.toString(index);
  }
}
