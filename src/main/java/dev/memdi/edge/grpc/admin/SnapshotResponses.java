package dev.memdi.edge.grpc.admin;

import dev.memdi.edge.grpc.call.CallFailure;
import dev.memdi.edge.grpc.call.GrpcCall;
import dev.memdi.edge.grpc.call.ResponseSource;
import dev.memdi.grpc.v1.SnapshotResponse;
import dev.memdi.routing.Router;
import dev.memdi.routing.ShardCopy;
import io.grpc.Status.Code;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Streams the snapshot of a shard. It asks for a page only when the client has read the one before,
 * so it holds at most one. All its state belongs to the call's event loop.
 */
final class SnapshotResponses implements ResponseSource<SnapshotResponse> {
  /** The most time from one page to the next. Then a replica drops the snapshot without notice. */
  static final Duration IDLE = Duration.ofSeconds(30);

  private final GrpcCall call;
  private final int shard;
  private final CompletableFuture<ShardCopy.Opening> opening = new CompletableFuture<>();
  private final CompletionStage<ShardCopy> snapshot;
  private final Deque<SnapshotResponse> unsent = new ArrayDeque<>();
  private CompletableFuture<Optional<SnapshotResponse>> next = new CompletableFuture<>();
  private Future<?> idle;
  private @Nullable Throwable failure;
  private boolean hasLastPage;
  private boolean closed;

  /** {@code shard} is the number in the cluster. */
  SnapshotResponses(GrpcCall call, Router router, int shard) {
    this.call = call;
    this.shard = shard;
    router.copy(shard - router.keyspace().first(), opening::complete);
    this.snapshot =
        call.query(opening)
            .thenApply(opened ->
                switch (opened) {
                  case ShardCopy.Opening.Opened(ShardCopy copy) -> copy;
                  case ShardCopy.Opening.Refused(var refusal) -> throw CallFailure.of(refusal);
                });
    this.idle = failWhenIdle();
  }

  @Override
  public CompletionStage<Optional<SnapshotResponse>> next() {
    if (failure != null) {
      return CompletableFuture.failedFuture(failure);
    }
    next = new CompletableFuture<>();
    CompletionStage<Optional<SnapshotResponse>> result = next;
    answer();
    return result;
  }

  private void answer() {
    if (!unsent.isEmpty() || hasLastPage) {
      next.complete(Optional.ofNullable(unsent.poll()));
    } else {
      var _ =
          snapshot
              .thenComposeAsync(this::read, call.executor())
              .whenCompleteAsync(this::arrived, call.loop());
    }
  }

  private record Converted(List<SnapshotResponse> responses, boolean last) {}

  /** Runs on the executor, since a partition's snapshot builds its page in the calling thread. */
  private CompletionStage<Converted> read(ShardCopy copy) {
    CompletableFuture<ShardCopy.Next> page = new CompletableFuture<>();
    copy.next(page::complete);
    return page.thenApplyAsync(
        read ->
            switch (read) {
              case ShardCopy.Next.Page keys ->
                  new Converted(SnapshotMessages.of(copy.revision(), keys), keys.last());
              case ShardCopy.Next.Lost(String why) -> throw lost(why);
            },
        call.executor());
  }

  private void arrived(@Nullable Converted page, @Nullable Throwable problem) {
    if (closed) {
      return;
    }
    if (page == null) {
      fail(Objects.requireNonNull(problem));
      return;
    }
    unsent.addAll(page.responses());
    hasLastPage = page.last();
    idle.cancel(false);
    idle = failWhenIdle();
    answer();
  }

  private Future<?> failWhenIdle() {
    Runnable giveUp = () -> fail(lost("no page was read for " + IDLE.toSeconds() + " seconds"));
    return call.loop().schedule(giveUp, IDLE.toMillis(), TimeUnit.MILLISECONDS);
  }

  private CallFailure lost(String why) {
    return CallFailure.refused(
        Code.ABORTED,
        "the snapshot of shard %d ends early: %s; read it again".formatted(shard, why));
  }

  private void fail(Throwable problem) {
    failure = problem;
    close();
    next.completeExceptionally(problem);
  }

  /** Also releases a snapshot that is opened only later. */
  @Override
  public void close() {
    closed = true;
    idle.cancel(false);
    unsent.clear();
    var _ =
        opening.thenAccept(opened -> {
          if (opened instanceof ShardCopy.Opening.Opened(ShardCopy copy)) {
            copy.close();
          }
        });
  }
}
