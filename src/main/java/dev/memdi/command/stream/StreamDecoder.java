package dev.memdi.command.stream;

import dev.memdi.api.Bytes;

/** Reads what a {@link StreamEncoder} has written. */
final class StreamDecoder {
  private final byte[] bytes;
  private int at;

  StreamDecoder(Bytes packed) {
    this(packed, 0);
  }

  StreamDecoder(Bytes packed, int from) {
    this.bytes = packed.array();
    this.at = from;
  }

  boolean hasMore() {
    return at < bytes.length;
  }

  long number() {
    int first = Byte.toUnsignedInt(bytes[at++]);
    if (first <= StreamEncoder.MAX_SHORT) {
      return first;
    }
    int length = first - StreamEncoder.MAX_SHORT;
    if (at + Long.BYTES <= bytes.length) {
      at += length;
      return (long) StreamEncoder.LONG.get(bytes, at - length) >>> (Long.SIZE - length * Byte.SIZE);
    }
    long number = 0;
    for (int i = 0; i < length; i++) {
      number = (number << Byte.SIZE) | Byte.toUnsignedInt(bytes[at++]);
    }
    return number;
  }

  EntryId id() {
    return new EntryId(number(), number());
  }

  Bytes string() {
    return take((int) number());
  }

  Bytes rest() {
    return take(bytes.length - at);
  }

  private Bytes take(int length) {
    at += length;
    return Bytes.copyOf(bytes, at - length, at);
  }
}
