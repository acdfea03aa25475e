package dev.memdi.durable.snapshot;

import dev.memdi.api.Bytes;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.durable.compression.Zstandard;
import dev.memdi.durable.disk.DiskFile;
import dev.memdi.durable.disk.SnapshotName;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Reads a snapshot's file from beginning to end and verifies all of it, with one frame in memory at
 * a time. Remembers the offset of each chunk.
 */
public final class SnapshotReader {
  private final DiskFile file;
  private final boolean unpacking;
  private final long size;
  private final CRC32C all = new CRC32C();
  private final SnapshotFrame.Buffer buffer = new SnapshotFrame.Buffer();
  private final SnapshotFrame.Buffer stored = new SnapshotFrame.Buffer();
  private final List<Long> chunkAt = new ArrayList<>();
  private long position;
  private int frames;
  private @Nullable SnapshotHeader about;
  private @Nullable Bytes head;
  private long chunkBytes;
  private boolean ended;

  /**
   * @param unpacking whether to decompress the chunks too, to see that this works; their checksums
   *     are verified in any case
   */
  public SnapshotReader(DiskFile file, boolean unpacking) throws IOException {
    this.file = file;
    this.unpacking = unpacking;
    this.size = file.size();
  }

  /** Reads the next part; returns false when the whole file has been read and is valid. */
  public boolean readOn() throws IOException {
    if (position == 0) {
      prefix();
    } else if (!ended) {
      frame();
    } else if (position == size) {
      return false;
    } else {
      throw damaged(position, (size - position) + " extra bytes after the end");
    }
    return true;
  }

  long position() {
    return position;
  }

  public long size() {
    return size;
  }

  /** The header and the head; available when the whole file has been read. */
  public SnapshotHeader.WithHead snapshot() {
    if (about == null || head == null || !ended) {
      throw new IllegalStateException("not read to the end: " + file.name());
    }
    return new SnapshotHeader.WithHead(about, head);
  }

  /** The offset of each chunk's frame. */
  long[] chunkOffsets() {
    return chunkAt.stream().mapToLong(Long::longValue).toArray();
  }

  /** Reads the chunk whose frame starts at that offset. */
  static byte[] chunk(DiskFile file, int number, long offset) throws IOException {
    SnapshotReader reader = new SnapshotReader(file, true);
    reader.position = offset;
    reader.frames = number + 2; // the header and the head come first
    byte[] frame = reader.next();
    var header = SnapshotFrame.Header.read(ByteBuffer.wrap(frame));
    if (header.kind() != SnapshotFrame.KIND_CHUNK) {
      throw reader.damaged(offset, "not a chunk but a piece of kind " + header.kind());
    }
    return reader.content(header, frame);
  }

  private void prefix() throws IOException {
    byte[] bytes = new byte[SnapshotWriter.PREFIX];
    if (file.read(ByteBuffer.wrap(bytes), 0) < bytes.length) {
      throw damaged(0, "cut short: it has " + size + " bytes");
    }
    ByteBuffer prefix = ByteBuffer.wrap(bytes);
    if (prefix.getLong() != SnapshotWriter.MAGIC) {
      throw damaged(0, "it does not begin as a snapshot does");
    }
    int version = prefix.getInt();
    if (version != SnapshotWriter.VERSION) {
      throw damaged(
          Long.BYTES,
          "it has format version %d, but this version of memdi reads version %d"
              .formatted(version, SnapshotWriter.VERSION));
    }
    all.update(bytes);
    position = bytes.length;
  }

