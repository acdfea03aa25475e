package dev.memdi.durable.snapshot;

import java.io.IOException;
import java.util.concurrent.CompletionStage;

/** A task of the snapshot store, executed in slices so that other tasks get their turn. */
interface SnapshotWork<T> {
  /** The result of a slice. */
  sealed interface Next<T> {}

  /** Another slice follows. */
  record More<T>() implements Next<T> {}

  /** Another slice follows when the stage completes; none if it fails. */
  record Wait<T>(CompletionStage<Void> stage) implements Next<T> {}

  /** The task is done. */
  record Done<T>(T result) implements Next<T> {}

  /** Executes one slice. After an exception there are no more. */
  Next<T> step() throws IOException;

  /**
   * Cleans up after a task that failed or was stopped. Failures of the cleanup are added to the
   * reason.
   */
  void abandon(Throwable reason);
}
