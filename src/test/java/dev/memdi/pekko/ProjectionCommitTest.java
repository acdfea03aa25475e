package dev.memdi.pekko;

import static dev.memdi.pekko.Applications.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.memdi.api.Bytes;
import dev.memdi.api.ReplyValue;
import dev.memdi.pekko.MemdiProjection.WritingHandler;
import dev.memdi.pekko.ProjectionAttempt.Step;
import dev.memdi.testing.Await;
import dev.memdi.testing.LogLines;
import dev.memdi.testing.SharedClusters;
import dev.memdi.testing.SharesClusters;
import java.time.Duration;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.projection.HandlerRecoveryStrategy;
import org.apache.pekko.projection.OffsetVerification;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.RunningProjection;
import org.apache.pekko.projection.RunningProjectionManagement;
import org.apache.pekko.projection.StatusObserver;
import org.apache.pekko.projection.javadsl.Handler;
import org.apache.pekko.projection.javadsl.SourceProvider;
import org.apache.pekko.projection.javadsl.VerifiableSourceProvider;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Jedis;
import scala.Option;
import scala.jdk.javaapi.FutureConverters;

/** What single attempts of a projection commit in a separate cluster. Envelopes are numbers. */
@Tag("cluster")
@SharesClusters
class ProjectionCommitTest {
  private static final CompletionStage<Done> DONE = CompletableFuture.completedStage(Done.done());

  /** The offset of a first envelope 8, as 0.5.0 stored it. */
  private static final String AT_8 = "1701000000000000000000000012000808000000000000000000000100";

  private static int port;
  private static ActorSystem<Void> failing;
  private static ActorSystem<Void> skipping;
  private static KeyspaceConnection store;

  private final ProjectionId id = ProjectionId.of("amounts", UUID.randomUUID().toString());
  private final String sum = "sum " + id.key();
  private final String fees = "fees " + id.key();

  /** An envelope is its own offset. */
  private static class Numbers extends SourceProvider<Long, Long> {
    private final List<Long> all;

    Numbers(long... all) {
      this.all = LongStream.of(all).boxed().toList();
    }

    static Numbers upTo(long last) {
      return new Numbers(LongStream.rangeClosed(1, last).toArray());
    }

    @Override
    public CompletionStage<Source<Long, NotUsed>> source(
        Supplier<CompletionStage<Optional<Long>>> offset) {
      return offset
          .get()
          .thenApply(after -> Source.from(all).filter(it -> it > after.orElse(0L)).map(this::read));
    }

    Long read(Long stored) {
      return stored;
    }

    @Override
    public Long extractOffset(Long envelope) {
      return envelope;
    }

    @Override
    public long extractCreationTime(Long envelope) {
      return 1000 * envelope;
    }
  }

  private static class Observer extends StatusObserver<Long> {
    final List<String> events = new CopyOnWriteArrayList<>();

    @Override
    public void started(ProjectionId id) {}

    @Override
    public void failed(ProjectionId id, Throwable cause) {}

    @Override
    public void stopped(ProjectionId id) {}

    @Override
    public void beforeProcess(ProjectionId id, Long envelope) {
      events.add("before " + envelope);
    }

    @Override
    public void afterProcess(ProjectionId id, Long envelope) {
      events.add("after " + envelope);
    }

    @Override
    public void offsetProgress(ProjectionId id, Long envelope) {
      events.add("stored " + envelope);
    }

    @Override
    public void error(ProjectionId id, Long envelope, Throwable why, HandlerRecoveryStrategy how) {
      events.add("error " + envelope);
    }
  }

  @BeforeAll
  static void start() {
    port = SharedClusters.oneNode().node(0).serveResp().orElseThrow().getPort();
    String url = "memdi-adapters.url = \"memdi://127.0.0.1:%d\"\n".formatted(port);
    failing = Applications.start(url);
    skipping =
        Applications.start(
            url
                + "memdi-projection.fast-handler-time = 1h\n" // of 0.6.0, and without effect
                + "pekko.projection.recovery-strategy"
                + " { strategy = retry-and-skip, retries = 1, retry-delay = 1ms }");
    store = KeyspaceConnection.of(failing, "memdi-projection");
  }

