package dev.memdi.cli.archive;

import dev.memdi.api.Bytes;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.cli.backup.ArchiveRestore;
import dev.memdi.cli.terminal.ProgressPrinter;
import dev.memdi.cli.terminal.TimeText;
import dev.memdi.engine.EngineException;
import dev.memdi.recovery.archive.ArchiveCheck;
import dev.memdi.recovery.archive.ArchivedChanges;
import dev.memdi.recovery.archive.ArchivedSetups;
import dev.memdi.recovery.archive.KeyspaceArchive;
import dev.memdi.recovery.archive.PointReplay;
import dev.memdi.recovery.archive.store.ArchiveStore;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Prints what an archive can restore, for {@code --list}, {@code --verify} and {@code --changes}.
 */
final class ArchiveReport {
  private final ArchiveStore store;
  private final PrintWriter out;
  private final ProgressPrinter progress;
  private final boolean eachPoint;
  private final List<String> faults = new ArrayList<>();
  private long restorable;

  ArchiveReport(ArchiveStore store, boolean eachPoint, PrintWriter out, PrintWriter err) {
    this.store = store;
    this.eachPoint = eachPoint;
    this.out = out;
    this.progress = new ProgressPrinter(err);
  }

  /** Returns whether nothing is wrong. It reads only a few heads, so it finds little damage. */
  boolean list() throws IOException {
    for (KeyspaceArchive archive : keyspaces()) {
      print(archive, archive.copies().values());
      faults.addAll(archive.faults());
    }
    return conclude();
  }

  /** Rebuilds each point, and reads each copy. Returns whether nothing is wrong. */
  boolean verify(Path scratch) throws IOException {
    for (KeyspaceArchive archive : keyspaces()) {
      var workspace = PointReplay.Workspace.of(scratch, archive.keyspace(), progress::update);
      try {
        faults.addAll(ArchiveCheck.run(archive, workspace));
      } catch (MalformedBytesException | EngineException | IllegalStateException e) {
        throw cannotReplay(archive, e);
      }
      List<KeyspaceArchive.Copy> sound = new ArrayList<>();
      for (KeyspaceArchive.Copy copy : archive.copies().values()) {
        workspace.progress().accept("reading " + copy.name());
        try {
          var _ = ArchiveRestore.download(store, copy, scratch.resolve("copy"));
          sound.add(copy);
        } catch (IOException e) {
          faults.add(String.valueOf(e.getMessage()));
        }
      }
      print(archive, sound);
    }
    faults.addAll(new ArchivedSetups(store).faults());
    boolean isSound = conclude();
    if (isSound) {
      out.printf("%s: nothing is wrong; each point was rebuilt%n", store.locate(""));
    }
    return isSound;
  }

  /** Lists flushes, and either mass deletions or the changes of the key with that name. */
  void changes(Instant since, Optional<Bytes> name, Path scratch) throws IOException {
    ZoneId zone = ZoneId.systemDefault();
    for (KeyspaceArchive archive : keyspaces()) {
      if (archive.spans().isEmpty()) {
        progress.print("%s: it has no log".formatted(archive.keyspace()));
        continue;
      }
      var workspace = PointReplay.Workspace.of(scratch, archive.keyspace(), progress::update);
      try {
        var found = ArchivedChanges.find(archive, since, name, workspace);
        for (ArchivedChanges.Change it : found) {
          out.printf(
              "%s  %s: %s%n", TimeText.format(it.time(), zone), archive.keyspace(), it.what());
        }
        out.flush();
        progress.print(
            "%s: %d found in the log from %s (--since) to %s"
                .formatted(
                    archive.keyspace(),
                    found.size(),
                    ArchiverLog.time(
                        Math.max(
                            since.toEpochMilli(), archive.spans().getFirst().first().millis())),
                    ArchiverLog.time(archive.spans().getLast().last().millis())));
      } catch (MalformedBytesException | EngineException | IllegalStateException e) {
        throw cannotReplay(archive, e);
      }
    }
  }

  private static IOException cannotReplay(KeyspaceArchive archive, RuntimeException e) {
    return new IOException(
        "keyspace %s can't be replayed: %s".formatted(archive.keyspace(), e.getMessage()), e);
  }

  private Collection<KeyspaceArchive> keyspaces() throws IOException {
    Collection<KeyspaceArchive> all = KeyspaceArchive.listAll(store).values();
    if (all.isEmpty()) {
      throw new IOException(store.locate("") + " has no archive");
    }
    return all;
  }

  private void print(KeyspaceArchive archive, Collection<KeyspaceArchive.Copy> copies)
      throws IOException {
    String name = archive.keyspace();
    List<KeyspaceArchive.Span> spans = archive.spans();
    for (KeyspaceArchive.Span span : spans) {
      restorable += span.points();
      if (eachPoint) {
        printPoints(archive, span);
      } else if (span.points() == 1) {
        out.printf("%s: 1 point, of %s%n", name, ArchiverLog.time(span.first().millis()));
      } else {
        out.printf(
            "%s: %d points, from %s to %s%n",
            name,
            span.points(),
            ArchiverLog.time(span.first().millis()),
            ArchiverLog.time(span.last().millis()));
      }
    }
    restorable += copies.size();
    copies.forEach(copy -> out.printf("%s: a copy of %s%n", name, ArchiverLog.time(copy.millis())));
    if (spans.isEmpty() && copies.isEmpty()) {
      out.printf("%s: no point, since no base is complete%n", name);
    } else if (copies.isEmpty() && archive.lastMillis() > spans.getLast().last().millis()) {
      out.printf(
          "%s: the later points, up to %s, can't be restored: they lack a base or a segment%n",
          name, ArchiverLog.time(archive.lastMillis()));
    }
    out.flush();
  }

  private void printPoints(KeyspaceArchive archive, KeyspaceArchive.Span span) throws IOException {
    for (long number = span.first().segment(); number <= span.last().segment(); number++) {
      var head = archive.head(number);
      if (head.isEmpty()) {
        return; // it is damaged, and the later points may need it
      } else if (head.get().hasPoint()) {
        String time = ArchiverLog.time(head.get().latest().millis());
        out.printf("%s: a point of %s%n", archive.keyspace(), time);
      }
    }
  }

  private boolean conclude() {
    faults.forEach(fault -> progress.print("memdi: " + fault));
    return faults.isEmpty() && restorable > 0;
  }
}
