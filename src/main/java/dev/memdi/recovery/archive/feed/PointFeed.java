package dev.memdi.recovery.archive.feed;

import dev.memdi.api.Refusal;
import dev.memdi.api.jdk.Futures;
import dev.memdi.raft.SnapshotExporter;
import dev.memdi.routing.Router;
import dev.memdi.routing.ShardCopy;
import dev.memdi.routing.generation.GenerationSnapshots;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/**
 * The open snapshots of a restore point. It comes from the same pause as a backup. Read their
 * chunks to get a base, or close them at once.
 */
public final class PointFeed implements AutoCloseable {
  private final RestorePoint point;
  private final List<ShardCopy> copies;
  private int shard;
  private int number; // of its next chunk

  /** The snapshots could not be opened, or one of them is lost. */
  public static final class NoSnapshotException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient Refusal refusal;

    NoSnapshotException(Refusal refusal) {
      super(refusal.message(), null, false, false);
      this.refusal = refusal;
    }

    public Refusal refusal() {
      return refusal;
    }
  }

  private PointFeed(RestorePoint point, List<ShardCopy> copies) {
    this.point = point;
    this.copies = copies;
  }

  /** Fails with a {@link NoSnapshotException}. The caller must close the result. */
  public static CompletableFuture<PointFeed> open(
      Router router, Duration timeout, String cluster, String release, LongSupplier wallClock) {
    CompletableFuture<GenerationSnapshots> opened = new CompletableFuture<>();
    GenerationSnapshots.open(
        router,
        timeout,
        opened::complete,
        why -> opened.completeExceptionally(new NoSnapshotException(why)));
    return opened.thenCompose(snapshots -> {
      List<ShardCopy> copies = snapshots.copies();
      long millis = wallClock.getAsLong() + 1; // rounded up
      return Futures.all(copies.stream().map(copy -> chunk(copy, SnapshotExporter.NO_CHUNK)))
          .thenApply(ends -> {
            var positions = ends.stream().map(SnapshotExporter.Chunk::position).toList();
            var times = ends.stream().map(SnapshotExporter.Chunk::shardTime).toList();
            var cursor = new LogCursor(snapshots.keyspace().first(), positions);
            return new PointFeed(new RestorePoint(cluster, release, millis, cursor, times), copies);
          })
          .whenComplete((_, failure) -> {
            if (failure != null) {
              copies.forEach(ShardCopy::close);
            }
          });
    });
  }

  public RestorePoint point() {
    return point;
  }

  /** Returns the next chunk, shard by shard, or none at the end. Don't ask again before. */
  public CompletableFuture<Optional<SnapshotExporter.Chunk>> next() {
    if (shard == copies.size()) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    return chunk(copies.get(shard), number)
        .thenApply(chunk -> {
          if (++number == chunk.count()) {
            copies.get(shard++).close();
            number = 0;
          }
          return Optional.of(chunk);
        });
  }

  private static CompletableFuture<SnapshotExporter.Chunk> chunk(ShardCopy copy, int number) {
    CompletableFuture<SnapshotExporter.Chunk> answer = new CompletableFuture<>();
    copy.chunk(
        number,
        next -> {
          if (next instanceof ShardCopy.OfState(SnapshotExporter.Chunk chunk)) {
            answer.complete(chunk);
          } else {
            String why = ((ShardCopy.Next.Lost) next).why();
            answer.completeExceptionally(new NoSnapshotException(new Refusal.Unavailable(why)));
          }
        });
    return answer;
  }

  @Override
  public void close() {
    copies.forEach(ShardCopy::close);
  }
}
