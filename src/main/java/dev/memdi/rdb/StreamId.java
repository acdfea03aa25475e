package dev.memdi.rdb;

/** The ID of an entry of a stream. Both numbers are unsigned. */
public record StreamId(long millis, long sequence) {
  public static final StreamId MIN = new StreamId(0, 0);

  boolean isAfter(StreamId other) {
    return millis == other.millis
        ? Long.compareUnsigned(sequence, other.sequence) > 0
        : Long.compareUnsigned(millis, other.millis) > 0;
  }

  @Override
  public String toString() {
    return Long.toUnsignedString(millis) + "-" + Long.toUnsignedString(sequence);
  }
}