  @AfterAll
  static void stop() {
    Applications.stop(failing);
    Applications.stop(skipping);
  }

  private void run(Numbers source, WritingHandler<Long> handler) {
    run(MemdiProjection.exactlyOnce(id, source, handler, failing).withWriteOnlyHandler(), failing);
  }

  private static MemdiProjection<Long> declared(MemdiProjection<Long> it, boolean isWriteOnly) {
    return isWriteOnly ? it.withWriteOnlyHandler() : it;
  }

  private static void run(MemdiProjection<Long> projection, ActorSystem<?> system) {
    await(projection.mappedSource(system).asJava().run(system));
  }

  private static String text(Object... command) {
    return await(store.call(command)) instanceof ReplyValue.Bulk(Bytes value) ? value.utf8() : "";
  }

  private static List<Long> list(String key) {
    return StoreCommands.items(await(store.call("LRANGE", key, 0, -1))).stream()
        .map(item -> Long.valueOf(StoreCommands.bytes(item).utf8()))
        .toList();
  }

  private Bytes hash() {
    return store.keys.projection(id.name(), id.key());
  }

  /** The second command fails unless 4 divides the amount. */
  private CompletionStage<Done> addWithWholeFee(long amount, MemdiProjection.Writes writes) {
    writes.add("INCRBY", sum, amount);
    writes.add("INCRBY", fees, amount % 4 == 0 ? "" + amount / 4 : "" + amount / 4.0);
    return DONE;
  }

  @Test
  void correctedHandlerCountsEachEventOnceAfterAFailedCommand() {
    Numbers amounts = new Numbers(10, 20, 30);
    assertThatThrownBy(() -> run(amounts, this::addWithWholeFee))
        .hasMessageContainingAll(id.id(), "offset 10", "INCRBY " + fees, "not an integer")
        .hasMessageNotContaining(sum);
    assertThat(text("GET", sum)).isEmpty();

    run(
        amounts,
        (amount, writes) -> {
          writes.add("INCRBYFLOAT", fees, amount / 4.0);
          writes.add("INCRBY", sum, amount);
          return DONE;
        });

    assertThat(List.of(text("GET", sum), text("GET", fees))).containsExactly("60", "15");
  }

  @Test
  void strategyRetriesAndSkipsOnlyTheEnvelopeWhoseCommandFails() {
    Observer observer = new Observer();
    Numbers amounts = new Numbers(4, 8, 12, 13, 16, 20);

    run(
        MemdiProjection.exactlyOnce(id, amounts, this::addWithWholeFee, skipping)
            .withWriteOnlyHandler()
            .withStatusObserver(observer),
        skipping);

    assertThat(List.of(text("GET", sum), text("GET", fees))).containsExactly("60", "15");
    assertThat(observer.events)
        .filteredOn(event -> event.startsWith("error") || event.endsWith(" 13"))
        .containsExactly("before 13", "error 13", "error 13", "after 13", "stored 13");
    assertThat(observer.events).filteredOn(event -> event.endsWith(" 16")).hasSize(3);
  }

  @ParameterizedTest
  @ValueSource(strings = {"NOSUCH x", "SLOWLOG GET", "GET", "SET LONG x", "SETRANGE k 500000000 x"})
  void strategyAppliesToEachKindOfBadCommand(String bad) {
    WritingHandler<Long> handler =
        (number, writes) -> {
          writes.add("INCRBY", sum, number);
          String line = number == 3 ? bad.replace("LONG", "k".repeat(100_000)) : "PING";
          writes.add(List.of(line.split(" ")));
          return DONE;
        };

    var projection = MemdiProjection.exactlyOnce(id, Numbers.upTo(4), handler, skipping);

    run(projection.withWriteOnlyHandler(), skipping);

    assertThat(text("GET", sum)).isEqualTo("7");
  }

