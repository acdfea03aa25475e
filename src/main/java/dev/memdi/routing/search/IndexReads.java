package dev.memdi.routing.search;

import dev.memdi.api.Bytes;
import dev.memdi.api.Clock;
import dev.memdi.api.Key;
import dev.memdi.api.Refusal;
import dev.memdi.api.RefusalKind;
import dev.memdi.api.jdk.Failures;
import dev.memdi.command.CommandException;
import dev.memdi.routing.ClientMemory;
import dev.memdi.routing.Router;
import dev.memdi.routing.search.GatherRules.Rule;
import dev.memdi.search.SearchException;
import dev.memdi.search.shard.Hit;
import dev.memdi.search.shard.HitMerge;
import dev.memdi.search.shard.IndexAnswer;
import dev.memdi.search.shard.IndexAnswer.Header;
import dev.memdi.search.shard.IndexAnswer.Hits;
import dev.memdi.search.shard.IndexRequest;
import dev.memdi.search.shard.IndexRequest.Content;
import dev.memdi.search.shard.IndexRequest.Order;
import dev.memdi.search.shard.IndexRequest.Search;
import dev.memdi.search.shard.PageContent;
import dev.memdi.search.shard.WordCounts;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The reads of one command from a search index, over all shards. They share one timeout. Their
 * futures complete on any thread, and fail with a {@link CommandException}.
 */
public final class IndexReads {

  /**
   * @param message bounds the answer of one shard
   * @param commandMemory bounds the answers of all shards together
   * @param givesUp as in {@link dev.memdi.routing.Submission}
   * @param worker runs what takes too long for an event loop
   * @param timer runs a task after a delay
   */
  public record Options(
      Duration timeout,
      long message,
      long commandMemory,
      ClientMemory memory,
      SearchClaim claim,
      BooleanSupplier givesUp,
      Clock clock,
      Executor worker,
      BiConsumer<Duration, Runnable> timer,
      GatherRules rules) {}

  /** Reads wait for the locks of a change, so each restart needs another change of the index. */
  private static final int MAX_ATTEMPTS = 16;

  /** A shard prepares the query again for each page of a scan, so pages are large. */
  private static final int SCAN_PAGE = 16_384;

  /** Parsed paths take up to 64 times their length, and may have half of a shard's memory. */
  private static final int MEMORY_PER_PATH_BYTE = 2 * 64;

  /** The paths that are allowed with any limits. {@code LOAD} has no more. */
  private static final int MIN_PATH_BYTES = 128 << 10;

  private final Router router;
  private final Consumer<Bytes> prefixCheck;
  private final boolean checksFirst;
  private final Options options;
  private final long deadline;
  private final long maxBytesEach;

  /**
   * @param router without a guard
   * @param prefixCheck throws unless the user may read all keys with that prefix
   * @param checksFirst whether the check also precedes the query, at the cost of a round to one
   *     shard. Otherwise the time and the size of a denied query would reveal what it has matched.
   */
  public IndexReads(
      Router router, Consumer<Bytes> prefixCheck, boolean checksFirst, Options options) {
    this.checksFirst = checksFirst;
    this.router = router;
    this.prefixCheck = prefixCheck;
    this.options = options;
    this.deadline = options.clock().nanos() + options.timeout().toNanos();
    this.maxBytesEach = Math.min(options.message(), options.commandMemory());
  }

  public static boolean isUnknownIndex(Throwable failure) {
    return Failures.causeOf(failure) instanceof CommandException error
        && error.refusal().kind() == RefusalKind.NO_SUCH_INDEX;
  }

  public SearchClaim claim() {
    return options.claim();
  }

  public boolean isLate() {
    return options.clock().nanos() - deadline >= 0;
  }

  public CompletableFuture<IndexAnswer.Info> info(Bytes index) {
    return attempt(index, 1, rounds -> rounds.ask(_ -> new IndexRequest.Info(), maxBytesEach))
        .thenApply(answers -> IndexAnswer.Info.sum(as(IndexAnswer.Info.class, answers)));
  }

  /** The distinct values of a tag field, in ascending order. */
  public CompletableFuture<List<Bytes>> tagValues(Bytes index, Bytes field) {
    return attempt(
            index, 1, rounds -> rounds.ask(_ -> new IndexRequest.TagValues(field), maxBytesEach))
        .thenApply(answers ->
            as(IndexAnswer.Tags.class, answers).stream()
                .flatMap(tags -> tags.values().stream())
                .sorted()
                .distinct()
                .toList());
  }

  /** The number of matches, and the hits from the offset up to the search's limit. */
  public CompletableFuture<Hits> search(Bytes index, Search search, int offset) {
    long maxPathBytes = Math.max(MIN_PATH_BYTES, maxBytesEach / MEMORY_PER_PATH_BYTE);
    if (search.content().pathBytes() > maxPathBytes) {
      throw new SearchException(
          "RETURN takes at most %d bytes of JSON paths: return fewer, or raise %s"
              .formatted(maxPathBytes, "memdi.limits.message and memdi.limits.command-memory"));
    }
    return withBestScore(index, search)
        .thenCompose(scaled -> attempt(index, 1, rounds -> page(rounds, scaled, offset)))
        .thenApply(this::withinOneReply);
  }

