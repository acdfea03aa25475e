package dev.memdi.pekko;

import dev.memdi.RefusedException;
import dev.memdi.Streams;
import dev.memdi.UnknownOutcomeException;
import dev.memdi.Wait;
import dev.memdi.api.Refusal;
import dev.memdi.api.jdk.Failures;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;

/**
 * Reads a stream page by page, and only on demand. A page shrinks while it is too large for a
 * reply. A cursor that waits for new entries also outlasts a failover, and fails after a minute
 * without an answer.
 */
abstract class StreamCursor {
  /** How long one read waits for an entry. An entry ends the wait at once. */
  static final Duration WAIT = Duration.ofSeconds(30);

  private static final Duration MAX_OUTAGE = Duration.ofMinutes(1);
  private static final int MAX_PAGE = 256;
  private static final Executor AFTER_PAUSE =
      CompletableFuture.delayedExecutor(250, TimeUnit.MILLISECONDS, Thread::startVirtualThread);

  /** Whether it waits for new entries. */
  final boolean live;

  private OptionalLong failingSince = OptionalLong.empty();
  private int page = MAX_PAGE;
  private volatile @Nullable Wait<?> waiting;
  private volatile boolean closed;

  StreamCursor(boolean live) {
    this.live = live;
  }

  /** The next entries, perhaps none; empty at the end. Calls never overlap. */
  abstract CompletionStage<Optional<List<Streams.Entry>>> read(int limit);

  static Source<Streams.Entry, NotUsed> entries(
      Supplier<CompletionStage<? extends StreamCursor>> open) {
    return Source.<List<Streams.Entry>, StreamCursor>unfoldResourceAsync(
            () -> open.get().thenApply(cursor -> cursor), StreamCursor::next, StreamCursor::close)
        .mapConcat(page -> page);
  }

  /** Lets the end of the stream cancel that wait. */
  final CompletionStage<List<Streams.Entry>> await(Wait<List<Streams.Entry>> wait) {
    waiting = wait;
    if (closed) {
      wait.cancel();
    }
    return wait.result();
  }

  /** A read has failed, and will be retried. It may have been done. */
  void failed() {}

  private CompletionStage<Optional<List<Streams.Entry>>> next() {
    return read(page)
        .thenApply(entries -> {
          failingSince = OptionalLong.empty();
          return entries;
        })
        .exceptionallyCompose(failure -> {
          Throwable cause = Failures.causeOf(failure);
          Refusal refusal = cause instanceof RefusedException refused ? refused.refusal() : null;
          if (refusal instanceof Refusal.TooLarge && page > 1) {
            page = Math.ceilDiv(page, 4);
            return next();
          }
          boolean isTransient =
              cause instanceof UnknownOutcomeException
                  || refusal instanceof Refusal.Unavailable
                  || refusal instanceof Refusal.Busy;
          long since = failingSince.orElseGet(System::nanoTime);
          failingSince = OptionalLong.of(since);
          if (!live || !isTransient || System.nanoTime() - since > MAX_OUTAGE.toNanos()) {
            return CompletableFuture.failedStage(cause);
          }
          failed();
          return CompletableFuture.supplyAsync(() -> Optional.of(List.of()), AFTER_PAUSE);
        });
  }

  private CompletionStage<Done> close() {
    closed = true;
    Wait<?> wait = waiting;
    if (wait != null) {
      wait.cancel();
    }
    return CompletableFuture.completedStage(Done.getInstance());
  }
}
