package dev.memdi.api.codec;

import dev.memdi.api.Burst;
import dev.memdi.api.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes a message as a frame with two parts. The <i>head</i> has all fields that need encoding.
 * The <i>bulk</i> has byte strings that are already encoded, such as bursts. They are copied only
 * once, straight into the destination of the frame.
 *
 * <pre>
 *   length of the head (varint) | head | byte string | byte string …
 * </pre>
 */
public final class FrameWriter {
  private final ByteWriter head = ByteWriter.inPieces(96);
  private final List<Bytes> bulk = new ArrayList<>();
  private long bulkBytes;

  public ByteWriter head() {
    return head;
  }

  /** Adds {@code bytes} to the bulk and their length to the head. */
  public void putBulk(Bytes bytes) {
    head.putVarint(bytes.length());
    bulk.add(bytes);
    bulkBytes += bytes.length();
  }

  /** Adds the bytes of a burst like one byte string. */
  public void putBulk(Burst burst) {
    head.putVarint(burst.size());
    for (int i = 0; i < burst.parts().size(); i++) {
      bulk.add(burst.parts().get(i));
    }
    bulkBytes += burst.size();
  }

  /** The size of the frame if it were written now. */
  public long sizeInBytes() {
    long headBytes = head.totalSize();
    return varintBytes(Math.toIntExact(headBytes)) + headBytes + bulkBytes;
  }

  /** The frame, without a copy of its large parts. */
  public List<ByteBuffer> pieces() {
    checkedSize();
    ByteBuffer length = ByteBuffer.allocate(Integer.BYTES + 1);
    putVarint((int) head.totalSize(), length);
    List<ByteBuffer> all = new ArrayList<>(List.of(length.flip()));
    all.addAll(head.pieces());
    bulk.forEach(bytes -> all.add(ByteBuffer.wrap(bytes.array())));
    return all;
  }

  /**
   * Writes the frame at the position of {@code out}. Throws {@link
   * java.nio.BufferOverflowException} if there is not enough space.
   */
  public void writeTo(ByteBuffer out) {
    if (head.isDivided()) {
      pieces().forEach(out::put);
      return;
    }
    putVarint(head.size(), out);
    out.put(head.array(), 0, head.size());
    for (Bytes bytes : bulk) {
      out.put(bytes.array());
    }
  }

  public byte[] toArray() {
    byte[] array = new byte[checkedSize()];
    writeTo(ByteBuffer.wrap(array));
    return array;
  }

  private int checkedSize() {
    long size = sizeInBytes();
    if (size > Integer.MAX_VALUE - 8) {
      throw new IllegalStateException("an array can't hold " + size + " bytes");
    }
    return (int) size;
  }

  // Byte by byte, since the caller may have set any byte order on the buffer.
  private static void putVarint(int value, ByteBuffer out) {
    int rest = value;
    while (rest >= 0x80) {
      out.put((byte) (rest | 0x80));
      rest >>>= 7;
    }
    out.put((byte) rest);
  }

  private static int varintBytes(int value) {
    return Math.ceilDiv(Integer.SIZE - Integer.numberOfLeadingZeros(value | 1), 7);
  }
}
