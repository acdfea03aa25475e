package dev.memdi.durable.snapshot;

import static java.util.Objects.requireNonNull;

import dev.memdi.durable.disk.Disk;
import dev.memdi.durable.disk.DiskFile;
import dev.memdi.durable.disk.SnapshotName;
import dev.memdi.durable.journal.Chunked;
import dev.memdi.durable.journal.Pace;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Saves one snapshot: writes it to a temporary file, syncs it, reads it back, and only then gives
 * it its final name. So at every moment the disk holds all of it under that name, or nothing.
 */
final class SnapshotSave implements SnapshotWork<SnapshotName> {
  private enum Stage {
    CREATE,
    WRITE,
    VERIFY,
    NAME,
    NAMED
  }

  private final Disk disk;
  private final SnapshotHeader.WithHead snapshot;
  private final Optional<Chunked.Chunks> chunks;
  private final SnapshotSettings settings;
  private final SnapshotListener listener;
  private final Pace pace;
  private final SnapshotName name;
  private final SnapshotProgress.Tenths saving;
  private final SnapshotProgress.Tenths verifying;

  private final long begunAt = System.nanoTime(); // only for the log
  private Stage stage = Stage.CREATE;
  private boolean created;
  private @Nullable DiskFile file;
  private @Nullable SnapshotWriter writer;
  private @Nullable SnapshotReader reader;
  private int nextChunk;
  private long size;

  SnapshotSave(
      Disk disk,
      SnapshotHeader.WithHead snapshot,
      Optional<Chunked.Chunks> chunks,
      SnapshotSettings settings,
      SnapshotListener listener,
      Pace pace) {
    this.listener = listener;
    this.pace = chunks.filter(Chunked.Chunks::isAwaited).isPresent() ? Pace.full() : pace;
    this.disk = disk;
    this.snapshot = snapshot;
    this.chunks = chunks;
    this.settings = settings;
    SnapshotHeader about = snapshot.about();
    this.name = about.name();
    String id = about.persistenceId();
    this.saving =
        new SnapshotProgress.Tenths(
            listener, SnapshotProgress.Phase.SAVING, id, about.sequenceNr());
    this.verifying =
        new SnapshotProgress.Tenths(
            listener, SnapshotProgress.Phase.VERIFYING, id, about.sequenceNr());
  }

  @Override
  public Next<SnapshotName> step() throws IOException {
    return switch (stage) {
      case CREATE -> create();
      case WRITE -> write(requireNonNull(file), requireNonNull(writer));
      case VERIFY -> verify(requireNonNull(file));
      case NAME -> giveName();
      case NAMED -> {
        listener.saved(snapshot.about(), size, Duration.ofNanos(System.nanoTime() - begunAt));
        yield new Done<>(name);
      }
    };
  }

  private Next<SnapshotName> create() throws IOException {
    keepSpaceFree();
    disk.delete(name.unfinishedFile()); // left by an attempt that could not be cleaned up
    file = disk.create(name.unfinishedFile(), 0);
    created = true;
    writer = new SnapshotWriter(file, settings.compressionLevel());
    writer.begin(snapshot);
    stage = Stage.WRITE;
    return new More<>();
  }

  private Next<SnapshotName> write(DiskFile open, SnapshotWriter to) throws IOException {
    keepSpaceFree();
    int count = snapshot.about().chunks().orElse(0);
    boolean pauses = false;
    long before = to.position();
    for (long end = before + settings.sliceBytes();
        chunks.isPresent() && nextChunk < count && to.position() < end && !pauses;
        nextChunk++) {
      pauses = pace.pausesAfter(to.chunk(chunks.get(), nextChunk));
      saving.at(nextChunk + 1, count, to.position());
    }
    listener.wrote(to.position() - before);
    if (nextChunk < count) {
      // Syncs piece by piece: a single fsync at the end would block the journal's own for long.
      return new Wait<>(pauses ? open.force().thenCompose(_ -> pace.pause()) : open.force());
    }
    to.end();
    size = to.position();
    writer = null; // its buffer has grown to the largest chunk
    saving.at(1, 1, to.position());
    stage = Stage.VERIFY;
    return new Wait<>(open.force());
  }

  /**
   * Fails if the disk is almost full. A snapshot can wait, but the log on the same disk can't, and
   * the node fails without space for it.
   */
  private void keepSpaceFree() throws IOException {
    long usable = disk.usableBytes();
    if (usable < settings.keepFree()) {
      throw new IOException(
          "no space for the snapshot %s: %d bytes are left on %s, and %d have to stay free"
              .formatted(name.file(), usable, disk.place(), settings.keepFree()));
    }
  }

  private Next<SnapshotName> verify(DiskFile open) throws IOException {
    SnapshotReader from = reader;
    if (from == null) {
      from = new SnapshotReader(open, true);
      reader = from;
    }
    long end = from.position() + settings.sliceBytes();
    while (from.position() < end) {
      long before = from.position();
      if (!from.readOn()) {
        stage = Stage.NAME;
        reader = null;
        break;
      }
      verifying.at(from.position(), from.size(), from.position());
      if (pace.pausesAfter(from.position() - before)) {
        return new Wait<>(pace.pause());
      }
    }
    return new More<>();
  }

  private Next<SnapshotName> giveName() throws IOException {
    requireNonNull(file).close();
    file = null;
    disk.rename(name.unfinishedFile(), name.file());
    stage = Stage.NAMED;
    return new Wait<>(disk.forceNames());
  }

  @Override
  public void abandon(Throwable reason) {
    try {
      if (file != null) {
        file.close();
      }
      if (stage == Stage.NAMED) {
        // The file is complete, but its name may not be durable. The request fails, so the snapshot
        // must not turn up later.
        disk.delete(name.file());
      } else if (created) {
        disk.delete(name.unfinishedFile());
      }
    } catch (IOException e) {
      reason.addSuppressed(e);
    }
  }
}
