package dev.memdi.durable.disk;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Frees the space of deleted files in steps, in the background. Freeing a large file at once delays
 * every fsync on its disk. Thread-safe.
 */
final class SpaceReclaimer {
  static final long STEP_BYTES = 4 << 20;

  /** Each waiting file takes a descriptor. */
  static final int MAX_WAITING = 256;

  private final Supplier<CompletionStage<Boolean>> forceDeletions;
  private final Executor afterPause;
  private final Deque<DeletedFile> waiting = new ArrayDeque<>();

  /**
   * @param forceDeletions syncs the directory, and returns whether all deletions are durable
   * @param afterPause runs a step, on a thread that may block
   */
  SpaceReclaimer(Supplier<CompletionStage<Boolean>> forceDeletions, Executor afterPause) {
    this.forceDeletions = forceDeletions;
    this.afterPause = afterPause;
  }

  synchronized void add(DeletedFile file) {
    if (waiting.size() == MAX_WAITING) {
      file.close();
      return;
    }
    waiting.add(file);
    if (waiting.size() == 1) {
      begin(file);
    }
  }

  /** If a crash could bring back the file's name, recovery would find a truncated file. */
  private void begin(DeletedFile file) {
    afterPause.execute(() ->
        CompletableFuture.completedStage(file)
            .thenCompose(_ -> forceDeletions.get())
            .whenComplete((isDurable, failure) -> step(file, failure == null && isDurable)));
  }

  private void step(DeletedFile file, boolean isDurable) {
    boolean continues = false;
    try {
      continues = isDurable && file.shrink(STEP_BYTES);
    } finally { // after an exception, the waiting files would keep their space for ever
      if (continues) {
        afterPause.execute(() -> step(file, true));
      } else {
        file.close();
        next();
      }
    }
  }

  private synchronized void next() {
    waiting.poll();
    if (!waiting.isEmpty()) {
      begin(waiting.element());
    }
  }

  /** Frees all remaining space at once. */
  synchronized void close() {
    waiting.forEach(DeletedFile::close);
    waiting.clear();
  }
}