  /**
   * {@code BM25STD.NORM} divides by the best score of all matches, which takes a search of its own.
   */
  private CompletableFuture<Search> withBestScore(Bytes index, Search search) {
    if (search.query().scoring() != IndexRequest.Scoring.BM25STD_NORM) {
      return CompletableFuture.completedFuture(search);
    } else if (!search.content().scores()) { // the order is the same
      return CompletableFuture.completedFuture(
          search.with(search.query().scoredBy(IndexRequest.Scoring.BM25STD, 1)));
    }
    var best =
        new Search(
            search.query().scoredBy(IndexRequest.Scoring.BM25STD, 1),
            new Order.ByRank(),
            1,
            new Content(true, false, List.of()),
            Optional.empty());
    return attempt(index, 1, rounds -> hits(rounds, best, _ -> best.content(), maxBytesEach))
        .thenApply(found -> {
          // The shards return all their nearest, and only the merge finds which of them match.
          double score =
              HitMerge.merge(found.shards(), best.order(), 0, Integer.MAX_VALUE).hits().stream()
                  .mapToDouble(Hit::score)
                  .max()
                  .orElse(0);
          return search.with(
              search.query().scoredBy(IndexRequest.Scoring.BM25STD_NORM, score > 0 ? score : 1));
        });
  }

  private Hits withinOneReply(Hits page) {
    long bytes = page.hits().stream().mapToLong(Hit::bytes).sum();
    if (bytes > options.message()) {
      throw new CommandException(new Refusal.TooLarge("the answer", bytes, options.message()));
    }
    return page;
  }

  /** A page of large documents may fit into memory, although its likely candidates do not. */
  private CompletableFuture<Hits> page(ShardRounds rounds, Search search, int offset) {
    return page(rounds, search, offset, PageContent.estimate(search, offset, rounds.shards()))
        .exceptionallyCompose(failure ->
            isTooLarge(failure) && search.content().hasFields()
                ? page(rounds, search, offset, PageContent.none(search, rounds.shards()))
                : CompletableFuture.failedFuture(failure));
  }

  private static boolean isTooLarge(Throwable failure) {
    return Failures.causeOf(failure) instanceof CommandException error
        && (error.refusal() instanceof Refusal.TooLarge
            || error.refusal().kind() == RefusalKind.LENT
            || error.refusal().kind() == RefusalKind.LARGE_SEARCH);
  }

  private CompletableFuture<Hits> page(
      ShardRounds rounds, Search search, int offset, PageContent content) {
    return hits(rounds, search, content::of, maxBytesEach)
        .thenCompose(found -> {
          Hits page = merge(found.shards(), search, offset);
          return content
              .corrected(found.shards(), page.hits())
              .map(wider -> page(rounds, found.search(), offset, wider))
              .orElseGet(() -> CompletableFuture.completedFuture(page));
        });
  }

  private Hits merge(List<Hits> shards, Search search, int offset) {
    if (options.rules().follows(Rule.ONLY_THE_MERGE_APPLIES_THE_OFFSET)) {
      return HitMerge.merge(shards, search.order(), offset, search.limit());
    }
    List<Hits> cut =
        shards.stream()
            .map(one -> HitMerge.merge(List.of(one), search.order(), offset, search.limit()))
            .toList();
    return HitMerge.merge(cut, search.order(), 0, search.limit() - offset);
  }

  /** The hits of each shard, and the search with the word counts that it has needed. */
  private record Found(Header header, Search search, List<Hits> shards) {}

  private CompletableFuture<Found> hits(
      ShardRounds rounds, Search search, IntFunction<Content> content, long maxBytes) {
    boolean lacksCounts =
        search.counts().isEmpty()
            && rounds.shards() > 1
            && options.rules().follows(Rule.WORD_COUNTS_ARE_GLOBAL);
    Search sent = lacksCounts ? search.with(WordCounts.WANTED) : search;
    return rounds
        .ask(shard -> sent.with(content.apply(shard)), maxBytes)
        .thenCompose(answers ->
            lacksCounts && answers.getFirst() instanceof WordCounts
                ? hits(
                    rounds,
                    search.with(WordCounts.sum(as(WordCounts.class, answers))),
                    content,
                    maxBytes)
                : CompletableFuture.completedFuture(
                    new Found(rounds.header(), search, as(Hits.class, answers))));
  }