  @Test
  void strategySkipsNothingAfterAnotherInstanceHasMovedTheOffset() {
    Observer observer = new Observer();
    WritingHandler<Long> handler =
        (_, _) -> store.call("HSET", hash(), "offset", "other").thenApply(_ -> Done.done());
    var projection = MemdiProjection.exactlyOnce(id, Numbers.upTo(1), handler, skipping);

    assertThatThrownBy(() -> run(projection.withStatusObserver(observer), skipping))
        .hasMessageContainingAll(id.id(), "offset 1", "another instance");

    assertThat(observer.events).containsExactly("before 1");
  }

  @Test
  void envelopesBeforeAFailureOfTheHandlerOrTheSourceAreCommitted() {
    Numbers broken =
        new Numbers(1, 2, 3, 4, 5, 6, 7, 8) {
          @Override
          Long read(Long stored) {
            return Optional.of(stored).filter(it -> it < 8).orElseThrow();
          }
        };
    WritingHandler<Long> count =
        (_, writes) -> {
          writes.add("INCR", sum);
          return DONE;
        };

    assertThatThrownBy(
            () -> run(Numbers.upTo(8), (it, writes) -> it == 4 ? null : count.process(it, writes)))
        .hasCauseInstanceOf(NullPointerException.class);
    assertThat(text("GET", sum)).isEqualTo("3");
    assertThatThrownBy(() -> run(broken, count)).hasMessageContaining("No value present");
    assertThat(text("GET", sum)).isEqualTo("7");
  }

  @Test
  void waitingEnvelopesOfAWriteOnlyHandlerShareCommits() {
    Observer observer = new Observer();
    WritingHandler<Long> push =
        (number, writes) -> {
          writes.add("RPUSH", sum, number);
          return DONE;
        };
    var projection = MemdiProjection.exactlyOnce(id, Numbers.upTo(300), push, failing);

    run(projection.withWriteOnlyHandler().withStatusObserver(observer), failing);

    assertThat(list(sum)).isEqualTo(LongStream.rangeClosed(1, 300).boxed().toList());
    String order = String.join(", ", observer.events);
    assertThat(order.split("before \\d+, after")).as("the commits").hasSizeLessThan(100);
  }

  @ParameterizedTest(name = "write-only: {0}")
  @CsvSource({"false, 200", "true, 2000"})
  void handlerWithAStateIsCalledOnceForEachEnvelope(boolean isWriteOnly, int envelopes) {
    countWithPauses(isWriteOnly, envelopes);
  }

  @ParameterizedTest(name = "write-only: {0}")
  @ValueSource(booleans = {false, true})
  @Tag("long")
  void handlerWithAStateCountsManyEnvelopes(boolean isWriteOnly) {
    countWithPauses(isWriteOnly, 20_000);
  }

  private void countWithPauses(boolean isWriteOnly, int envelopes) {
    Set<Long> seen = ConcurrentHashMap.newKeySet();
    AtomicLong calls = new AtomicLong();
    WritingHandler<Long> handler =
        (number, writes) -> {
          LockSupport.parkNanos(number % 50 == 0 ? 100_000 : 0); // as a collection would
          if (seen.add(number)) {
            writes.add("INCR", sum);
          }
          writes.add("SET", fees, calls.incrementAndGet());
          return number % 70 == 0 ? DONE.thenApplyAsync(done -> done) : DONE;
        };
    Numbers source = Numbers.upTo(envelopes);
    var projection =
        declared(MemdiProjection.exactlyOnce(id, source, handler, failing), isWriteOnly);

    projection.mappedSource(failing).asJava().run(failing).toCompletableFuture().join();

    assertThat(List.of(text("GET", sum), text("GET", fees))).containsOnly("" + envelopes);
  }

