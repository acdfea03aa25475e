package dev.memdi.placement.core;

/** An amount of memory and of disk space, in bytes. */
public record Space(long memory, long disk) {
  public static final Space NONE = new Space(0, 0);

  public Space {
    if (memory < 0 || disk < 0) {
      throw new IllegalArgumentException("%d and %d bytes".formatted(memory, disk));
    }
  }

  /** The sum; too large a sum is the largest number there is. */
  public Space plus(Space other) {
    return new Space(sum(memory, other.memory), sum(disk, other.disk));
  }

  /** The difference, but not less than nothing. */
  public Space minus(Space other) {
    return new Space(Math.max(0, memory - other.memory), Math.max(0, disk - other.disk));
  }

  public Space times(double factor) {
    return new Space((long) (memory * factor), (long) (disk * factor));
  }

  /** The larger amount of each kind. */
  public Space max(Space other) {
    return new Space(Math.max(memory, other.memory), Math.max(disk, other.disk));
  }

  /** The part of {@code capacity} that this takes: the larger of memory and disk. */
  public double fillOf(Space capacity) {
    return Math.max(part(memory, capacity.memory), part(disk, capacity.disk));
  }

  private static double part(long used, long capacity) {
    return used == 0 ? 0 : (double) used / capacity;
  }

  private static long sum(long one, long other) {
    long sum = one + other;
    return sum < 0 ? Long.MAX_VALUE : sum;
  }
}
