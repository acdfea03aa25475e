package dev.memdi.node.storage;

import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.api.jdk.Words;
import dev.memdi.durable.Inspection;
import dev.memdi.durable.disk.ReadOnlyDisk;
import dev.memdi.durable.journal.Damage;
import dev.memdi.durable.journal.InspectionFinding;
import dev.memdi.durable.journal.StoredEvent;
import dev.memdi.durable.journal.StoredEvent.StoredObject;
import dev.memdi.raft.storage.LogText;
import dev.memdi.raft.wire.LogSerializer;
import java.io.File;
import java.io.IOException;
import java.io.NotSerializableException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Implements {@code memdi log inspect}: prints what is in a data directory. */
public final class LogInspection {
  /** The events and snapshots of one persistence ID. */
  private static final class Life {
    long records;
    long bytes;
    long first;
    long last;
    long deletedTo;
    long snapshot;

    void events(InspectionFinding.Events events) {
      first = records == 0 ? events.first() : Math.min(first, events.first());
      last = Math.max(last, events.last());
      bytes += events.bytes();
      records++;
    }

    @Override
    public String toString() {
      String what =
          records == 0
              ? "no events"
              : "events %d..%d in %s, %d bytes"
                  .formatted(first, last, Words.counted(records, "record"), bytes);
      return what
          + (deletedTo == 0 ? "" : "; deleted up to " + deletedTo)
          + (snapshot == 0 ? "" : "; snapshot of " + snapshot);
    }
  }

  private final LogSerializer serializer = new LogSerializer();
  private final Map<String, Life> lives = new TreeMap<>();
  private final PrintWriter out;
  private final boolean records;
  private long segments;
  private long snapshots;
  private long unfinished;
  private long wrong;

  private LogInspection(PrintWriter out, boolean records) {
    this.out = out;
    this.records = records;
  }

  /** Prints the contents, with each record if {@code records}. Returns false on damage. */
  public static boolean inspect(Path directory, boolean records, PrintWriter out)
      throws IOException {
    var inspection = new LogInspection(out, records);
    Inspection.inspect(ReadOnlyDisk.open(directory), records, inspection::tell);
    for (File engine : children(directory.toFile())) {
      if (engine.getName().startsWith("engine-")) {
        out.printf(
            "%s: the stores of a storage engine, %d bytes; not checked%n",
            engine.getName(), size(engine));
      }
    }
    return inspection.conclude(directory);
  }

  /** Empty for a file, or for a folder that a running node has just deleted. */
  private static List<File> children(File folder) {
    return Stream.ofNullable(folder.listFiles()).flatMap(Stream::of).sorted().toList();
  }

  private static long size(File file) {
    return file.isFile()
        ? file.length()
        : children(file).stream().mapToLong(LogInspection::size).sum();
  }

  private void tell(InspectionFinding finding) {
    switch (finding) {
      case InspectionFinding.Segment segment -> {
        segments++;
        out.printf(
            "%s: %s%s, %s, %d bytes%n",
            segment.file(),
            segment.sealed() ? "sealed" : "open",
            segment.compressed() ? ", compressed" : "",
            Words.counted(segment.records(), "record"),
            segment.bytes());
      }
      case InspectionFinding.Events events -> {
        life(events.id()).events(events);
        print(events);
      }
      case InspectionFinding.State state -> {
        Life life = life(state.id());
        life.deletedTo = Math.max(life.deletedTo, state.deletedTo());
        record(
            state.offset(),
            "%s: up to %d, deleted up to %d"
                .formatted(state.id(), state.highest(), state.deletedTo()));
      }
      case InspectionFinding.Mark mark ->
          record(mark.offset(), "everything before %d is fsynced".formatted(mark.upTo()));
      case InspectionFinding.Snapshot snapshot -> print(snapshot);
      case InspectionFinding.Unfinished(Damage where) -> {
        unfinished++;
        out.println("unfinished: " + where);
      }
      case InspectionFinding.Other other -> out.printf("%s: %s%n", other.file(), other.what());
      case InspectionFinding.Wrong(Damage damage) -> wrong(damage);
    }
  }

  private Life life(String id) {
    return lives.computeIfAbsent(id, _ -> new Life());
  }

  private void print(InspectionFinding.Events events) {
    record(
        events.offset(),
        "%s: events %d..%d, %d bytes"
            .formatted(events.id(), events.first(), events.last(), events.bytes()));
    for (StoredEvent event : events.events()) {
      String what = describe(event.payload(), events.file(), events.offset());
      out.printf("%12s%d  %s%n", "", event.number(), what);
    }
  }

  private void print(InspectionFinding.Snapshot snapshot) {
    snapshots++;
    Life life = life(snapshot.id());
    life.snapshot = Math.max(life.snapshot, snapshot.sequenceNr());
    out.printf(
        "%s: %s up to %d, %s, %d bytes%n",
        snapshot.file(),
        snapshot.id(),
        snapshot.sequenceNr(),
        Words.counted(snapshot.chunks(), "chunk"),
        snapshot.bytes());
    String head = describe(snapshot.head(), snapshot.file(), 0);
    if (records) {
      out.printf("%12s%s%n", "", head);
    }
  }

  private void record(long offset, String what) {
    if (records) {
      out.printf("%10d  %s%n", offset, what);
    }
  }

  private String describe(StoredObject object, String file, long offset) {
    String what =
        "%d bytes by the serializer %d with the manifest '%s'"
            .formatted(object.bytes().remaining(), object.serializer(), object.manifest());
    if (object.serializer() != LogSerializer.IDENTIFIER) {
      return what;
    }
    try {
      return LogText.of(serializer.fromBinary(object.bytes(), object.manifest()));
    } catch (MalformedBytesException | NotSerializableException e) {
      wrong(
          new Damage(
              file,
              offset,
              "the checksum is right, but the record cannot be decoded: " + e.getMessage()));
      return what;
    }
  }

  private void wrong(Damage damage) {
    wrong++;
    out.println("WRONG: " + damage);
  }

  /** Prints the totals. Returns whether nothing is wrong. */
  private boolean conclude(Path directory) throws IOException {
    if (segments + snapshots + unfinished + wrong == 0) {
      throw new IOException("there is no journal and no snapshot in " + directory);
    }
    lives.forEach((id, life) -> out.printf("%s: %s%n", id, life));
    out.printf(
        "%s, %s, %s: %s%n",
        Words.counted(segments, "segment"),
        Words.counted(snapshots, "snapshot"),
        Words.counted(lives.size(), "persistence id"),
        wrong == 0 ? "nothing is wrong" : Words.counted(wrong, "thing") + " wrong");
    return wrong == 0;
  }
}
