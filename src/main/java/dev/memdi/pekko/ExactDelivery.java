package dev.memdi.pekko;

import dev.memdi.api.Bytes;
import dev.memdi.api.jdk.Failures;
import dev.memdi.pekko.ProjectionAttempt.Step;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Commits a handler's writes exactly once. A <i>group</i> is what the handler gets in one call.
 *
 * <p>Without a failure, the handler gets each group once, and calls never overlap. A call waits
 * until all earlier writes have committed, unless the handler is write-only: then waiting groups
 * share a commit. If a shared commit fails, its halves are tried with the same writes, so the
 * recovery strategy applies only to the group at fault. Calls of {@link #deliver} never overlap.
 */
final class ExactDelivery<E> {
  private static final Logger LOG = LoggerFactory.getLogger(ExactDelivery.class);
  private static final CompletionStage<Done> DONE = CompletableFuture.completedStage(Done.done());

  /** A commit with more bytes of commands takes no further group. */
  private static final int MAX_BYTES = 256 << 10;

  /** Nor does one that has waited this long, so that a slow handler's writes become visible. */
  private static final long MAX_NANOS = Duration.ofMillis(100).toNanos();

  /** A call of the handler. Its writes are complete when its result is. */
  private record Call<E>(
      List<Step<E>> group, CompletableFuture<Done> result, HandlerWrites writes) {}

  private final ProjectionAttempt<E> attempt;
  private final MemdiProjection.WritingHandler<List<E>> handler;
  private final boolean isWriteOnly;
  private final LongSupplier nanoTime;
  private final List<Call<E>> ready = new ArrayList<>(); // for the next commit
  private long readyBytes;
  private long readySince;

  ExactDelivery(
      ProjectionAttempt<E> attempt,
      MemdiProjection.WritingHandler<List<E>> handler,
      boolean isWriteOnly,
      LongSupplier nanoTime) {
    this.attempt = attempt;
    this.handler = handler;
    this.isWriteOnly = isWriteOnly;
    this.nanoTime = nanoTime;
  }

  /** After a stop, the groups that the handler has not got yet stay for the next start. */
  CompletionStage<Done> deliver(List<List<Step<E>>> groups) {
    Deque<List<Step<E>>> waiting = new ArrayDeque<>(groups);
    if (attempt.stored().done() > 0 && waiting.getFirst().size() > 1) {
      List<Step<E>> first = waiting.removeFirst(); // see withoutDone
      waiting.addFirst(first.subList(1, first.size()));
      waiting.addFirst(first.subList(0, 1));
    }
    return deliverRest(waiting);
  }

  private CompletionStage<Done> deliverRest(Deque<List<Step<E>>> waiting) {
    while (!waiting.isEmpty() && !attempt.isStopped.getAsBoolean()) {
      List<Step<E>> group = waiting.removeFirst();
      group.forEach(step -> attempt.observer.beforeProcess(attempt.id, step.envelope()));
      readySince = ready.isEmpty() ? nanoTime.getAsLong() : readySince;
      Call<E> call = call(group);
      // the next call must not run on the thread that completes this one, such as an event loop
      CompletionStage<Done> next =
          call.result.isDone()
              ? accept(call)
              : call.result
                  .handleAsync((done, failure) -> call, attempt.executor())
                  .thenCompose(this::accept);
      if (next.toCompletableFuture().state() != Future.State.SUCCESS) {
        return next.thenCompose(done -> deliverRest(waiting));
      }
    }
    return commitReady();
  }

  /** Takes a call that has ended. The stage completes when the next may follow. */
  private CompletionStage<Done> accept(Call<E> call) {
    if (call.result.isCompletedExceptionally() || attempt.stored().done() > 0) {
      return commitReady().thenCompose(done -> commitAlone(call));
    }
    List<List<Bytes>> writes = call.writes.commands();
    ready.add(call);
    readyBytes += writes.stream().flatMap(List::stream).mapToLong(Bytes::length).sum();
    boolean isFull = readyBytes >= MAX_BYTES || nanoTime.getAsLong() - readySince >= MAX_NANOS;
    return isFull || (!isWriteOnly && !writes.isEmpty()) ? commitReady() : DONE;
  }

  private Call<E> call(List<Step<E>> group) {
    HandlerWrites writes = new HandlerWrites(attempt.offsetKey());
    List<E> envelopes = group.stream().map(Step::envelope).toList();
    CompletionStage<Done> result =
        HandlerRecovery.call(() -> handler.process(envelopes, writes).toCompletableFuture());
    return new Call<>(group, result.toCompletableFuture(), writes);
  }

  private CompletionStage<Done> commitReady() {
    List<Call<E>> calls = List.copyOf(ready);
    ready.clear();
    readyBytes = 0;
    return commit(calls);
  }

  private CompletionStage<Done> commit(List<Call<E>> calls) {
    if (calls.size() <= 1) {
      return calls.isEmpty() ? DONE : commitAlone(calls.getFirst());
    }
    List<Step<E>> steps = calls.stream().flatMap(call -> call.group.stream()).toList();
    return attempt
        .commit(steps, calls.stream().flatMap(call -> call.writes.commands().stream()).toList())
        .handle((done, failure) -> {
          if (failure == null) {
            calls.forEach(call -> report(call.group));
            return DONE;
          } else if (!OffsetStore.mayPassInParts(Failures.causeOf(failure))) {
            return CompletableFuture.<Done>failedStage(failure);
          }
          int half = calls.size() / 2;
          return commit(calls.subList(0, half))
              .thenCompose(committed -> commit(calls.subList(half, calls.size())));
        })
        .thenCompose(stage -> stage);
  }

  private CompletionStage<Done> commitAlone(Call<E> first) {
    List<Step<E>> group = first.group;
    AtomicReference<@Nullable Call<E>> unused = new AtomicReference<>(first);
    return attempt
        .recovering(
            group,
            () -> {
              Call<E> call =
                  Objects.requireNonNullElseGet(unused.getAndSet(null), () -> call(group));
              return call.result.thenCompose(
                  done -> attempt.commit(group, withoutDone(group, call.writes.commands())));
            })
        .thenCompose(isDone -> isDone ? DONE : attempt.commit(group, List.of()))
        .thenApply(done -> {
          report(group);
          return done;
        });
  }

  /** Release 0.5.0 may have committed the first commands of the first envelope. */
  private List<List<Bytes>> withoutDone(List<Step<E>> group, List<List<Bytes>> writes) {
    OffsetStore.State stored = attempt.stored();
    if (stored.done() == 0 || !stored.next().equals(group.getFirst().progress().offset())) {
      return writes;
    }
    LOG.warn(
        "{}: memdi 0.5.0 has run the first {} of its commands, so only the rest run now. If the"
            + " handler now gives other commands in their place, rebuild the projection",
        attempt.describe(group),
        stored.done());
    return writes.subList(Math.min(stored.done(), writes.size()), writes.size());
  }

  private void report(List<Step<E>> group) {
    group.forEach(step -> attempt.observer.afterProcess(attempt.id, step.envelope()));
    attempt.observer.offsetProgress(attempt.id, group.getLast().envelope());
  }
}
