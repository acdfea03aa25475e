package dev.memdi.catalog.command;

import dev.memdi.api.Clock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** The time at which an operator's command has to end. All steps of the command share it. */
record Deadline(Clock clock, long nanos) {
  private static final Duration SHORTEST = Duration.ofMillis(1);
  private static final Duration PAUSE = Duration.ofMillis(50);

  static Deadline after(Duration timeout, Clock clock) {
    return new Deadline(clock, clock.nanos() + timeout.toNanos());
  }

  /** The timeout for the next step. It is always positive, as that of a request must be. */
  Duration left() {
    return Duration.ofNanos(Math.max(SHORTEST.toNanos(), nanos - clock.nanos()));
  }

  /** The timeout for a step that the command can do without. */
  Duration leftUpTo(Duration max) {
    Duration left = left();
    return left.compareTo(max) < 0 ? left : max;
  }

  /** Whether the time is too short for another attempt. */
  boolean isNear() {
    return left().compareTo(PAUSE) <= 0;
  }

  /** Makes another attempt after a short pause. */
  static <T> CompletionStage<T> again(Supplier<CompletionStage<T>> attempt) {
    return CompletableFuture.runAsync(
            () -> {},
            CompletableFuture.delayedExecutor(
                PAUSE.toMillis(), TimeUnit.MILLISECONDS, Thread::startVirtualThread))
        .thenCompose(_ -> attempt.get());
  }

  /** Repeats a check until it passes. Returns false if the time is up before. */
  CompletionStage<Boolean> poll(Supplier<CompletionStage<Boolean>> check) {
    return check
        .get()
        .thenCompose(passed ->
            passed || isNear()
                ? CompletableFuture.completedFuture(passed)
                : again(() -> poll(check)));
  }
}
