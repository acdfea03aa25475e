package dev.memdi.routing.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.api.Ack;
import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.Clock;
import dev.memdi.api.Consistency;
import dev.memdi.api.Durability;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspace;
import dev.memdi.api.OnMajorityLoss;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import dev.memdi.api.codec.Allowance;
import dev.memdi.api.resharding.Retirement;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.command.CommandException;
import dev.memdi.memory.Accounts;
import dev.memdi.memory.ConnectionAccount;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.memory.Use;
import dev.memdi.routing.ClientMemory;
import dev.memdi.routing.FakeRouter;
import dev.memdi.routing.Pacing;
import dev.memdi.routing.Router;
import dev.memdi.routing.ShardCopy;
import dev.memdi.routing.Submission;
import dev.memdi.search.shard.Hit;
import dev.memdi.search.shard.HitMerge;
import dev.memdi.search.shard.IndexAnswer;
import dev.memdi.search.shard.IndexAnswer.Header;
import dev.memdi.search.shard.IndexAnswer.Hits;
import dev.memdi.search.shard.IndexCodec;
import dev.memdi.search.shard.IndexRequest;
import dev.memdi.search.shard.IndexRequest.Order;
import dev.memdi.search.shard.IndexRequest.Search;
import dev.memdi.search.shard.SearchOptions;
import dev.memdi.search.shard.WordCounts;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Shards that hold numbers: each is a document's key, its content and its negated distance. */
class IndexReadsTest {
  private static final Bytes INDEX = Bytes.utf8("numbers");
  private static final int DOCUMENTS = 1000;

  private final ClientMemory clients = Accounts.replies(40_000, Runnable::run);
  private final Queue<Runnable> delayed = new ArrayDeque<>();
  private final Queue<Map.Entry<Duration, Runnable>> timers = new ArrayDeque<>();
  private Predicate<Submission> isSlow = _ -> false;
  private long allowance = Allowance.ANY;
  private int shardCount = 4;
  private IntUnaryOperator placement = number -> number % shardCount;
  private IntConsumer beforeRequest = _ -> {};
  private Consumer<Bytes> prefixCheck = _ -> {};
  private boolean checksFirst;
  private long memory = 1 << 20;
  private long version;
  private long now;
  private int requests;
  private int loaded;

  @Test
  void searchThatLacksOnlyALoanIsBusy() {
    memory = 100_000;
    clients.account().countLoan(() -> 0, () -> 1 << 20);
    assertThatThrownBy(() -> search("* LIMIT 0 1000"))
        .hasMessageContaining("BUSY " + MemoryAccount.LENT.message());

    clients.account().countLoan(() -> 0, () -> 1);
    assertThatThrownBy(() -> search("* LIMIT 0 1000"))
        .hasMessageContaining(Refusal.TooLarge.MEMORY);
  }

  @Test
  void evenlySpreadPageTakesOneRoundAndLoadsFewDocuments() {
    assertThat(search("* LIMIT 900 3")).containsExactly(900, 901, 902);
    assertThat(requests).isEqualTo(4);
    assertThat(loaded).isLessThan(500);
  }

  @Test
  void returnedPathsMayGrowWithTheLimitsOfMemory() {
    String paths =
        IntStream.range(0, 2000)
            .mapToObj(i -> " $." + "a".repeat(80) + i)
            .collect(Collectors.joining());

    assertThatThrownBy(() -> search("* LIMIT 0 1 RETURN 2000" + paths))
        .hasMessageContainingAll("131072 bytes of JSON paths", "memdi.limits.message");
    assertThat(requests).isZero();
    memory = 24 << 20;
    assertThat(search("* LIMIT 0 1 RETURN 2000" + paths)).containsExactly(0);
  }

  @Test
  void skewedPageGetsItsDocumentsInASecondRound() {
    placement = number -> number / 500;
    assertThat(search("* LIMIT 498 4")).containsExactly(498, 499, 500, 501);
    assertThat(requests).isEqualTo(8);
  }

  @Test
  void nearestOfAllShardsAreChosenBeforeTheyAreSorted() {
    assertThat(search("knn")).containsExactly(999, 998, 997);
    assertThat(search("knn SORTBY n LIMIT 0 2")).containsExactly(997, 998);
  }

