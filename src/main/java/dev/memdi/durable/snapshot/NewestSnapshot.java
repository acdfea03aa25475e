package dev.memdi.durable.snapshot;

import dev.memdi.durable.disk.Disk;
import dev.memdi.durable.disk.DiskFile;
import dev.memdi.durable.disk.SnapshotName;
import dev.memdi.durable.journal.Chunked;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** The newest snapshot of a persistence id, read without an actor. Its chunks stay on disk. */
public record NewestSnapshot(SnapshotHeader.WithHead head, Chunked.Chunks chunks) {

  /**
   * Verifies the whole file, and leaves it closed. Empty if there is no snapshot.
   *
   * @throws SnapshotDamagedException if it is damaged
   */
  public static Optional<NewestSnapshot> read(Disk disk, String id) throws IOException {
    var all = new SnapshotFiles.Range(0, Long.MAX_VALUE, 0, Long.MAX_VALUE);
    List<SnapshotName> names = new SnapshotFiles(disk).of(id, all);
    if (names.isEmpty()) {
      return Optional.empty();
    }
    try (DiskFile file = disk.open(names.getLast().file())) {
      SnapshotReader reader = new SnapshotReader(file, false);
      boolean more;
      do {
        more = reader.readOn();
      } while (more);
      var chunks = new SnapshotChunks(disk, file.name(), reader.chunkOffsets());
      return Optional.of(new NewestSnapshot(reader.snapshot(), chunks));
    }
  }
}
