package dev.memdi.routing.search;

import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Operation;
import dev.memdi.api.OperationSize;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.RefusalKind;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.codec.Allowance;
import dev.memdi.api.resharding.Retirement;
import dev.memdi.command.CommandException;
import dev.memdi.command.registry.IndexCommand;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.memory.Reservation;
import dev.memdi.routing.ClientMemory;
import dev.memdi.routing.Pacing;
import dev.memdi.routing.Router;
import dev.memdi.routing.Submission;
import dev.memdi.routing.search.GatherRules.Rule;
import dev.memdi.search.SearchException;
import dev.memdi.search.shard.IndexAnswer;
import dev.memdi.search.shard.IndexAnswer.Header;
import dev.memdi.search.shard.IndexCodec;
import dev.memdi.search.shard.IndexRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Asks all shards of one generation about an index, in one round after another. All answers must
 * come from one definition. They cover each slot once, since a retired shard gives no answer.
 */
final class ShardRounds {
  /** The shards or the definition have changed, so the caller must start again. */
  static final class OutdatedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    OutdatedException() {
      super(null, null, false, false);
    }
  }

  /** Lets a shard's own timeout arrive first, since that says why the search was slow. */
  private static final Duration GRACE = Duration.ofSeconds(1);

  /** Larger answers are decoded and merged off the event loop. */
  private static final int MAX_BYTES_ON_LOOP = 64 << 10;

  private final Router pinned;
  private final Bytes index;
  private final Consumer<Bytes> prefixCheck;
  private final IndexReads.Options options;
  private final long deadline;
  private final SearchClaim claim;
  private long held; // of the claim; under this object's lock
  private volatile @Nullable Header header;
  private volatile List<Bytes> disputed = List.of();

  ShardRounds(
      Router pinned,
      Bytes index,
      Consumer<Bytes> prefixCheck,
      IndexReads.Options options,
      long deadline) {
    this.pinned = pinned;
    this.index = index;
    this.prefixCheck = prefixCheck;
    this.options = options;
    this.deadline = deadline;
    this.claim = options.claim();
  }

  /** Frees the memory of the answers. Without this call, they count until their command ends. */
  synchronized void release() {
    var _ = claim.add(-held);
    held = 0;
  }

  private synchronized boolean tryHold(long bytes) {
    boolean fits = claim.tryAdd(bytes - held);
    held = fits ? bytes : held;
    return fits;
  }

  /** Small hits take many times their encoded size. Later searches wait for that memory. */
  private synchronized void holdAtLeast(long bytes) {
    if (bytes > held) {
      var _ = claim.add(bytes - held);
      held = bytes;
    }
  }

  int shards() {
    return pinned.shards();
  }

  /** The definition of all answers so far. There must have been some. */
  Header header() {
    return Objects.requireNonNull(header);
  }

  /** Returns the answers in the order of shards. None is a failure. */
  CompletableFuture<List<IndexAnswer.Body>> ask(
      IntFunction<IndexRequest.Body> bodies, long maxBytesEach) {
    return ask(shards(), bodies, maxBytesEach);
  }

  /** Asks only so many of the first shards. */
  CompletableFuture<List<IndexAnswer.Body>> ask(
      int shards, IntFunction<IndexRequest.Body> bodies, long maxBytesEach) {
    Duration left = timeLeft();
    if (!left.isPositive()) {
      return CompletableFuture.failedFuture(timedOut());
    }
    List<Operation.Fetch> operations = new ArrayList<>();
    IndexRequest.Body previous = null;
    for (int shard = 0; shard < shards; shard++) {
      IndexRequest.Body body = bodies.apply(shard);
      if (body.equals(previous)) {
        operations.add(operations.getLast());
        continue;
      }
      Operation.Fetch fetch =
          IndexCodec.toOperation(new IndexRequest(index, left, maxBytesEach, body));
      long bytes = (long) fetch.query().length() * shards; // the transport copies each
      if (bytes > options.commandMemory()) {
        return CompletableFuture.failedFuture(tooLarge(bytes));
      }
      operations.add(fetch);
      previous = body;
    }
    Round round = new Round(operations);
    CompletableFuture<List<IndexAnswer.Body>> answers =
        round.complete.thenCompose(results ->
            results.isEmpty()
                ? awaitMemory(round.expectedBytes())
                    .thenCompose(_ -> ask(shards, bodies, maxBytesEach))
                : CompletableFuture.completedFuture(decode(results)));
    round.start();
    return answers;
  }

  /** The searches that hold the memory may have far longer timeouts than this one. */
  private CompletableFuture<Void> awaitMemory(long bytes) {
    release();
    SearchClaim waiting = claim; // the timer must not retain the connection
    CompletableFuture<Void> granted = waiting.await(bytes, options.worker());
    Runnable expire =
        () -> {
          if (!granted.isDone() && waiting.stopWaiting()) {
            granted.completeExceptionally(timedOut());
          }
        };
    options.timer().accept(timeLeft(), expire);
    return granted;
  }

  private Duration timeLeft() {
    return Duration.ofNanos(Math.max(0, deadline - options.clock().nanos()));
  }

  private static CommandException timedOut() {
    return new CommandException(IndexAnswer.Failure.TIMEOUT.line());
  }

  /**
   * Repairs the definitions on which the shards have disagreed, as they do after one has lost data.
   * That only copies what a user has created, so it needs no permission. The next round shows
   * whether it has succeeded.
   */
  CompletableFuture<?> repair() {
    Duration left = timeLeft();
    if (disputed.isEmpty() || !left.isPositive()) {
      return CompletableFuture.completedFuture(null);
    }
    Bytes word = Bytes.utf8(IndexCommand.REPAIR.word());
    return IndexChanges.run(
        Stream.concat(Stream.of(word), disputed.stream()).toList(),
        (write, whenDone) -> pinned.submit(Router.ownRequest(write, left), whenDone));
  }

  private CommandException tooLarge(long bytes) {
    return new CommandException(
        options.memory().account().lackOfMemory(bytes, options.commandMemory()));
  }

  /**
   * Collects outcomes on the threads of the sessions. The first failure ends it. A shard with a
   * large answer only names its size, and is asked again when all sizes fit. A session's own
   * reservation would keep other clients' large reads waiting for the whole query.
   */
  private final class Round {
    /** Has no results if the round must be repeated when there is memory for it. */
    final CompletableFuture<List<Result>> complete = new CompletableFuture<>();

    private final List<Operation.Fetch> operations;
    private final long requestBytes;
    private final Map<Integer, Long> announced = new TreeMap<>();
    private final Map<Integer, Result> results = new TreeMap<>();
    private int missing;
    private int answered;
    private long bytes;

    Round(List<Operation.Fetch> operations) {
      this.operations = operations;
      requestBytes = operations.stream().mapToLong(OperationSize::of).sum();
      missing = operations.size();
    }

    /** Assumes that the other shards answer like those that have. */
    synchronized long expectedBytes() {
      return requestBytes
          + bytes / Math.clamp(answered, 1, operations.size()) * (operations.size() + 1);
    }

    void start() {
      if (tryHold(requestBytes)) {
        IntStream.range(0, operations.size())
            .forEach(shard -> send(shard, operations.get(shard), Pacing.SPLIT));
      } else {
        complete.complete(List.of());
      }
    }

    /** The query runs a second time, in what is left of its timeout. */
    private void sendAgain(int shard) {
      IndexRequest first = IndexCodec.readRequest(operations.get(shard));
      IndexRequest second = new IndexRequest(index, timeLeft(), first.maxBytes(), first.body());
      send(shard, IndexCodec.toOperation(second), Pacing.EXEMPT);
    }

    private void send(int shard, Operation operation, Pacing pacing) {
      Duration timeout = timeLeft().plus(GRACE);
      Request request =
          new Request(operation, pinned.keyspace().ack(), Consistency.LINEARIZABLE, timeout);
      pinned.submit(
          new Submission(request.patiently(), outcome -> add(shard, outcome).run())
              .inShard(shard)
              .with(pacing)
              .abandonedIf(() -> !complete.isDone() && options.givesUp().getAsBoolean()));
    }

    /** Returns what the caller must run outside the lock. */
    synchronized Runnable add(int shard, Outcome outcome) {
      if (missing == 0) {
        return () -> {};
      }
      answered++;
      Refusal.TooLarge excess = Allowance.excess(outcome);
      RuntimeException failure =
          excess != null
              ? announce(shard, excess.size())
              : switch (outcome) {
                case Outcome.Done(Result result, _) -> keep(shard, result);
                case Outcome.Refused(Refusal why) when Retirement.successorIn(why).isPresent() ->
                    options.rules().follows(Rule.RETIREMENT_RESTARTS_THE_SEARCH)
                        ? new OutdatedException()
                        : null;
                case Outcome.Refused(Refusal why) -> new CommandException(why);
                case Outcome.Unknown(String why) ->
                    new CommandException(new Refusal.Unavailable(why));
              };
      if (failure != null || !tryHold(requestBytes + bytes)) {
        missing = 0;
        results.clear();
        return failure == null
            ? () -> complete.complete(List.of())
            : () -> complete.completeExceptionally(failure);
      }
      if (--missing > 0) {
        return () -> {};
      }
      if (!announced.isEmpty()) {
        List<Integer> again = List.copyOf(announced.keySet());
        missing = again.size();
        return () -> again.forEach(this::sendAgain);
      }
      return bytes <= (options.memory().isTight() ? ClientMemory.SMALL : MAX_BYTES_ON_LOOP)
          ? this::finish
          : () -> options.memory().reserve(bytes, this::finishOnWorker);
    }

    private void finish() {
      complete.complete(List.copyOf(results.values()));
    }

    private void finishOnWorker(Reservation forReply) {
      options
          .worker()
          .execute(() -> {
            finish();
            options.memory().release(forReply);
          });
    }

    private @Nullable RuntimeException announce(int shard, long size) {
      announced.put(shard, size);
      return count(size);
    }

    private @Nullable RuntimeException keep(int shard, Result result) {
      results.put(shard, result);
      long counted = Objects.requireNonNullElse(announced.remove(shard), 0L);
      return count(IndexCodec.encodedIn(result).length() - counted);
    }

    /** Decoding at least doubles the answers. */
    private @Nullable RuntimeException count(long more) {
      bytes += more;
      return 2 * bytes > options.commandMemory() ? tooLarge(2 * bytes) : null;
    }
  }

  private List<IndexAnswer.Body> decode(List<Result> results) {
    long encoded = results.stream().mapToLong(it -> IndexCodec.encodedIn(it).length()).sum();
    long bytes = encoded;
    List<IndexAnswer> answers = new ArrayList<>();
    for (Result result : results) {
      answers.add(IndexCodec.readAnswer(result));
      bytes += answers.getLast().decodedBytes();
      if (bytes > options.commandMemory()) {
        throw tooLarge(bytes);
      }
    }
    holdAtLeast(bytes - encoded);
    Optional<Header> first = answers.getFirst().header();
    if (answers.size() > 1 && !answers.stream().allMatch(it -> it.header().equals(first))) {
      disputed =
          answers.stream()
              .flatMap(it -> it.header().stream())
              .map(Header::name)
              .distinct()
              .toList();
      throw new OutdatedException();
    }
    check(
        first.orElseThrow(() ->
            new CommandException(RefusalKind.NO_SUCH_INDEX.with(SearchException.show(index)))));
    for (IndexAnswer answer : answers) { // after the check, since an error may reveal the schema
      if (answer.body() instanceof IndexAnswer.Failure(String line)) {
        Refusal error = Refusal.Invalid.ofCommand(line);
        boolean isLent =
            error.kind() == RefusalKind.LARGE_SEARCH && options.memory().account().isLending();
        throw new CommandException(isLent ? MemoryAccount.LENT : error);
      }
    }
    return answers.stream().map(IndexAnswer::body).toList();
  }

  private void check(Header answered) {
    if (header != null && !answered.equals(header)) {
      throw new OutdatedException();
    }
    header = answered;
    List<Bytes> prefixes = answered.prefixes();
    (options.rules().follows(Rule.EVERY_PREFIX_IS_CHECKED) ? prefixes : prefixes.subList(0, 1))
        .forEach(prefixCheck);
  }
}
