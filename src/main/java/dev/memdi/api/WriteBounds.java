package dev.memdi.api;

/**
 * The limits that a write must keep, whatever the current values are; otherwise it is refused. They
 * are part of the write, so that every replica decides alike.
 *
 * @param value the longest value in bytes that an append may produce
 * @param operation the total bytes of all values that a batch may write
 * @param memory the heap in bytes that the write may use while it runs; {@link #BY_WORK} in the
 *     logs of memdi 0.2 and before
 * @param room whether there is capacity for more data; if not, no write may add to it
 * @param nearlyFull whether so little memory is left that a write may add only {@code operation}
 */
@Internal
public record WriteBounds(long value, long operation, long memory, Room room, boolean nearlyFull) {
  /** In place of a bound on memory: the fixed limits on work of memdi 0.2 and before hold. */
  public static final long BY_WORK = 0;

  /** Whether there is capacity for more data. */
  public enum Room {
    FREE,
    /** The memory for data is full. */
    FULL,
    /** The quota of the keyspace is used up. */
    OVER_QUOTA,
    /** The disk of an engine, or of a log that the majority needs, has only its reserve left. */
    DISK_FULL;

    /** Why no write may add data; call it only if there is no capacity. */
    public Refusal.Busy refusal() {
      return switch (this) {
        case FREE -> throw new IllegalStateException("there is free capacity");
        case OVER_QUOTA -> Refusal.Busy.QUOTA;
        case FULL -> Refusal.Busy.FULL;
        case DISK_FULL -> Refusal.Busy.DISK_FULL;
      };
    }
  }

  /** The limits of a write that comes without any. */
  public static final WriteBounds WIDEST = new WriteBounds(64 << 20, Long.MAX_VALUE);

  public WriteBounds(long value, long operation) {
    this(value, operation, Room.FREE);
  }

  public WriteBounds(long value, long operation, Room room) {
    this(value, operation, BY_WORK, room);
  }

  public WriteBounds(long value, long operation, long memory, Room room) {
    this(value, operation, memory, room, false);
  }

  /** Whether the write is bounded by memory, so that no limit on work applies. */
  public boolean allowsLargeData() {
    return memory != BY_WORK;
  }

  public WriteBounds with(Room other) {
    return other == room ? this : new WriteBounds(value, operation, memory, other, nearlyFull);
  }

  /** Why no write may add data; call it only if there is no capacity. */
  public Refusal.Busy lackOfRoom() {
    return room.refusal();
  }

  public WriteBounds {
    if (value < 1 || operation < value || memory < 0) {
      throw new IllegalArgumentException(
          "a bound of %d bytes for a value, %d for all and %d for memory"
              .formatted(value, operation, memory));
    }
  }
}
