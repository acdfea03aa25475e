package dev.memdi.durable;

import dev.memdi.durable.disk.Disk;
import dev.memdi.durable.journal.Chunked;
import dev.memdi.durable.journal.ReadOnlyJournal;
import dev.memdi.durable.snapshot.NewestSnapshot;
import dev.memdi.durable.snapshot.SnapshotHeader;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.serialization.SerializerWithStringManifest;
import org.jspecify.annotations.Nullable;

/**
 * Reads the logs of a stopped node as {@link DurableLog} would recover them, but without actors and
 * without changing a file. Of a damaged log, it reads the part before the damage.
 */
public final class ReadOnlyLogs implements Closeable {

  /** Opens a subdirectory of a disk for reading. */
  public interface Subdirectories {
    Disk open(Disk disk, String name) throws IOException;
  }

  /** The encoding and the meaning of a kind of log. */
  public record Format<E, S>(
      Class<E> events, DurableLog.Fold<E, S> fold, SerializerWithStringManifest serializer) {}

  /**
   * The readable part of a log.
   *
   * @param damage why it may lack its end
   */
  public record Contents<S>(DurableLog.Recovered<S> recovered, Optional<String> damage) {}

  /** One of the places that have a log. */
  public interface Copy {
    /** Never fails: all that can't be read counts as damage. */
    <E, S> Contents<S> read(Format<E, S> format);
  }

  private final Disk journalDisk;
  private final Disk snapshotDisk;
  private final Subdirectories subdirectories;
  private final ReadOnlyJournal journal;

  /** The two disks are usually the same. The caller closes them. */
  public ReadOnlyLogs(Disk journalDisk, Disk snapshotDisk, Subdirectories subdirectories)
      throws IOException {
    this.journalDisk = journalDisk;
    this.snapshotDisk = snapshotDisk;
    this.subdirectories = subdirectories;
    this.journal = new ReadOnlyJournal(journalDisk);
  }

  /** The log of that name, and its copies in quarantine. Each may be empty. */
  public List<Copy> copiesOf(String name) throws IOException {
    List<Copy> copies = new ArrayList<>();
    Quarantine quarantine = new Quarantine(name, List.of(journalDisk, snapshotDisk));
    if (!quarantine.isBeingDiscarded()) {
      copies.add(
          new Copy() {
            @Override
            public <E, S> Contents<S> read(Format<E, S> format) {
              return new Reading<>(name, format).inUse(journal, snapshotDisk);
            }
          });
    }
    for (String place : quarantine.names()) {
      if (journalDisk.hasDirectory(place)) {
        Disk segments = subdirectories.open(journalDisk, place);
        Disk snapshots =
            snapshotDisk.hasDirectory(place) ? subdirectories.open(snapshotDisk, place) : segments;
        // The node continued writing to the last segment, and may have deleted the log there.
        copies.add(new Quarantined(name, segments, snapshots, false));
        copies.add(new Quarantined(name, segments, snapshots, true));
      }
    }
    return copies;
  }

  @Override
  public void close() throws IOException {
    journal.close();
  }

  private record Quarantined(String name, Disk segments, Disk snapshots, boolean withDeleted)
      implements Copy {
    @Override
    public <E, S> Contents<S> read(Format<E, S> format) {
      Reading<E, S> reading = new Reading<>(name, format);
      reading.damaged("its damaged log is in quarantine, in " + segments.place());
      reading.endsAtReset = withDeleted;
      long after = reading.snapshot(snapshots);
      try (ReadOnlyJournal journal = new ReadOnlyJournal(segments)) {
        reading.events(journal, withDeleted ? after : Math.max(after, journal.deletedTo(name)));
      } catch (IOException | RuntimeException _) {
        // The snapshot is all that is left.
      }
      return reading.contents();
    }
  }

  /** One pass over a log. */
  private static final class Reading<E, S> {
    private final String name;
    private final Format<E, S> format;
    private S state;
    private Optional<Chunked.Chunks> chunks = Optional.empty();
    private @Nullable String damage;
    private boolean hasData;
    boolean endsAtReset;

    Reading(String name, Format<E, S> format) {
      this.name = name;
      this.format = format;
      this.state = format.fold.empty();
    }

    Contents<S> inUse(ReadOnlyJournal journal, Disk snapshots) {
      long after = snapshot(snapshots);
      journal.damage(name).ifPresent(where -> damaged("its journal is damaged in " + where));
      if (after > 0 && journal.highest(name) == 0) {
        damaged("its journal is missing, so it ends with its snapshot");
      }
      events(journal, Math.max(after, journal.deletedTo(name)));
      return contents();
    }

    /** Returns the number of the last event that the snapshot includes. */
    long snapshot(Disk disk) {
      try {
        Optional<NewestSnapshot> found = NewestSnapshot.read(disk, name);
        if (found.isEmpty()) {
          return 0;
        }
        SnapshotHeader.WithHead head = found.get().head();
        String manifest = head.about().form().manifest();
        state = format.fold.head(format.serializer.fromBinary(head.head().array(), manifest));
        chunks = Optional.of(found.get().chunks());
        hasData = true;
        return head.about().sequenceNr();
      } catch (IOException | RuntimeException e) {
        damaged(reason(e));
        return 0;
      }
    }

    void events(ReadOnlyJournal journal, long after) {
      try {
        journal.replay(name, after, event -> add(event.bytes(), event.manifest()));
      } catch (IOException | RuntimeException e) {
        damaged(reason(e));
      }
    }

    private boolean add(ByteBuffer stored, String manifest) throws IOException {
      byte[] bytes = new byte[stored.remaining()];
      stored.get(bytes);
      E event = format.events.cast(format.serializer.fromBinary(bytes, manifest));
      if (format.fold.resetsState(event)) {
        if (endsAtReset && hasData) {
          return false;
        }
        chunks = Optional.empty();
      }
      state = format.fold.apply(state, event);
      hasData = true;
      return true;
    }

    private static String reason(Exception e) {
      return e instanceof IncompleteLogException
          ? "a snapshot or a part of its journal is missing"
          : DurableLog.reason(e);
    }

    void damaged(String why) {
      damage = damage == null ? why : damage;
    }

    Contents<S> contents() {
      return new Contents<>(new DurableLog.Recovered<>(state, chunks), Optional.ofNullable(damage));
    }
  }
}
