package dev.memdi.durable.snapshot;

import static java.util.Objects.requireNonNull;

import dev.memdi.durable.disk.DiskFile;
import dev.memdi.durable.disk.SnapshotName;
import dev.memdi.durable.journal.Chunked;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Finds the newest snapshot in a range and verifies all of it. By default a damaged snapshot is an
 * error. An older one would lack the events that were deleted because the newer one contained them.
 * Only if the settings allow it is the next older snapshot tried.
 */
final class SnapshotLoad implements SnapshotWork<Optional<SnapshotLoad.Content>> {
  /** A loaded snapshot: its head as bytes, and its chunks, which are still on disk. */
  record Content(SnapshotHeader.WithHead snapshot, Optional<Chunked.Chunks> chunks) {}

  private final SnapshotFiles files;
  private final String persistenceId;
  private final SnapshotFiles.Range range;
  private final SnapshotSettings settings;
  private final SnapshotListener listener;

  /** Newest first; null until the directory was listed. */
  private @Nullable Deque<SnapshotName> candidates;

  private @Nullable DiskFile file;
  private @Nullable SnapshotReader reader;
  private SnapshotProgress.@Nullable Tenths tenths;
  private @Nullable SnapshotDamagedException firstDamage;

  SnapshotLoad(
      SnapshotFiles files,
      String persistenceId,
      SnapshotFiles.Range range,
      SnapshotSettings settings,
      SnapshotListener listener) {
    this.files = files;
    this.persistenceId = persistenceId;
    this.range = range;
    this.settings = settings;
    this.listener = listener;
  }

  @Override
  public Next<Optional<Content>> step() throws IOException {
    if (candidates == null) {
      candidates = new ArrayDeque<>(files.of(persistenceId, range).reversed());
    }
    try {
      return file == null ? next(candidates) : read(file);
    } catch (SnapshotDamagedException e) {
      if (!settings.passOverDamage() || candidates.isEmpty()) {
        throw firstDamage == null ? e : firstDamage;
      }
      firstDamage = firstDamage == null ? e : firstDamage;
      close();
      listener.passedOver(e);
      return new More<>();
    }
  }

  private Next<Optional<Content>> next(Deque<SnapshotName> left) throws IOException {
    if (left.isEmpty()) {
      return new Done<>(Optional.empty());
    }
    SnapshotName name = left.removeFirst();
    file = files.disk().open(name.file());
    reader = new SnapshotReader(file, false);
    tenths =
        new SnapshotProgress.Tenths(
            listener, SnapshotProgress.Phase.LOADING, persistenceId, name.sequenceNr());
    return new More<>();
  }

  private Next<Optional<Content>> read(DiskFile open) throws IOException {
    SnapshotReader from = requireNonNull(reader);
    SnapshotProgress.Tenths progress = requireNonNull(tenths);
    long end = from.position() + settings.sliceBytes();
    while (from.position() < end) {
      if (!from.readOn()) {
        return new Done<>(Optional.of(finish(open, from)));
      }
      progress.at(from.position(), from.size(), from.position());
    }
    return new More<>();
  }

  private Content finish(DiskFile open, SnapshotReader from) throws IOException {
    SnapshotHeader.WithHead snapshot = from.snapshot();
    if (!snapshot.about().persistenceId().equals(persistenceId)) {
      throw new SnapshotDamagedException(
          open.name(), SnapshotWriter.PREFIX, "it is of " + snapshot.about().persistenceId());
    }
    if (snapshot.about().chunks().orElse(0) > 0) {
      file = null; // the chunks own it now
      return new Content(
          snapshot, Optional.of(new SnapshotChunks(files.disk(), open, from.chunkOffsets())));
    }
    close();
    return new Content(
        snapshot, snapshot.about().chunks().map(none -> new ChunkedSerializer.Listed(List.of())));
  }

  @Override
  public void abandon(Throwable reason) {
    try {
      close();
    } catch (IOException e) {
      reason.addSuppressed(e);
    }
  }

  private void close() throws IOException {
    DiskFile open = file;
    file = null;
    if (open != null) {
      open.close();
    }
  }
}
