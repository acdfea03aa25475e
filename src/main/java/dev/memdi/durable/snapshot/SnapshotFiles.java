package dev.memdi.durable.snapshot;

import dev.memdi.durable.disk.Disk;
import dev.memdi.durable.disk.SnapshotName;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Lists the finished snapshots on a disk. */
record SnapshotFiles(Disk disk) {

  /** Selects snapshots of a persistence id; all bounds are inclusive. */
  record Range(long minSequenceNr, long maxSequenceNr, long minTimestamp, long maxTimestamp) {
    /**
     * @param timestamp 0 for any
     */
    static Range of(long sequenceNr, long timestamp) {
      return timestamp == 0
          ? new Range(sequenceNr, sequenceNr, 0, Long.MAX_VALUE)
          : new Range(sequenceNr, sequenceNr, timestamp, timestamp);
    }

    boolean holds(SnapshotName name) {
      return name.sequenceNr() >= minSequenceNr
          && name.sequenceNr() <= maxSequenceNr
          && name.timestamp() >= minTimestamp
          && name.timestamp() <= maxTimestamp;
    }
  }

  /** Deletes unfinished files; not to be called while a snapshot is being written. */
  void sweep() throws IOException {
    for (String file : disk.list()) {
      if (SnapshotName.isUnfinished(file)) {
        disk.delete(file);
      }
    }
  }

  /** The snapshots of a persistence id in that range, oldest first. */
  List<SnapshotName> of(String persistenceId, Range range) throws IOException {
    String owner = SnapshotName.ownerOf(persistenceId);
    return disk.list().stream()
        .map(SnapshotName::parse)
        .flatMap(Optional::stream)
        .filter(name -> name.owner().equals(owner) && range.holds(name))
        .sorted(SnapshotName.OLDEST_FIRST)
        .toList();
  }
}
