package dev.memdi.durable;

import dev.memdi.durable.disk.Disk;
import dev.memdi.durable.disk.DiskFile;
import dev.memdi.durable.disk.SegmentName;
import dev.memdi.durable.disk.SnapshotName;
import dev.memdi.durable.journal.Damage;
import dev.memdi.durable.journal.InspectionFinding;
import dev.memdi.durable.journal.SegmentInspection;
import dev.memdi.durable.journal.StoredEvent.StoredObject;
import dev.memdi.durable.snapshot.SnapshotDamagedException;
import dev.memdi.durable.snapshot.SnapshotHeader;
import dev.memdi.durable.snapshot.SnapshotReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.function.Consumer;

/**
 * Checks the journal and the snapshots in a directory without changing anything. A node may be
 * writing there at the same time.
 */
public final class Inspection {
  private final Disk disk;
  private final Consumer<InspectionFinding> listener;
  private final SegmentInspection segments;
  private boolean filesWent;

  private Inspection(Disk disk, boolean contents, Consumer<InspectionFinding> listener) {
    this.disk = disk;
    this.segments = new SegmentInspection(contents, listener);
    this.listener = listener;
  }

  /**
   * Reads every record and every snapshot, file by file, and verifies their checksums.
   *
   * @param contents whether to report the events themselves
   */
  public static void inspect(Disk disk, boolean contents, Consumer<InspectionFinding> listener)
      throws IOException {
    new Inspection(disk, contents, listener).inspectAll();
  }

  private void inspectAll() throws IOException {
    List<String> names = disk.list();
    String last = names.stream().filter(SegmentName::isSegment).reduce("", (_, name) -> name);
    for (String name : names) {
      try {
        if (SegmentName.isSegment(name)) {
          inspectSegment(name, name.equals(last), names);
        } else if (SnapshotName.parse(name).isPresent()) {
          inspectSnapshot(name);
        } else if (SegmentName.isUnfinished(name) || SnapshotName.isUnfinished(name)) {
          unfinished(name, "incomplete, or being written: the next start deletes it");
        } else {
          listener.accept(new InspectionFinding.Other(name, "not part of the log"));
        }
      } catch (NoSuchFileException e) {
        filesWent = true;
        listener.accept(new InspectionFinding.Other(name, "deleted or compressed meanwhile"));
      }
    }
    if (!filesWent) {
      segments.reportGaps();
    }
  }

  private void inspectSegment(String name, boolean last, List<String> names) throws IOException {
    boolean packed = SegmentName.isPacked(name);
    if (packed && names.contains(SegmentName.plain(SegmentName.number(name)))) {
      unfinished(name, "a compressed copy whose original still exists: the next start deletes it");
      return;
    }
    try (DiskFile file = disk.open(name)) {
      segments.inspect(file, last);
    }
  }

  private void inspectSnapshot(String name) throws IOException {
    try (DiskFile file = disk.open(name)) {
      SnapshotReader reader = new SnapshotReader(file, true);
      boolean more;
      do {
        more = reader.readOn();
      } while (more);
      SnapshotHeader about = reader.snapshot().about();
      listener.accept(
          new InspectionFinding.Snapshot(
              name,
              about.persistenceId(),
              about.sequenceNr(),
              about.chunks().orElse(0),
              reader.size(),
              new StoredObject(
                  about.form().serializer(),
                  about.form().manifest(),
                  ByteBuffer.wrap(reader.snapshot().head().array()))));
    } catch (SnapshotDamagedException e) {
      listener.accept(new InspectionFinding.Wrong(new Damage(name, e.offset(), e.what())));
    }
  }

  private void unfinished(String name, String what) {
    listener.accept(new InspectionFinding.Unfinished(new Damage(name, 0, what)));
  }
}
