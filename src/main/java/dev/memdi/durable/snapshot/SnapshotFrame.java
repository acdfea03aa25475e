package dev.memdi.durable.snapshot;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdException;
import dev.memdi.durable.compression.Zstandard;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * A piece of a snapshot's file, with its own checksum and compression, in big-endian order:
 *
 * <pre>
 *   frame = kind 1 | packing 1 | number 4 | plain length 4 | stored length 4 | CRC32C 4 | stored…
 * </pre>
 *
 * The number counts all frames of the file from 0. The checksum covers everything else in the
 * frame, so a misplaced frame is noticed.
 */
final class SnapshotFrame {
  static final int HEADER = 18;

  /** The largest frame; a larger snapshot has to come in chunks. */
  static final int MAX_BYTES = 1 << 30;

  static final byte KIND_ABOUT = 1;
  static final byte KIND_HEAD = 2;
  static final byte KIND_CHUNK = 3;
  static final byte KIND_END = 4;

  private static final byte PLAIN = 0;
  private static final byte ZSTD = 1;
  private static final int CHECKSUM_AT = 14;

  /** The first bytes of a frame, before any check. */
  record Header(byte kind, byte packing, int number, int plain, int stored, int checksum) {
    static Header read(ByteBuffer from) {
      return new Header(
          from.get(), from.get(), from.getInt(), from.getInt(), from.getInt(), from.getInt());
    }

    long length() {
      return HEADER + (long) stored;
    }

    boolean isCompressed() {
      return packing != PLAIN;
    }
  }

  private SnapshotFrame() {}

  /** An array that is reused for each frame. New ones would cause a collection every few pieces. */
  static final class Buffer {
    /** Frames differ a little in size, so a buffer that grows leaves space for the next ones. */
    private static final int SLACK = 16 << 10;

    private byte[] array = new byte[0];

    byte[] ofAtLeast(int bytes) {
      if (array.length < bytes) {
        array = new byte[array.length == 0 ? bytes : bytes + SLACK];
      }
      return array;
    }
  }

  /**
   * Encodes a frame, which is valid until the buffer is used again.
   *
   * @param level of compression; 0 for none. Content that does not get smaller is stored
   *     uncompressed.
   */
  @SuppressWarnings("ByteBufferBackingArray") // the content begins at the start of its array
  static ByteBuffer encode(byte kind, int number, ByteBuffer content, int level, Buffer buffer) {
    byte[] plain = content.array();
    int length = content.limit();
    if (length > MAX_BYTES) {
      throw new IllegalArgumentException(
          "a snapshot of %d bytes in one piece is too large: above %d bytes it needs chunks"
              .formatted(length, MAX_BYTES));
    }
    boolean compresses = level > 0 && Zstandard.isThere();
    int capacity = compresses ? (int) Zstd.compressBound(length) : length;
    byte[] array = buffer.ofAtLeast(HEADER + capacity);
    int stored =
        compresses
            ? (int) Zstd.compressByteArray(array, HEADER, capacity, plain, 0, length, level)
            : length;
    byte packing = stored < length ? ZSTD : PLAIN;
    if (packing == PLAIN) {
      stored = length;
      System.arraycopy(plain, 0, array, HEADER, stored);
    }
    ByteBuffer frame = ByteBuffer.wrap(array, 0, HEADER + stored);
    frame.put(kind).put(packing).putInt(number).putInt(length).putInt(stored);
    return frame.putInt(checksum(array, stored)).rewind();
  }

  /** Covers everything except the checksum itself. */
  private static int checksum(byte[] frame, int stored) {
    CRC32C crc = new CRC32C();
    crc.update(frame, 0, CHECKSUM_AT);
    crc.update(frame, HEADER, stored);
    return (int) crc.getValue();
  }

  /** Describes what is wrong with a complete frame; empty if nothing is. */
  static String flaw(Header header, byte[] frame, int expectedNumber) {
    if (checksum(frame, header.stored) != header.checksum) {
      return "its checksum is wrong";
    }
    if (header.number != expectedNumber) {
      return "piece " + header.number + " where piece " + expectedNumber + " belongs";
    }
    return "";
  }

  /** Returns whether a valid, compressed frame can be decompressed. */
  static boolean decompress(Header header, byte[] frame, byte[] into) {
    try {
      return Zstd.decompressByteArray(into, 0, header.plain, frame, HEADER, header.stored)
          == header.plain;
    } catch (ZstdException e) {
      return false;
    }
  }
}