  @ParameterizedTest(name = "in groups: {0}")
  @ValueSource(booleans = {false, true})
  void restartGetsAHandlerWithoutTheStateOfUndoneEnvelopes(boolean inGroups) {
    AtomicLong handlers = new AtomicLong();
    Supplier<WritingHandler<List<Long>>> totals =
        () -> {
          boolean isFirst = handlers.incrementAndGet() == 1;
          AtomicLong total = new AtomicLong(Long.parseLong("0" + text("GET", sum)));
          return (group, writes) -> {
            group.forEach(number -> writes.add("SET", sum, total.addAndGet(number)));
            writes.add(isFirst && group.contains(4L) ? "NOSUCH" : "PING");
            return DONE;
          };
        };
    Supplier<WritingHandler<Long>> singles =
        () -> {
          WritingHandler<List<Long>> handler = totals.get();
          return (number, writes) -> handler.process(List.of(number), writes);
        };
    var projection =
        inGroups
            ? MemdiProjection.groupedWithin(id, Numbers.upTo(6), totals, failing)
                .withGroup(2, Duration.ofHours(1))
            : MemdiProjection.exactlyOnce(id, Numbers.upTo(6), singles, failing);
    assertThatThrownBy(() -> run(projection, failing)).hasMessageContaining("NOSUCH");

    run(projection, failing);

    assertThat(text("GET", sum)).isEqualTo("21");
    assertThat(handlers).hasValue(2);
  }

  @ParameterizedTest(name = "write-only: {0}")
  @ValueSource(booleans = {false, true})
  void selectReachesNeitherTheOffsetNorTheNextEnvelope(boolean isWriteOnly) {
    WritingHandler<Long> handler =
        (_, writes) -> {
          writes.add("INCR", fees);
          writes.add("select", 1);
          writes.add("INCR", sum);
          return DONE;
        };

    var projection = MemdiProjection.exactlyOnce(id, Numbers.upTo(5), handler, failing);

    run(declared(projection, isWriteOnly), failing);

    assertThat(List.of(text("HGET", hash(), "position"), text("GET", fees))).containsOnly("5");
    try (Jedis jedis = new Jedis("127.0.0.1", port)) {
      jedis.select(1);
      assertThat(jedis.get(sum)).isEqualTo("5");
      assertThat(jedis.keys("*" + id.key())).containsExactly(sum);
    }
  }

  @Test
  void handlerMayFlushOnlyOtherDatabasesThanThatOfTheOffsets() {
    HandlerWrites writes = new HandlerWrites(hash());
    assertThatThrownBy(() -> writes.add("flushdb")).hasMessageContaining("offsets");
    writes.add("SELECT", 1);
    writes.add("FLUSHDB");
    assertThatThrownBy(() -> writes.add("FLUSHALL")).hasMessageContaining("offsets");
    writes.add("SELECT", 0);
    assertThatThrownBy(() -> writes.add("FLUSHDB")).hasMessageContaining("offsets");
    assertThat(writes.commands()).hasSize(3);
  }

  @ParameterizedTest
  @ValueSource(strings = {"PEXPIRE OFFSET 1", "RENAME OFFSET x", "HSET OFFSET paused true"})
  void commandOnTheOffsetIsRefusedBeforeAnyWrite(String command) {
    WritingHandler<Long> handler =
        (number, writes) -> {
          writes.add("INCR", sum);
          String line = number == 2 ? command.replace("OFFSET", hash().utf8()) : "PING";
          writes.add(List.of(line.split(" ")));
          return DONE;
        };

    assertThatThrownBy(() -> run(Numbers.upTo(3), handler)).hasMessageContaining("offset");

    assertThat(List.of(text("HGET", hash(), "position"), text("GET", sum))).containsOnly("1");
  }

  @Test
  void groupCommitsWhollyOrIsSkipped() {
    WritingHandler<List<Long>> handler =
        (group, writes) -> {
          writes.add("RPUSH", sum, group);
          writes.add("INCRBY", fees, group.contains(5L) ? "no number" : "1");
          return DONE;
        };
    var projection = MemdiProjection.groupedWithin(id, Numbers.upTo(8), handler, skipping);

    run(projection.withGroup(3, Duration.ofHours(1)), skipping);

    assertThat(list(sum)).containsExactly(1L, 2L, 3L, 7L, 8L);
    assertThat(text("GET", fees)).isEqualTo("2");
  }

  /** What 0.5.0 stored for the amounts 8 and 10, after the second command for 10 had failed. */
  private void storeHalfDone() {
    HexFormat hex = HexFormat.of();
    String at10 =
        "170100000000000000000000001200080a0000000000000000000001"
            + "170100000000000000000000001200080800000000000000";
    await(
        store.call(
            "HSET", hash(), "offset", hex.parseHex(AT_8), "next", hex.parseHex(at10), "done", 1));
    await(store.call("MSET", sum, 18, fees, 2));
  }

