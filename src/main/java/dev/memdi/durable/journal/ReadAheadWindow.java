package dev.memdi.durable.journal;

import dev.memdi.api.jdk.Digests;
import dev.memdi.durable.disk.Source;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Reads a segment in large pieces, so that neighbouring records take one read. */
final class ReadAheadWindow {
  private static final int PIECE = 1 << 18;

  private final Source source;
  private final long salt;
  private final byte[] bytes;
  private long start;
  private int length;

  ReadAheadWindow(Source source, long salt) throws IOException {
    this(source, salt, PIECE);
  }

  /** Creates one that reads at most {@code max} bytes at once. */
  ReadAheadWindow(Source source, long salt, int max) throws IOException {
    this.source = source;
    this.salt = salt;
    this.bytes = new byte[(int) Math.min(max, source.size() + 1)];
  }

  /** The intact header at that offset, or null. */
  @Nullable RecordHeader head(long offset) throws IOException {
    int at = locate(offset, Frames.FIXED + Frames.MAX_META);
    return Frames.parse(bytes, at, length, salt, offset);
  }

  /** Whether the next eight bytes, or those that are left, are all 0. */
  boolean isZero(long offset) throws IOException {
    int at = locate(offset, Frames.ALIGNMENT);
    for (int i = at; i < Math.min(length, at + Frames.ALIGNMENT); i++) {
      if (bytes[i] != 0) {
        return false;
      }
    }
    return true;
  }

  /** Whether the body matches the header's checksum. */
  boolean hasItsBody(RecordHeader head) throws IOException {
    CRC32C crc = new CRC32C();
    long end = head.bodyOffset() + head.bodyLength();
    for (long offset = head.bodyOffset(); offset < end; ) {
      int at = locate(offset, 1);
      int part = (int) Math.min(length - at, end - offset);
      if (part <= 0) {
        return false;
      }
      crc.update(bytes, at, part);
      offset += part;
    }
    return (int) crc.getValue() == head.bodyCrc();
  }

  /** The body, or null if it does not match the header's checksum. */
  byte @Nullable [] body(RecordHeader head) throws IOException {
    if (head.bodyOffset() + head.bodyLength() > source.size()) {
      return null;
    }
    byte[] body = new byte[head.bodyLength()];
    int at = locate(head.bodyOffset(), 1);
    int known = Math.min(body.length, length - at);
    System.arraycopy(bytes, at, body, 0, known);
    ByteBuffer rest = ByteBuffer.wrap(body, known, body.length - known);
    source.read(rest, head.bodyOffset() + known);
    boolean intact = !rest.hasRemaining() && Digests.crc32c(body, 0, body.length) == head.bodyCrc();
    return intact ? body : null;
  }

  /**
   * The position of that offset in the array, which is refilled if it holds fewer than {@code
   * wanted} bytes from there on.
   */
  private int locate(long offset, int wanted) throws IOException {
    if (offset < start || offset + wanted > start + length) {
      if (offset >= start && offset < start + length && length < bytes.length) {
        return (int) (offset - start); // the end of the file is in the array
      }
      ByteBuffer into = ByteBuffer.wrap(bytes);
      source.read(into, offset);
      start = offset;
      length = into.position();
    }
    return (int) (offset - start);
  }
}