  @Test
  void documentWithoutASortValueIsLastInBothDirections() {
    assertThat(search("* SORTBY n LIMIT 998 5")).containsExactly(999, 0);
    assertThat(search("* SORTBY n DESC LIMIT 998 5")).containsExactly(1, 0);
  }

  @Test
  void onlySeveralShardsExchangeWordCounts() {
    assertThat(hits("word")).hasSize(10).allMatch(hit -> hit.score() == DOCUMENTS);
    assertThat(requests).isEqualTo(8);
    shardCount = 1;
    assertThat(hits("word")).hasSize(10).allMatch(hit -> hit.score() == DOCUMENTS);
    assertThat(requests).isEqualTo(9);
  }

  @Test
  void searchStartsAgainWhenTheDefinitionChangesBetweenRounds() {
    beforeRequest = request -> version = request < 4 ? 0 : 1;
    assertThat(search("word LIMIT 0 2")).containsExactly(0, 1);
    assertThat(requests).isEqualTo(16);
    beforeRequest = request -> version = request;
    assertThatThrownBy(() -> search("*")).hasMessageContaining("different definitions");
  }

  @Test
  void scanYieldsEachKeyInOrderThroughAResharding() {
    placement = number -> number * number / 1000 % shardCount;
    beforeRequest = request -> shardCount = request < 6 ? 4 : 3;
    List<Integer> seen = new ArrayList<>();
    assertThat(reads().scan(INDEX, parse("*").search(), page -> seen.addAll(numbers(page))))
        .isCompletedWithValue(1000L);
    assertThat(seen).isEqualTo(IntStream.range(0, DOCUMENTS).boxed().toList());
  }

  @Test
  void roundsShareOneTimeout() {
    beforeRequest = _ -> now += Duration.ofSeconds(1).toNanos();
    assertThatThrownBy(() -> search("word")).hasMessageContaining("Timeout");
    assertThat(requests).isEqualTo(4);
  }

  @Test
  void decodedAnswersOfAllShardsCountAsTheCommandsMemory() {
    memory = 100_000;
    assertThat(search("* LIMIT 0 50")).hasSize(50);
    assertThatThrownBy(() -> search("* LIMIT 0 1000"))
        .hasMessageContaining(Refusal.TooLarge.MEMORY);
  }

  @Test
  void copiesOfTheQueryForAllShardsCountAsTheCommandsMemory() {
    memory = 100_000;
    assertThatThrownBy(() -> search("x".repeat(30_000)))
        .hasMessageContaining(Refusal.TooLarge.MEMORY);
    assertThat(requests).isZero();
  }

  @Test
  void searchEndsAtTheFirstAnswerThatExceedsTheCommandsMemory() {
    memory = 5000;
    isSlow = submission -> submission.shard() > 0;
    SearchOptions all = parse("* LIMIT 0 1000");

    assertThat(reads().search(INDEX, all.search(), 0)).isCompletedExceptionally();
  }

  @Test
  void largeSearchesTakeTurnsWhileOtherRequestsPass() {
    for (CompletableFuture<Hits> next : startThreeLargeSearches()) {
      assertThat(search("* LIMIT 0 1")).containsExactly(0);
      assertThat(clients.used()).isZero();
      assertThat(delayed).hasSize(shardCount);
      IntStream.range(0, shardCount).forEach(_ -> delayed.remove().run());
      assertThat(next).isCompletedWithValueMatching(found -> numbers(found.hits()).size() == 1000);
    }
  }

  @Test
  void waitForTheTurnEndsAtTheTimeout() {
    List<CompletableFuture<Hits>> large = startThreeLargeSearches();
    assertThat(timers).extracting(Map.Entry::getKey).containsOnly(Duration.ofSeconds(2));

    timers.remove().getValue().run();
    assertThat(large.get(1).exceptionNow()).hasMessage(IndexAnswer.Failure.TIMEOUT.line());

    IntStream.range(0, shardCount).forEach(_ -> delayed.remove().run());
    timers.remove().getValue().run(); // too late: the third search has the turn
    IntStream.range(0, shardCount).forEach(_ -> delayed.remove().run());
    assertThat(large.get(2)).isCompleted();
  }

