package dev.memdi.leaderless.core.version;

import java.util.Comparator;

/**
 * The ID of one write in a partition: the {@code count}-th one that a writer has accepted, from 1
 * on.
 *
 * @param writer one incarnation of a replica, which is never reused
 */
public record Dot(long writer, long count) implements Comparable<Dot> {
  private static final Comparator<Dot> ORDER =
      Comparator.comparingLong(Dot::writer).thenComparingLong(Dot::count);

  public Dot {
    if (count < 1) {
      throw new IllegalArgumentException("writes are counted from 1 on, not from " + count);
    }
  }

  /** An order that means nothing, but is the same everywhere. */
  @Override
  public int compareTo(Dot other) {
    return ORDER.compare(this, other);
  }

  @Override
  public String toString() {
    return Long.toHexString(writer) + ":" + count;
  }
}