  private void frame() throws IOException {
    long at = position;
    byte[] frame = next();
    var header = SnapshotFrame.Header.read(ByteBuffer.wrap(frame));
    try {
      switch (header.kind()) {
        case SnapshotFrame.KIND_ABOUT -> {
          expect(frames == 0, at, header);
          about = SnapshotHeader.decode(content(header, frame));
          expectName(at, about);
        }
        case SnapshotFrame.KIND_HEAD -> {
          expect(frames == 1, at, header);
          head = Bytes.wrap(content(header, frame));
        }
        case SnapshotFrame.KIND_CHUNK -> {
          expect(frames > 1, at, header);
          chunkBytes += unpacking ? contentLength(header, frame) : header.plain();
          chunkAt.add(at);
        }
        case SnapshotFrame.KIND_END -> {
          expect(frames > 1, at, header);
          end(at, new ByteReader(Bytes.wrap(content(header, frame))));
        }
        default -> throw damaged(at, "a piece of an unknown kind, " + header.kind());
      }
    } catch (MalformedBytesException e) {
      throw damaged(at, String.valueOf(e.getMessage()));
    }
    all.update(frame, 0, (int) header.length());
    position += header.length();
    frames++;
  }

  /** Reads the whole frame at the current position into a reused array, and verifies it. */
  private byte[] next() throws IOException {
    byte[] start = new byte[SnapshotFrame.HEADER];
    if (file.read(ByteBuffer.wrap(start), position) < start.length) {
      throw damaged(position, "cut short: it has " + size + " bytes");
    }
    var header = SnapshotFrame.Header.read(ByteBuffer.wrap(start));
    boolean possible =
        header.stored() >= 0
            && header.plain() >= 0
            && header.stored() <= header.plain()
            && header.plain() <= SnapshotFrame.MAX_BYTES;
    if (!possible || header.length() > size - position) {
      throw damaged(
          position,
          "a piece of %d bytes, stored as %d, where %d bytes are left"
              .formatted(header.plain(), header.stored(), size - position));
    }
    byte[] frame = stored.ofAtLeast((int) header.length());
    if (file.read(ByteBuffer.wrap(frame, 0, (int) header.length()), position) < header.length()) {
      throw damaged(position, "cut short while it was read");
    }
    String flaw = SnapshotFrame.flaw(header, frame, frames);
    if (!flaw.isEmpty()) {
      throw damaged(position, flaw);
    }
    return frame;
  }

  private byte[] content(SnapshotFrame.Header header, byte[] frame) throws IOException {
    return header.isCompressed()
        ? decompress(header, frame, new byte[header.plain()])
        : Arrays.copyOfRange(frame, SnapshotFrame.HEADER, (int) header.length());
  }

  private int contentLength(SnapshotFrame.Header header, byte[] frame) throws IOException {
    if (!header.isCompressed()) {
      return header.stored();
    }
    decompress(header, frame, buffer.ofAtLeast(header.plain()));
    return header.plain();
  }

  private byte[] decompress(SnapshotFrame.Header header, byte[] frame, byte[] into)
      throws IOException {
    Zstandard.require(file.name());
    if (!SnapshotFrame.decompress(header, frame, into)) {
      throw damaged(position, "it can't be decompressed");
    }
    return into;
  }

  private void expect(boolean inPlace, long at, SnapshotFrame.Header header) {
    if (!inPlace) {
      throw damaged(at, "a piece of kind " + header.kind() + " as number " + header.number());
    }
  }

  /** Rejects a file under the name of another snapshot. */
  private void expectName(long at, SnapshotHeader found) {
    String name = found.name().file();
    String actual = file.name();
    if (!actual.equals(name) && !actual.equals(name + SnapshotName.UNFINISHED)) {
      throw damaged(at, "it is the snapshot " + name);
    }
  }

  private void end(long at, ByteReader in) {
    int counted = in.takeInt();
    long bytes = in.takeLong();
    int checksum = in.takeInt();
    in.expectEnd();
    int chunks = chunkAt.size();
    int announced = about == null ? 0 : about.chunks().orElse(0);
    if (counted != chunks || announced != chunks || bytes != chunkBytes) {
      throw damaged(
          at,
          "%d chunks of %d bytes, of %d and %d bytes that were written"
              .formatted(chunks, chunkBytes, counted, bytes));
    }
    if (checksum != (int) all.getValue()) {
      throw damaged(at, "the checksum of the whole is wrong");
    }
    ended = true;
  }

  private SnapshotDamagedException damaged(long offset, String what) {
    return new SnapshotDamagedException(file.name(), offset, what);
  }
}
