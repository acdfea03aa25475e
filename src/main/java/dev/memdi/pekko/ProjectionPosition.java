package dev.memdi.pekko;

import dev.memdi.api.Bytes;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;

/**
 * How far a projection has come. An event adapter may split an event into several envelopes with
 * one offset, and no envelope says that it is the last of them. So the offset alone is not enough.
 *
 * @param offset that of the last envelope, or empty before the first
 * @param envelopes how many with that offset are done, or 0 if the offset was set by hand
 * @param previous the offset from which a source emits those envelopes again
 */
record ProjectionPosition(Bytes offset, int envelopes, Bytes previous) {
  static ProjectionPosition at(Bytes offset) {
    return new ProjectionPosition(offset, 0, Bytes.EMPTY);
  }

  /** The position after one more envelope. */
  ProjectionPosition next(Bytes nextOffset) {
    return envelopes > 0 && nextOffset.equals(offset)
        ? new ProjectionPosition(offset, envelopes + 1, previous)
        : new ProjectionPosition(nextOffset, 1, offset);
  }

  /** Empty without an offset. */
  Bytes encode() {
    ByteWriter out = new ByteWriter();
    if (!offset.isEmpty()) {
      out.putBytes(offset);
      out.putInt(envelopes);
      out.putBytes(previous);
    }
    return out.toBytes();
  }

  static ProjectionPosition decode(Bytes stored) {
    ByteReader in = new ByteReader(stored);
    return stored.isEmpty()
        ? at(Bytes.EMPTY)
        : new ProjectionPosition(in.takeBytes(), in.takeInt(), in.takeBytes());
  }
}