  private CompletionStage<Done> addWithAnyFee(List<Long> amounts, MemdiProjection.Writes writes) {
    long total = amounts.stream().mapToLong(it -> it).sum();
    writes.add("INCRBY", sum, total);
    writes.add("INCRBYFLOAT", fees, total / 4.0);
    return DONE;
  }

  @ParameterizedTest(name = "in groups: {0}")
  @ValueSource(booleans = {false, true})
  void envelopeThatRelease050LeftHalfDoneCompletes(boolean inGroups) {
    storeHalfDone();
    Numbers amounts = new Numbers(8, 10, 20, 30);
    assertThatThrownBy(() -> run(amounts, this::addWithWholeFee))
        .hasMessageContainingAll("offset 10", fees);

    try (LogLines log = new LogLines(ExactDelivery.class.getName())) {
      if (inGroups) {
        run(MemdiProjection.groupedWithin(id, amounts, this::addWithAnyFee, failing), failing);
      } else {
        run(amounts, (amount, writes) -> addWithAnyFee(List.of(amount), writes));
      }
      assertThat(log.lines()).singleElement().asString().contains("offset 10", "the first 1");
    }

    assertThat(List.of(text("GET", sum), text("GET", fees))).containsExactly("68", "17");
  }

  @Test
  void anotherEnvelopeThanTheHalfDoneOneRunsAllItsCommands() {
    storeHalfDone();

    run(new Numbers(8, 20), this::addWithWholeFee);

    assertThat(text("GET", sum)).isEqualTo("38");
  }

  /** Release 0.5.0 has run only the first command of the first envelope. */
  @ParameterizedTest(name = "cleared: {0}")
  @CsvSource({"true, 8", "false, 0"})
  void halfDoneEnvelopeRunsAllItsCommandsOnlyAfterTheOffsetIsCleared(boolean clears, String added) {
    await(store.call("HSET", hash(), "next", HexFormat.of().parseHex(AT_8), "done", 1));
    await(store.call("SET", sum, 0));
    if (clears) {
      RunningProjection running =
          MemdiProjection.exactlyOnce(id, new Numbers(), this::addWithWholeFee, failing)
              .run(failing);
      await(FutureConverters.asJava(running.stop()));
      var management = (RunningProjectionManagement<?>) running;
      await(FutureConverters.asJava(management.setOffset(Option.empty())));
    }

    run(new Numbers(8), this::addWithWholeFee);

    assertThat(List.of(text("GET", sum), text("GET", fees))).containsExactly(added, "2");
  }

  /** The script's text is changed to let the second command fail. */
  @ParameterizedTest
  @CsvSource({"OOM, false", "ERR, true"})
  void failedEnvelopeIsUndoneAndFullMemoryIsNoBadCommand(String code, boolean isBad) {
    String script =
        OffsetStore.ADVANCE.replace(
            "redis.pcall(", "count == 1 and {err = '" + code + " no'} or redis.pcall(");
    OffsetStore offsets =
        new OffsetStore(
            command -> store.call("EVAL", script, command.subList(2, command.size())), hash());
    var writes = List.of(StoreCommands.words("INCR", sum), StoreCommands.words("INCR", fees));
    var next = new OffsetStore.Progress(Bytes.utf8("1"), "1", "");

    Throwable failure =
        catchThrowable(
            () -> await(offsets.advance(OffsetStore.State.at(Bytes.EMPTY), next, writes)));

    assertThat(failure.getCause() instanceof OffsetStore.BadCommandException).isEqualTo(isBad);
    assertThat(failure.getMessage().contains("INCR " + fees)).isEqualTo(isBad);
    assertThat(await(store.call("EXISTS", sum, fees, hash()))).isEqualTo(ReplyValue.integer(0));
  }

