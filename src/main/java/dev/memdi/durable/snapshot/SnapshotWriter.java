package dev.memdi.durable.snapshot;

import dev.memdi.api.codec.ByteWriter;
import dev.memdi.durable.disk.DiskFile;
import dev.memdi.durable.journal.Chunked;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Writes a snapshot's file from beginning to end, one chunk at a time:
 *
 * <pre>
 *   file = "memdisnp" | version 4 | about frame | head frame | chunk frames… | end frame
 *   end  = number of chunks | bytes of all chunks | CRC32C of everything before the end frame
 * </pre>
 */
final class SnapshotWriter {
  static final long MAGIC = 0x6D656D6469736E70L; // "memdisnp"
  static final int VERSION = 1;
  static final int PREFIX = 12;

  /** The array of a larger chunk is not kept for the next one. */
  private static final int MAX_REUSED = 1 << 20;

  private final DiskFile file;
  private final int level;
  private final CRC32C all = new CRC32C();
  private final SnapshotFrame.Buffer buffer = new SnapshotFrame.Buffer();
  private ByteWriter reused = new ByteWriter();
  private long position;
  private int frames;
  private int chunks;
  private long chunkBytes;

  SnapshotWriter(DiskFile file, int level) {
    this.file = file;
    this.level = level;
  }

  void begin(SnapshotHeader.WithHead snapshot) throws IOException {
    append(ByteBuffer.allocate(PREFIX).putLong(MAGIC).putInt(VERSION).flip());
    // Not compressed: the time of day in it must not influence the length of the file.
    frame(SnapshotFrame.KIND_ABOUT, snapshot.about().encode(), 0);
    frame(SnapshotFrame.KIND_HEAD, snapshot.head().array(), level);
  }

  /** Writes a chunk, and returns its size before compression. */
  int chunk(Chunked.Chunks from, int number) throws IOException {
    ByteBuffer chunk = from.take(number, reused);
    append(SnapshotFrame.encode(SnapshotFrame.KIND_CHUNK, frames++, chunk, level, buffer));
    reused.truncate(0);
    reused = chunk.limit() > MAX_REUSED ? new ByteWriter() : reused;
    chunks++;
    chunkBytes += chunk.limit();
    return chunk.limit();
  }

  void end() throws IOException {
    ByteWriter end = new ByteWriter();
    end.putInt(chunks);
    end.putLong(chunkBytes);
    end.putInt((int) all.getValue());
    frame(SnapshotFrame.KIND_END, end.toBytes().array(), 0);
  }

  /** Bytes written so far. */
  long position() {
    return position;
  }

  private void frame(byte kind, byte[] content, int packing) throws IOException {
    append(SnapshotFrame.encode(kind, frames++, ByteBuffer.wrap(content), packing, buffer));
  }

  private void append(ByteBuffer bytes) throws IOException {
    all.update(bytes.duplicate());
    file.write(bytes, position);
    position += bytes.limit();
  }
}