  /**
   * Passes all matches in pages to a consumer on the worker, until that returns false. They come in
   * the order of keys, and each key at most once, but each page is a read of its own. The matches
   * of a KNN query are one page, with the nearest first. Of the search's order, only the key after
   * which it starts counts. Its limit only sizes the first page. Returns the number of matches at
   * that page.
   */
  public CompletableFuture<Long> scan(Bytes index, Search search, Predicate<List<Hit>> consumer) {
    MatchScan scan = new MatchScan(index, consumer);
    Optional<Key> after =
        search.order() instanceof Order.ByKey byKey ? byKey.after() : Optional.empty();
    return withBestScore(index, search)
        .thenCompose(scaled -> {
          scan.read(scaled, after, search.limit());
          return scan.done;
        });
  }

  private final class MatchScan {
    final CompletableFuture<Long> done = new CompletableFuture<>();
    private final Bytes index;
    private final Predicate<List<Hit>> consumer;
    private volatile @Nullable Header header;
    private volatile long total;

    MatchScan(Bytes index, Predicate<List<Hit>> consumer) {
      this.index = index;
      this.consumer = consumer;
    }

    void read(Search search, Optional<Key> after, int size) {
      Search page =
          new Search(
              search.query(),
              new Order.ByKey(after),
              Math.clamp(size, 1, SCAN_PAGE),
              search.content(),
              search.counts());
      var _ =
          attempt(
                  index,
                  1,
                  rounds ->
                      hits(rounds, page, _ -> page.content(), share(rounds))
                          .thenCompose(this::deliverOnWorker)
                          .thenRun(rounds::release))
              .exceptionally(failure -> {
                done.completeExceptionally(Failures.causeOf(failure));
                return null;
              });
    }

    /** The answers of a round must fit into the command's memory, both encoded and decoded. */
    private long share(ShardRounds rounds) {
      return Math.min(maxBytesEach, options.commandMemory() / 3 / rounds.shards());
    }

    private CompletableFuture<Void> deliverOnWorker(Found found) {
      CompletableFuture<Found> started = new CompletableFuture<>();
      CompletableFuture<Void> delivered = started.thenAccept(this::deliver);
      options.worker().execute(() -> started.complete(found));
      return delivered;
    }

    private void deliver(Found found) {
      boolean isKnn = found.shards().getFirst().nearest() != Hits.NOT_KNN;
      // Beyond the lowest key at which a shard has stopped, the page would have gaps.
      Optional<Bytes> end =
          found.shards().stream()
              .filter(shard -> !isKnn && shard.hits().size() < shard.total())
              .map(shard -> shard.hits().getLast().key().bytes())
              .min(Comparator.naturalOrder());
      Order order = isKnn ? new Order.ByRank() : found.search().order();
      Hits merged = HitMerge.merge(found.shards(), order, 0, Integer.MAX_VALUE);
      if (header == null) {
        header = found.header();
        total = merged.total();
      } else if (header.identity() != found.header().identity()
          || !header.name().equals(found.header().name())) {
        throw new CommandException("TRYAGAIN the index was replaced during the query");
      }
      List<Hit> page =
          merged.hits().stream()
              .takeWhile(hit -> end.isEmpty() || hit.key().bytes().compareTo(end.get()) <= 0)
              .toList();
      if (consumer.test(page) && end.isPresent()) {
        read(found.search(), end.map(Key::new), 8 * found.search().limit());
      } else {
        done.complete(total);
      }
    }
  }

  /** Runs work on the serving shards, and again if they or the definition change meanwhile. */
  private <T> CompletableFuture<T> attempt(
      Bytes index, int number, Function<ShardRounds, CompletableFuture<T>> work) {
    ShardRounds rounds = new ShardRounds(router.pinned(), index, prefixCheck, options, deadline);
    CompletableFuture<?> checked =
        checksFirst ? checkPrefixes(rounds) : CompletableFuture.completedFuture(null);
    CompletableFuture<T> result = checked.thenCompose(_ -> work.apply(rounds));
    return result.exceptionallyCompose(failure -> {
      rounds.release();
      if (!(Failures.causeOf(failure) instanceof ShardRounds.OutdatedException)) {
        return CompletableFuture.failedFuture(failure);
      }
      if (number == MAX_ATTEMPTS) {
        throw new CommandException(
            "TRYAGAIN the shards have different definitions of the index "
                + SearchException.show(index)
                + ": they are repaired once the keyspace accepts writes");
      }
      return number == MAX_ATTEMPTS / 2
          ? rounds.repair().thenCompose(_ -> attempt(index, number + 1, work))
          : attempt(index, number + 1, work);
    });
  }

  /** Shard 0 is enough, unless it lacks the index: the others then show whether it has lost it. */
  private CompletableFuture<?> checkPrefixes(ShardRounds rounds) {
    IntFunction<IndexRequest.Body> info = _ -> new IndexRequest.Info();
    return rounds
        .ask(1, info, maxBytesEach)
        .exceptionallyCompose(failure ->
            isUnknownIndex(failure)
                ? rounds.ask(info, maxBytesEach)
                : CompletableFuture.failedFuture(failure));
  }

  private static <T extends IndexAnswer.Body> List<T> as(
      Class<T> type, List<IndexAnswer.Body> answers) {
    return answers.stream().map(type::cast).toList();
  }
}
