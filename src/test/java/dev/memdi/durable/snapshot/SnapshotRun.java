package dev.memdi.durable.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.durable.disk.Disk;
import dev.memdi.durable.journal.Chunked;
import dev.memdi.durable.journal.Pace;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionException;

/** Snapshots to save and load, and the work on them driven to its end without an actor. */
final class SnapshotRun {
  static final SnapshotSettings SETTINGS = new SnapshotSettings(Path.of("data"), 1, 200, 0, false);

  static final SnapshotFiles.Range ALL =
      new SnapshotFiles.Range(0, Long.MAX_VALUE, 0, Long.MAX_VALUE);

  /** Records all events. */
  static final class Heard implements SnapshotListener {
    final List<SnapshotProgress> progress = new ArrayList<>();
    final List<SnapshotDamagedException> passedOver = new ArrayList<>();
    final List<Long> savedBytes = new ArrayList<>();

    @Override
    public void saved(SnapshotHeader about, long bytes, Duration took) {
      savedBytes.add(bytes);
    }

    @Override
    public void progress(SnapshotProgress said) {
      progress.add(said);
    }

    @Override
    public void passedOver(SnapshotDamagedException damage) {
      passedOver.add(damage);
    }
  }

  /** Chunks of which every second one can be compressed. */
  record Sample(long sequenceNr, int chunks, int chunkBytes) implements Chunked.Chunks {
    static final String ID = "Shard|7";

    SnapshotHeader.WithHead snapshot() {
      var about =
          new SnapshotHeader(
              ID,
              sequenceNr,
              1_000 + sequenceNr,
              new SnapshotHeader.Form(42, "head-1"),
              Optional.of(chunks),
              Optional.empty());
      return new SnapshotHeader.WithHead(about, Bytes.utf8("head of " + sequenceNr));
    }

    @Override
    public int count() {
      return chunks;
    }

    @Override
    public Bytes chunk(int number) {
      byte[] bytes = new byte[chunkBytes];
      if (number % 2 == 0) {
        new SplittableRandom(sequenceNr * 1000 + number).nextBytes(bytes);
      }
      return Bytes.wrap(bytes);
    }

    @Override
    public void release() {}

    SnapshotSave save(Disk disk) {
      return save(disk, SETTINGS, new Heard());
    }

    SnapshotSave save(Disk disk, SnapshotSettings settings, SnapshotListener listener) {
      return new SnapshotSave(disk, snapshot(), Optional.of(this), settings, listener, Pace.full());
    }

    void assertSame(SnapshotLoad.Content content) {
      assertThat(content.snapshot()).isEqualTo(snapshot());
      Chunked.Chunks loaded = content.chunks().orElseThrow();
      assertThat(loaded.count()).isEqualTo(chunks);
      for (int i = 0; i < chunks; i++) {
        assertThat(loaded.chunk(i)).isEqualTo(chunk(i));
      }
    }
  }

  private SnapshotRun() {}

  static Optional<SnapshotLoad.Content> load(Disk disk) throws IOException {
    return load(disk, SETTINGS, new Heard());
  }

  static Optional<SnapshotLoad.Content> load(
      Disk disk, SnapshotSettings settings, SnapshotListener listener) throws IOException {
    return finish(new SnapshotLoad(new SnapshotFiles(disk), Sample.ID, ALL, settings, listener));
  }

  /** To the end, or to the failure, as the plugin does it. */
  static <T> T finish(SnapshotWork<T> work) throws IOException {
    return finish(work, Integer.MAX_VALUE).orElseThrow();
  }

  /** Runs up to that number of slices; empty if they were too few. */
  static <T> Optional<T> finish(SnapshotWork<T> work, int slices) throws IOException {
    try {
      for (int i = 0; i < slices; i++) {
        switch (work.step()) {
          case SnapshotWork.More<T>() -> {}
          case SnapshotWork.Wait<T>(var stage) -> stage.toCompletableFuture().join();
          case SnapshotWork.Done<T>(T result) -> {
            return Optional.of(result);
          }
        }
      }
      return Optional.empty();
    } catch (CompletionException e) {
      work.abandon(e.getCause());
      throw new IOException(e.getCause());
    } catch (IOException | RuntimeException e) {
      work.abandon(e);
      throw e;
    }
  }
}