  @Test
  void secondRunForALargeAnswerGetsOnlyTheTimeThatIsLeft() {
    allowance = 1000;
    beforeRequest = _ -> now = Duration.ofMillis(1500).toNanos();
    List<Duration> timeouts = new ArrayList<>();
    isSlow =
        submission -> {
          timeouts.add(IndexCodec.readRequest((Operation.Fetch) submission.operation()).timeout());
          return false;
        };

    assertThat(search("* LIMIT 0 1000")).hasSize(1000);
    assertThat(timeouts).startsWith(Duration.ofSeconds(2)).endsWith(Duration.ofMillis(500));
  }

  private List<CompletableFuture<Hits>> startThreeLargeSearches() {
    allowance = 1000;
    isSlow = submission -> submission.pacing() == Pacing.EXEMPT;
    return Stream.generate(() -> command(parse("* LIMIT 0 1000").search(), 0)).limit(3).toList();
  }

  @Test
  void resultsCountUntilTheirCommandEnds() {
    Search large = parse("* LIMIT 0 1000").search();
    SearchClaim transaction = new SearchClaim(clients.account());
    assertThat(reads(transaction).search(INDEX, large, 0)).isCompleted();
    long one = clients.account().child(Use.SEARCHES).used();
    assertThat(reads(transaction).search(INDEX, large, 0)).isCompleted();
    assertThat(clients.account().child(Use.SEARCHES).used()).isGreaterThan(one * 3 / 2);
    CompletableFuture<Hits> other = command(large, 0);
    assertThat(other).isNotDone();

    transaction.close();

    assertThat(other).isCompleted();
    assertThat(clients.account().child(Use.SEARCHES).used()).isZero();
  }

  @Test
  void failedSearchGivesUpItsTurn() {
    memory = 100_000;
    assertThatThrownBy(() -> search("* LIMIT 0 1000"))
        .hasMessageContaining(Refusal.TooLarge.MEMORY);
    memory = 1 << 20;
    assertThat(search("* LIMIT 0 1000")).hasSize(1000);
  }

  @Test
  void largeReplyWaitsForClientMemory() {
    ConnectionAccount other = Accounts.connection(clients.account());
    other.hold(clients.limit(), 0);
    CompletableFuture<Hits> found = reads().search(INDEX, parse("* LIMIT 0 1000").search(), 0);
    assertThat(found).isNotDone();
    other.close();
    assertThat(found).isCompleted();
    assertThat(clients.used()).isZero();
  }

  @Test
  void deniedQueryNeverRuns() {
    checksFirst = true;
    prefixCheck =
        _ -> {
          throw new CommandException("NOPERM");
        };
    assertThatThrownBy(() -> search("*")).hasMessageContaining("NOPERM");
    assertThat(loaded).isZero();
  }

  private static SearchOptions parse(String arguments) {
    return SearchOptions.parse(Stream.of(arguments.split(" ")).map(Bytes::utf8).toList(), 1);
  }

  private List<Hit> hits(String arguments) {
    SearchOptions options = parse(arguments);
    CompletableFuture<Hits> found = command(options.search(), options.offset());
    assertThat(found).isDone();
    return found.join().hits();
  }

  private List<Integer> search(String arguments) {
    return numbers(hits(arguments));
  }

  private static List<Integer> numbers(List<Hit> hits) {
    return hits.stream().map(hit -> Integer.valueOf(hit.fields().getLast().utf8())).toList();
  }

  /** A command ends with its search. */
  private CompletableFuture<Hits> command(Search search, int offset) {
    SearchClaim claim = new SearchClaim(clients.account());
    return reads(claim).search(INDEX, search, offset).whenComplete((_, _) -> claim.close());
  }

  private IndexReads reads() {
    return reads(new SearchClaim(Accounts.ample()));
  }

  private IndexReads reads(SearchClaim claim) {
    NumberShards shards = new NumberShards();
    return new IndexReads(
        shards,
        prefixCheck,
        checksFirst,
        new IndexReads.Options(
            Duration.ofSeconds(2),
            memory,
            memory,
            clients,
            claim,
            () -> false,
            shards,
            Runnable::run,
            (delay, task) -> timers.add(Map.entry(delay, task)),
            GatherRules.SOUND));
  }

