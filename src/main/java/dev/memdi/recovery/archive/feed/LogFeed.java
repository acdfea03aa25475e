package dev.memdi.recovery.archive.feed;

import dev.memdi.api.jdk.Futures;
import dev.memdi.raft.LogPage;
import dev.memdi.raft.core.log.LogPosition;
import dev.memdi.routing.Router;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Answers an archiver's request for entries, with a page from the leader of each shard. */
public final class LogFeed {
  private static final int ANSWER_BYTES = 16 << 20;
  private static final int MIN_PAGE_BYTES = 64 << 10;
  private static final int MAX_PAGE_BYTES = 2 << 20;

  private LogFeed() {}

  /** Completes when each leader has answered, or has been silent for about a second. */
  public static CompletableFuture<FeedCodec.LogAnswer> read(
      Router keyspace, String cluster, FeedCodec.LogRequest request) {
    Router router = generationFor(keyspace, request.after());
    boolean reads = request.reader() != FeedCodec.LogRequest.NO_READER;
    int shards = reads && !router.keyspace().isLeaderless() ? router.shards() : 0;
    LogCursor after = request.after();
    boolean fits = after.firstShard() == router.keyspace().first() && after.shards() == shards;
    IntFunction<CompletableFuture<LogPage>> ask =
        shard -> {
          LogPosition from = fits ? after.positions().get(shard) : LogPosition.NOWHERE;
          int bytes = Math.clamp(ANSWER_BYTES / shards, MIN_PAGE_BYTES, MAX_PAGE_BYTES);
          return Futures.of(page -> router.readLog(shard, request.reader(), from, bytes, page));
        };
    return Futures.all(IntStream.range(0, shards).mapToObj(ask))
        .thenApply(pages -> new FeedCodec.LogAnswer(cluster, bounded(pages)));
  }

  /**
   * A cursor of retired shards gets a gap from the serving ones. But the archiver may have learned
   * of a resharding before this node, and its new base must not be in vain.
   */
  private static Router generationFor(Router keyspace, LogCursor after) {
    Router serving = keyspace.pinned();
    return after.firstShard() > serving.keyspace().first()
        ? keyspace.pinnedAt(after.firstShard()).orElse(serving)
        : serving;
  }

  /** Each page may be one huge entry. An answer has at most one of these, and the others follow. */
  static List<LogPage> bounded(List<LogPage> pages) {
    List<LogPage> kept = new ArrayList<>();
    boolean hasHuge = false;
    for (LogPage page : pages) {
      boolean isHuge =
          page.bytes() > Math.max(2L * MIN_PAGE_BYTES, 2L * ANSWER_BYTES / pages.size());
      kept.add(isHuge && hasHuge ? LogPage.of(LogPage.Status.MORE) : page);
      hasHuge |= isHuge;
    }
    return kept;
  }
}
