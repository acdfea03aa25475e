package dev.memdi.pekko;

import dev.memdi.api.Bytes;
import dev.memdi.api.jdk.Failures;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.apache.pekko.Done;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.StatusObserver;

/**
 * Recovers and commits the envelopes of a projection until its next restart. Commits never overlap.
 */
final class ProjectionAttempt<E> {
  /** An envelope, and the progress after it. */
  record Step<E>(E envelope, OffsetStore.Progress progress) {}

  /** A failure that is not the handler's. Only a new read can tell whether the write was done. */
  static final class CommitFailedException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    CommitFailedException(String message, Throwable cause) {
      super(message, cause);
    }
  }

  final StatusObserver<E> observer;
  final ProjectionId id;
  final BooleanSupplier isStopped;
  private final OffsetStore offsets;
  private final HandlerRecovery recovery;
  private volatile OffsetStore.State stored;

  ProjectionAttempt(
      ProjectionId id,
      StatusObserver<E> observer,
      HandlerRecovery recovery,
      BooleanSupplier isStopped,
      OffsetStore offsets,
      OffsetStore.State stored) {
    this.id = id;
    this.observer = observer;
    this.recovery = recovery;
    this.isStopped = isStopped;
    this.offsets = offsets;
    this.stored = stored;
  }

  OffsetStore.State stored() {
    return stored;
  }

  Bytes offsetKey() {
    return offsets.key();
  }

  Executor executor() {
    return recovery.executor();
  }

  /** Applies the recovery strategy to the work for a group. Returns false if it was skipped. */
  CompletionStage<Boolean> recovering(List<Step<E>> group, Callable<CompletionStage<Done>> work) {
    return recovery.run(
        () -> work.call().thenApply(done -> true),
        false,
        isStopped,
        () -> describe(group),
        (cause, how) -> observer.error(id, group.getFirst().envelope, cause, how));
  }

  /** Stores the offset after the steps, together with the writes. */
  CompletionStage<Done> commit(List<Step<E>> steps, List<List<Bytes>> writes) {
    OffsetStore.Progress next = steps.getLast().progress;
    return offsets
        .advance(stored, next, writes)
        .thenApply(reply -> {
          stored = OffsetStore.State.at(next.offset());
          return Done.done();
        })
        .exceptionallyCompose(failure -> {
          Throwable cause = Failures.causeOf(failure);
          String message = describe(steps) + ": " + cause.getMessage();
          return CompletableFuture.failedStage(
              cause instanceof OffsetStore.BadCommandException
                  ? new OffsetStore.BadCommandException(message)
                  : new CommitFailedException(message, cause));
        });
  }

  String describe(List<Step<E>> steps) {
    String first = steps.getFirst().progress.position();
    String last = steps.getLast().progress.position();
    return "projection %s at %s"
        .formatted(
            id.id(), first.equals(last) ? "offset " + last : "offsets " + first + " to " + last);
  }
}
