package dev.memdi.pekko;

import dev.memdi.api.Bytes;
import dev.memdi.api.jdk.Failures;
import dev.memdi.api.jdk.RequestProbe;
import dev.memdi.pekko.ProjectionAttempt.Step;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Commits a handler's writes exactly once. A <i>group</i> is what the handler gets in one call.
 *
 * <p>Waiting groups share a commit, so the handler is called before the writes of earlier groups
 * are visible. That is wrong for a handler that reads them. Such a call therefore counts only if it
 * was <i>fast</i>: it returned too soon for a round trip of any client. Otherwise it is repeated
 * after their commit. Once a call has used the Java API or returned an incomplete stage, each call
 * waits for all earlier commits. If a shared commit fails, its halves are tried, so the recovery
 * strategy applies only to the group at fault. Calls of {@link #deliver} never overlap.
 */
final class ExactDelivery<E> {
  private static final Logger LOG = LoggerFactory.getLogger(ExactDelivery.class);
  private static final CompletionStage<Done> DONE = CompletableFuture.completedStage(Done.done());

  /** A commit with more bytes of commands takes no further group. */
  private static final int MAX_BYTES = 256 << 10;

  /** After this many repeated calls, none runs ahead of a commit until one is fast again. */
  private static final int MAX_REPEATS = 3;

  /** A call of the handler. Its writes are complete when its result is. */
  private record Call<E>(
      List<Step<E>> group,
      CompletableFuture<Done> result,
      List<List<Bytes>> writes,
      boolean isFast) {}

  private final ProjectionAttempt<E> attempt;
  private final MemdiProjection.WritingHandler<List<E>> handler;
  private final long fastNanos;
  private final LongSupplier nanoTime;
  private boolean mayRead;
  private int repeatsLeft;

  ExactDelivery(
      ProjectionAttempt<E> attempt,
      MemdiProjection.WritingHandler<List<E>> handler,
      Duration fastTime,
      LongSupplier nanoTime) {
    this.attempt = attempt;
    this.handler = handler;
    this.fastNanos = fastTime.toNanos();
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
    return deliverRest(waiting, false);
  }

  /** The first call follows all commits, so it may be slow, as it often is after a wake-up. */
  private CompletionStage<Done> deliverRest(Deque<List<Step<E>>> waiting, boolean isRepeat) {
    List<Call<E>> ready = new ArrayList<>();
    long bytes = 0;
    while (isRepeat || (!waiting.isEmpty() && !attempt.isStopped.getAsBoolean())) {
      List<Step<E>> group = waiting.removeFirst();
      if (!isRepeat) {
        group.forEach(step -> attempt.observer.beforeProcess(attempt.id, step.envelope()));
      }
      isRepeat = false;
      Call<E> call = call(group);
      if (!call.isFast && !ready.isEmpty()) {
        repeatsLeft--;
        waiting.addFirst(group);
        return commit(ready)
            .thenCompose(done -> call.result.handle((result, failure) -> done))
            .thenCompose(done -> deliverRest(waiting, true));
      } else if (mayRead || call.result.isCompletedExceptionally() || attempt.stored().done() > 0) {
        return commit(ready)
            .thenCompose(done -> commitAlone(call))
            .thenCompose(done -> deliverRest(waiting, false));
      }
      ready.add(call);
      bytes += call.writes.stream().flatMap(List::stream).mapToLong(Bytes::length).sum();
      if (bytes >= MAX_BYTES || repeatsLeft == 0) {
        break;
      }
    }
    return ready.isEmpty() ? DONE : commit(ready).thenCompose(done -> deliverRest(waiting, false));
  }

  private Call<E> call(List<Step<E>> group) {
    List<List<Bytes>> writes = Collections.synchronizedList(new ArrayList<>());
    List<E> envelopes = group.stream().map(Step::envelope).toList();
    try (RequestProbe probe = RequestProbe.open()) {
      MemdiProjection.Writes collector = command -> writes.add(wordsOf(command));
      long start = nanoTime.getAsLong();
      CompletableFuture<Done> result =
          HandlerRecovery.call(() -> handler.process(envelopes, collector).toCompletableFuture())
              .toCompletableFuture();
      mayRead |= probe.sawRequest() || !result.isDone();
      boolean isFast = !mayRead && nanoTime.getAsLong() - start < fastNanos;
      repeatsLeft = isFast ? MAX_REPEATS : repeatsLeft;
      return new Call<>(group, result, writes, isFast);
    }
  }

  private static List<Bytes> wordsOf(Object[] command) {
    List<Bytes> words = StoreCommands.words(command);
    if (words.isEmpty()) {
      throw new IllegalArgumentException("a command needs at least its name");
    }
    return words;
  }

  private CompletionStage<Done> commit(List<Call<E>> calls) {
    if (calls.size() <= 1) {
      return calls.isEmpty() ? DONE : commitAlone(calls.getFirst());
    }
    List<Step<E>> steps = calls.stream().flatMap(call -> call.group.stream()).toList();
    return attempt
        .commit(steps, calls.stream().flatMap(call -> call.writes.stream()).toList())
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
                  done -> attempt.commit(group, withoutDone(group, List.copyOf(call.writes))));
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
