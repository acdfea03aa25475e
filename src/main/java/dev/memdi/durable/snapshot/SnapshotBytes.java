package dev.memdi.durable.snapshot;

import dev.memdi.durable.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Reads and writes large arrays in pieces, since a file channel copies each buffer whole into
 * off-heap memory.
 */
final class SnapshotBytes {
  private static final int PIECE = 1 << 20;

  private SnapshotBytes() {}

  static void write(DiskFile file, ByteBuffer bytes, long position) throws IOException {
    int length = bytes.remaining();
    for (int at = 0; at < length; at += PIECE) {
      file.write(bytes.slice(at, Math.min(PIECE, length - at)), position + at);
    }
  }

  /** Fills the first {@code length} bytes of the array; returns false if the file ends before. */
  static boolean read(DiskFile file, byte[] into, int length, long position) throws IOException {
    for (int at = 0; at < length; at += PIECE) {
      int count = Math.min(PIECE, length - at);
      if (file.read(ByteBuffer.wrap(into, at, count).slice(), position + at) < count) {
        return false;
      }
    }
    return true;
  }
}