  private IndexAnswer.Body answer(int shard, Search search) {
    String query = search.query().text().utf8();
    int[] own =
        IntStream.range(0, DOCUMENTS).filter(n -> placement.applyAsInt(n) == shard).toArray();
    WordCounts counts = new WordCounts(own.length, 0, Map.of());
    if (query.equals("word") && search.counts().equals(Optional.of(WordCounts.WANTED))) {
      return counts;
    }
    double score = (double) search.counts().orElse(counts).documents();
    boolean isKnn = query.equals("knn");
    List<Hit> matches = new ArrayList<>();
    for (int n : isKnn ? Arrays.copyOfRange(own, own.length - 3, own.length) : own) {
      Key key = new Key(Bytes.utf8(Integer.toString(DOCUMENTS + n).substring(1)));
      matches.add(new Hit(key, score, -n, n == 0 ? null : Hit.sortKeyOf(n), List.of()));
    }
    int limit = isKnn ? 3 : search.limit();
    if (search.order() instanceof Order.ByKey(Optional<Key> after)) {
      after.ifPresent(
          key -> matches.removeIf(hit -> hit.key().bytes().compareTo(key.bytes()) <= 0));
      limit = 70;
    }
    matches.sort(HitMerge.order(search.order(), isKnn));
    List<Hit> hits = new ArrayList<>();
    for (Hit hit : matches.subList(0, Math.min(limit, matches.size()))) {
      boolean loads = search.content().includes(hits.size());
      loaded += loads ? 1 : 0;
      hits.add(loads ? hit.with(List.of(INDEX, hit.key().bytes())) : hit);
    }
    return new Hits(matches.size(), isKnn ? 3 : Hits.NOT_KNN, hits);
  }

  /** One generation, which retires when the number of shards changes. */
  private final class NumberShards extends FakeRouter implements Clock {
    private final int count = shardCount;

    @Override
    public Router pinned() {
      return new NumberShards();
    }

    @Override
    public Keyspace keyspace() {
      return new Keyspace(
          Keyspace.DEFAULT,
          0,
          count,
          Durability.SYNC,
          OnMajorityLoss.WAIT,
          Ack.QUORUM,
          Consistency.LOCAL);
    }

    @Override
    public void submit(Submission submission) {
      assertThat(submission.request().consistency()).isEqualTo(Consistency.LINEARIZABLE);
      beforeRequest.accept(requests++);
      if (count != shardCount) {
        submission.refuse(Retirement.refusal(new ShardGeneration(count, shardCount)));
        return;
      }
      if (submission.operation() instanceof Operation.Exec) {
        submission.refuse(new Refusal.Unavailable("no coordinator can repair the index"));
        return;
      }
      IndexRequest request = IndexCodec.readRequest((Operation.Fetch) submission.operation());
      IndexAnswer.Body body =
          request.body() instanceof Search search
              ? answer(submission.shard(), search)
              : new IndexAnswer.Info(Bytes.EMPTY, 0, 0, 0, 1, "", Bytes.EMPTY, "");
      IndexAnswer answer =
          new IndexAnswer(Optional.of(new Header(INDEX, 1, version, List.of(Bytes.EMPTY))), body);
      Result result =
          Allowance.bound(
              IndexCodec.toResult(answer),
              submission.pacing() == Pacing.SPLIT ? allowance : Allowance.ANY);
      Outcome outcome =
          result instanceof Result.Failed(Refusal why)
              ? new Outcome.Refused(why)
              : new Outcome.Done(result, new Assurance.Linearizable());
      if (isSlow.test(submission)) {
        delayed.add(() -> submission.complete(outcome));
      } else {
        submission.complete(outcome);
      }
    }

    @Override
    public int shardOf(Key key) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void changes(int shard, Bytes prefix, long from, Consumer<Changes> whenDone) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void copy(int shard, Consumer<ShardCopy.Opening> whenDone) {
      throw new UnsupportedOperationException();
    }

    @Override
    public long nanos() {
      return now;
    }

    @Override
    public long epochMillis() {
      return 0;
    }
  }
}