  /** The first envelopes read nothing. An asynchronous read runs on another thread. */
  @ParameterizedTest(name = "blocking: {0}")
  @ValueSource(booleans = {false, true})
  void handlerThatReadsSeesAllEarlierWrites(boolean blocks) {
    var stored = Stream.generate(CompletableFuture<Done>::new).limit(21).toList();
    Observer observer =
        new Observer() {
          @Override
          public void offsetProgress(ProjectionId id, Long number) {
            stored.get(number.intValue()).complete(Done.done());
          }
        };
    WritingHandler<Long> handler =
        (number, writes) -> {
          if (number <= 10) {
            writes.add("INCR", sum);
            return DONE;
          }
          Executor reader = blocks ? Runnable::run : Thread::startVirtualThread;
          String count = await(CompletableFuture.supplyAsync(() -> text("GET", sum), reader));
          writes.add("SET", sum, Long.parseLong("0" + count) + 1);
          return blocks ? DONE : stored.get(number.intValue() - 1);
        };
    var projection = MemdiProjection.exactlyOnce(id, Numbers.upTo(20), handler, failing);

    run(projection.withStatusObserver(observer), failing);

    assertThat(text("GET", sum)).isEqualTo("20");
  }

  @Test
  void handlerThatReadsWithJedisLosesNoUpdateByDefault() {
    List<Long> calls = new CopyOnWriteArrayList<>();
    try (Jedis jedis = new Jedis("127.0.0.1", port)) {
      WritingHandler<Long> handler =
          (number, writes) -> {
            calls.add(number);
            writes.add("SET", sum, Long.parseLong(jedis.get(sum)) + 1);
            return DONE;
          };
      jedis.set(sum, "0");

      run(MemdiProjection.exactlyOnce(id, Numbers.upTo(50), handler, failing), failing);
    }

    assertThat(text("GET", sum)).isEqualTo("50");
    assertThat(calls).hasSize(50);
  }

  /**
   * Each letter is an envelope: with a write, with none, asynchronous, slow, large, or with a write
   * that the store refuses in a shared commit. The trace has the calls, and a bar for each commit.
   */
  @ParameterizedTest
  @CsvSource({
    "false, wwaw, 1 | 2 | 3 | 4 |",
    "false, nnwnn, 1 2 3 | 4 5 |",
    "true, wawnw, 1 2 3 4 5 |",
    "true, wswsss, 1 2 3 4 | 5 6 |",
    "true, wlww, 1 2 | 3 4 |",
    "true, wwrw, 1 2 3 4 | | | | |"
  })
  void handlerGetsEachEnvelopeOnceHoweverCommitsAreCut(
      boolean isWriteOnly, String kinds, String callsAndCommits) {
    AtomicLong now = new AtomicLong();
    List<String> trace = new CopyOnWriteArrayList<>();
    StoreCommands commits =
        command -> {
          trace.add("|");
          boolean isShared = Collections.frequency(command, Bytes.utf8("RPUSH")) > 1;
          return isShared && command.contains(Bytes.utf8("r"))
              ? store.call("SET", "too long".repeat(20_000), "x")
              : store.call(command);
        };
    WritingHandler<List<Long>> handler =
        (group, writes) -> {
          char kind = kinds.charAt(group.getFirst().intValue() - 1);
          trace.add(group.getFirst().toString());
          now.addAndGet(kind == 's' ? Duration.ofMillis(60).toNanos() : 0);
          Supplier<Done> write =
              () -> {
                if (kind != 'n') {
                  writes.add("RPUSH", sum, group);
                  writes.add("ECHO", ("" + kind).repeat(kind == 'l' ? 256 << 10 : 1));
                }
                return Done.done();
              };
          return CompletableFuture.supplyAsync(
              write, kind == 'a' ? Thread::startVirtualThread : Runnable::run);
        };
    Observer observer = new Observer();
    var attempt =
        new ProjectionAttempt<>(
            id,
            observer,
            new HandlerRecovery(0, Duration.ZERO, false, Runnable::run),
            () -> false,
            new OffsetStore(commits, hash()),
            OffsetStore.State.at(Bytes.EMPTY));
    List<Long> numbers = LongStream.rangeClosed(1, kinds.length()).boxed().toList();
    var groups =
        numbers.stream()
            .map(it -> new Step<>(it, new OffsetStore.Progress(Bytes.utf8("" + it), "" + it, "")))
            .map(List::of)
            .toList();

    await(new ExactDelivery<>(attempt, handler, isWriteOnly, now::get).deliver(groups));

    assertThat(String.join(" ", trace)).isEqualTo(callsAndCommits);
    assertThat(list(sum))
        .isEqualTo(numbers.stream().filter(it -> kinds.charAt(it.intValue() - 1) != 'n').toList());
    assertThat(observer.events).doesNotHaveDuplicates().hasSize(3 * numbers.size());
  }

