package dev.memdi.edge.grpc.admin;

import dev.memdi.edge.grpc.call.CallFailure;
import dev.memdi.edge.grpc.call.GrpcCall;
import dev.memdi.edge.grpc.call.ResponseSource;
import dev.memdi.edge.grpc.data.StorageService;
import dev.memdi.grpc.v1.SnapshotResponse;
import dev.memdi.routing.Router;
import dev.memdi.routing.ShardCopy;
import dev.memdi.routing.ShardNumbers;
import io.grpc.Status.Code;
import java.util.Collections;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Streams the snapshot of a shard. It asks for a page only when the client has read the one before,
 * so it holds at most one. A snapshot that is not read releases itself, and its next page is lost.
 */
final class SnapshotResponses implements ResponseSource<SnapshotResponse> {
  private final GrpcCall call;
  private final int shard;
  private final CompletableFuture<ShardCopy.Opening> opening = new CompletableFuture<>();
  private final CompletionStage<ShardCopy> snapshot;
  private Iterator<SnapshotResponse> unsent = Collections.emptyIterator();
  private boolean hasLastPage;

  /** {@code shard} is the number in the cluster. */
  SnapshotResponses(GrpcCall call, int shard) {
    this.call = call;
    this.shard = shard;
    int number = ShardNumbers.resolve(call.routers(), shard);
    Router router = StorageService.router(call, number);
    router.copy(number - router.keyspace().first(), opening::complete);
    this.snapshot =
        call.query(opening)
            .thenApply(opened ->
                switch (opened) {
                  case ShardCopy.Opening.Opened(ShardCopy copy) -> copy;
                  case ShardCopy.Opening.Refused(var refusal) -> throw CallFailure.of(refusal);
                });
  }

  @Override
  public CompletionStage<Optional<SnapshotResponse>> next() {
    if (unsent.hasNext()) {
      return CompletableFuture.completedFuture(Optional.of(unsent.next()));
    }
    return hasLastPage
        ? CompletableFuture.completedFuture(Optional.empty())
        : snapshot.thenComposeAsync(this::readPage, call.executor());
  }

  /** Runs on the executor, since a partition's snapshot builds its page in the calling thread. */
  private CompletionStage<Optional<SnapshotResponse>> readPage(ShardCopy copy) {
    CompletableFuture<ShardCopy.Next> read = new CompletableFuture<>();
    copy.next(read::complete);
    return read.thenComposeAsync(
        result ->
            switch (result) {
              case ShardCopy.Next.Page page -> {
                unsent = SnapshotMessages.of(copy.revision(), page).iterator();
                hasLastPage = page.last();
                yield next();
              }
              case ShardCopy.Next.Lost(String why) ->
                  throw CallFailure.refused(
                      Code.ABORTED,
                      "the snapshot of shard %d ends early: %s; read it again"
                          .formatted(shard, why));
            },
        call.executor());
  }

  /** Also releases a snapshot that is opened only later. */
  @Override
  public void close() {
    var _ = opening.thenAccept(ShardCopy.Opening::discard);
  }
}
