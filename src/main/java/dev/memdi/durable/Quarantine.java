package dev.memdi.durable;

import com.typesafe.config.Config;
import dev.memdi.durable.disk.Disk;
import dev.memdi.durable.disk.JournalDirectory;
import dev.memdi.durable.disk.SegmentName;
import dev.memdi.durable.disk.SnapshotName;
import dev.memdi.durable.journal.EmbeddedJournal;
import dev.memdi.durable.snapshot.SnapshotPlugin;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.apache.pekko.actor.ActorSystem;

/**
 * Keeps the damaged log of one persistence id while the log itself is discarded. The directory
 * {@code damaged-<persistence id>} has hard links to the snapshots of that id and to all segments,
 * since any may hold its events. It takes no extra space until the journal deletes the original
 * names. {@link #keep} adds nothing to an earlier directory; {@link #keepBesideEarlier} makes
 * another one, with a number: {@code damaged-<persistence id>-2}.
 */
final class Quarantine implements LogQuarantine {
  private static final String PREFIX = "damaged-";
  private static final String NOTE = "giving-up-";
  private static final int MAX_LOGS = 9;

  private final String owner;
  private final List<Disk> disks;

  Quarantine(String persistenceId, List<Disk> disks) {
    this.owner = SnapshotName.ownerOf(persistenceId);
    this.disks = disks;
  }

  /**
   * The quarantine of that log. It stays empty if neither plugin is one of memdi's own.
   *
   * @throws IOException if the directory can't be used
   */
  static Quarantine of(ActorSystem system, String journal, String snapshots, String persistenceId)
      throws IOException {
    List<Disk> disks = new ArrayList<>();
    addDisk(system, journal, EmbeddedJournal.class, disks);
    addDisk(system, snapshots, SnapshotPlugin.class, disks);
    return new Quarantine(persistenceId, disks.stream().distinct().toList());
  }

  private static void addDisk(ActorSystem system, String plugin, Class<?> kind, List<Disk> disks)
      throws IOException {
    Config config = system.settings().config();
    if (config.hasPath(plugin + ".class")
        && config.getString(plugin + ".class").equals(kind.getName())) {
      Path directory = Path.of(config.getString(plugin + ".directory"));
      disks.add(JournalDirectory.open(system, directory));
    }
  }

  /** The path of the quarantined files, if there are any. */
  @Override
  public Optional<String> place() throws IOException {
    for (String name : names()) {
      for (Disk disk : disks) {
        if (disk.hasDirectory(name)) {
          return Optional.of(Path.of(disk.place(), name).toString());
        }
      }
    }
    return Optional.empty();
  }

  /**
   * Quarantines the files, unless that is done, and notes that the log is being discarded.
   * Completes when both are durable; nothing may be deleted before.
   */
  @Override
  public CompletionStage<Void> keep() throws IOException {
    return isBeingDiscarded()
        ? force() // the note may not have been synced by its writer
        : keepAs(names().getFirst());
  }

  /** Fails if too many logs are quarantined already. */
  @Override
  public CompletionStage<Void> keepBesideEarlier() throws IOException {
    if (isBeingDiscarded()) {
      return force();
    }
    for (String name : names()) {
      if (!has(name)) {
        return keepAs(name);
      }
    }
    throw new IOException(
        "%d damaged logs are in quarantine already, such as %s: move them away"
            .formatted(MAX_LOGS, place().orElse("")));
  }

  private CompletionStage<Void> keepAs(String name) throws IOException {
    List<Disk> added = new ArrayList<>();
    try {
      for (Disk disk : disks) {
        if (!disk.hasDirectory(name)) {
          disk.linkInto(wanted(disk), name);
          added.add(disk);
        }
      }
      makeNote();
    } catch (IOException e) {
      undo(name, added, e);
      throw e;
    }
    return force()
        .exceptionallyCompose(failure -> {
          undo(name, added, failure);
          return CompletableFuture.failedFuture(failure);
        });
  }

  /** The new names may not be durable, so the next attempt creates them again. */
  private void undo(String name, List<Disk> added, Throwable failure) {
    try {
      discard(note());
      for (Disk disk : added) {
        disk.deleteDirectory(name);
      }
    } catch (IOException e) {
      failure.addSuppressed(e);
    }
  }

  /**
   * Whether deletion of the log has begun and no new log has started yet. What is left may look
   * like a whole log and be an outdated one, so it must not be read.
   */
  @Override
  public boolean isBeingDiscarded() throws IOException {
    return has(note());
  }

  private boolean has(String subdirectory) throws IOException {
    for (Disk disk : disks) {
      if (disk.hasDirectory(subdirectory)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Removes the note, since a new log has started; completes when that is durable. If that fails,
   * the note is created again. Otherwise a power failure could bring it back, and the new log would
   * be discarded.
   */
  @Override
  public CompletionStage<Void> markReplaced() throws IOException {
    discard(note());
    return force()
        .exceptionallyCompose(failure -> {
          try {
            makeNote();
          } catch (IOException e) {
            failure.addSuppressed(e);
          }
          return CompletableFuture.failedFuture(failure);
        });
  }

  /** Deletes the quarantined files; completes when that is durable. */
  @Override
  public CompletionStage<Void> dispose() throws IOException {
    for (String name : names()) {
      if (has(name)) {
        discard(name);
      }
    }
    return force();
  }

  @Override
  public boolean keepsCopy() {
    return true;
  }

  private void discard(String subdirectory) throws IOException {
    for (Disk disk : disks) {
      disk.deleteDirectory(subdirectory);
    }
  }

  private CompletionStage<Void> force() {
    CompletionStage<Void> forced = CompletableFuture.completedFuture(null);
    for (Disk disk : disks) {
      forced = forced.thenCompose(_ -> disk.forceNames());
    }
    return forced;
  }

  private void makeNote() throws IOException {
    for (Disk disk : disks) {
      disk.linkInto(wanted(disk).stream().limit(1).toList(), note());
    }
  }

  private List<String> wanted(Disk disk) throws IOException {
    return disk.list().stream().filter(this::isWanted).toList();
  }

  private boolean isWanted(String file) {
    return SegmentName.isSegment(file)
        || SnapshotName.parse(file).filter(name -> name.owner().equals(owner)).isPresent();
  }

  /** An owner has no hyphen, so these are not the names of another log. */
  List<String> names() {
    return IntStream.rangeClosed(1, MAX_LOGS)
        .mapToObj(number -> PREFIX + owner + (number == 1 ? "" : "-" + number))
        .toList();
  }

  /** The note is a directory with a link to one file. */
  private String note() {
    return NOTE + owner;
  }
}