  @Test
  void commandMayHaveMoreArgumentsThanLuaUnpacks() {
    List<Long> members = LongStream.range(0, 20_001).boxed().toList();

    run(
        Numbers.upTo(1),
        (_, writes) -> {
          writes.add("RPUSH", sum, members);
          return DONE;
        });

    assertThat(list(sum)).isEqualTo(members);
  }

  @Test
  void argumentsAreSpreadOrRefused() {
    assertThat(StoreCommands.words("SADD", Set.of("a"), new String[] {"b", "c"}, new byte[] {'d'}))
        .extracting(Bytes::utf8)
        .containsExactly("SADD", "a", "b", "c", "d");
    assertThatThrownBy(() -> StoreCommands.words("HSET", Map.of("a", "b")))
        .hasMessageContaining("pass a list");
    assertThatThrownBy(() -> StoreCommands.words("SET", "k", new float[1]))
        .hasMessageContaining("float[]");
  }

  @Test
  void hashShowsTheOffsetAndTheTimeOfItsEvent() {
    run(Numbers.upTo(3), (_, _) -> DONE);

    assertThat(text("HGET", hash(), "position")).isEqualTo("3");
    assertThat(text("HGET", hash(), "event-time")).isEqualTo("3000");
  }

  /** Pekko's {@code TestSourceProvider} is such a source. */
  @Test
  void envelopesThatTheSourceDoesNotVerifyAreSkipped() {
    final class Verified extends Numbers implements VerifiableSourceProvider<Long, Long> {
      Verified() {
        super(4, 5, 8);
      }

      @Override
      public OffsetVerification verifyOffset(Long offset) {
        return offset == 5
            ? OffsetVerification.verificationFailure("odd")
            : OffsetVerification.verificationSuccess();
      }
    }

    run(new Verified(), this::addWithWholeFee);

    assertThat(text("GET", sum)).isEqualTo("12");
  }

  private Handler<Long> recording(List<String> calls) {
    return new Handler<>() {
      @Override
      public CompletionStage<Done> start() {
        calls.add("start");
        return DONE;
      }

      @Override
      public CompletionStage<Done> process(Long envelope) {
        return DONE;
      }

      @Override
      public CompletionStage<Done> stop() {
        calls.add("stop");
        return DONE;
      }
    };
  }

  @Test
  void pausedProjectionStartsNoHandler() {
    List<String> calls = new CopyOnWriteArrayList<>();
    await(store.call("HSET", hash(), "paused", true));
    var projection =
        MemdiProjection.atLeastOnce(id, Numbers.upTo(1), () -> recording(calls), failing);

    try (LogLines log = new LogLines(ProjectionRun.class.getName())) {
      LogLines.enableInfo(ProjectionRun.class);
      RunningProjection running = projection.run(failing);
      Await.that("the start", () -> log.lines().size() + calls.size() > 0);
      await(FutureConverters.asJava(running.stop()));
    }

    assertThat(calls).isEmpty();
  }

  @Test
  void handlerStopsAlthoughTheObserverThrows() {
    List<String> calls = new CopyOnWriteArrayList<>();
    Observer observer =
        new Observer() {
          @Override
          public void stopped(ProjectionId id) {
            throw new IllegalStateException("the observer fails");
          }
        };
    var stopped =
        MemdiProjection.atLeastOnce(id, Numbers.upTo(1), () -> recording(calls), failing)
            .withStatusObserver(observer)
            .mappedSource(failing)
            .asJava()
            .to(Sink.ignore())
            .run(failing);

    await(FutureConverters.asJava(stopped).exceptionally(_ -> Done.done()));

    assertThat(calls).containsExactly("start", "stop");
  }
}
