package dev.memdi.durable.snapshot;

import dev.memdi.api.Bytes;
import dev.memdi.durable.disk.Disk;
import dev.memdi.durable.disk.DiskFile;
import dev.memdi.durable.journal.Chunked;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/**
 * The chunks of a snapshot on disk, each read and verified on demand. The file stays open until the
 * last chunk was read or they are released, so a newer snapshot may replace this one meanwhile.
 */
final class SnapshotChunks implements Chunked.Chunks {
  private final Disk disk;
  private final String name;
  private final long[] offsets;
  private @Nullable DiskFile file;

  SnapshotChunks(Disk disk, DiskFile file, long[] offsets) {
    this(disk, file.name(), offsets);
    this.file = file;
  }

  /** Opens the file with the first chunk that is read. */
  SnapshotChunks(Disk disk, String name, long[] offsets) {
    this.disk = disk;
    this.name = name;
    this.offsets = offsets;
  }

  @Override
  public int count() {
    return offsets.length;
  }

  /**
   * The chunk of that number. Throws a {@link SnapshotDamagedException} if it is damaged, or an
   * {@link UncheckedIOException} if the disk fails.
   */
  @Override
  public Bytes chunk(int number) {
    try {
      DiskFile from = file;
      if (from == null) {
        from = disk.open(name);
        file = from;
      }
      Bytes chunk = Bytes.wrap(SnapshotReader.chunk(from, number, offsets[number]));
      if (number == offsets.length - 1) {
        file = null;
        from.close();
      }
      return chunk;
    } catch (IOException e) {
      throw new UncheckedIOException("can't read chunk " + number + " of the snapshot " + name, e);
    }
  }

  @Override
  public void release() {
    DiskFile open = file;
    file = null;
    if (open != null) {
      try {
        open.close();
      } catch (IOException e) {
        throw new UncheckedIOException("can't close the snapshot " + name, e);
      }
    }
  }
}
