package dev.memdi.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Condition;
import dev.memdi.api.Database;
import dev.memdi.api.Element;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Step;
import dev.memdi.api.codec.Allowance;
import dev.memdi.command.RandomCalls;
import dev.memdi.engine.SimEngine;
import dev.memdi.search.StoredIndex;
import dev.memdi.search.index.IndexFactory;
import dev.memdi.search.shard.IndexAnswer;
import dev.memdi.search.shard.IndexCodec;
import dev.memdi.search.shard.IndexRequest;
import dev.memdi.search.shard.SearchOptions;
import dev.memdi.store.capacity.DataMemory;
import dev.memdi.store.capacity.KeyspaceUse;
import dev.memdi.store.search.IndexFeed;
import dev.memdi.store.search.IndexHost;
import dev.memdi.store.search.IndexMemory;
import dev.memdi.store.search.IndexStatus;
import dev.memdi.store.search.SearchRules;
import dev.memdi.store.transaction.BatchId;
import dev.memdi.store.transaction.CommitMessage;
import dev.memdi.store.transaction.TransactionCodec;
import dev.memdi.table.layered.FlushRules;
import dev.memdi.table.layered.ReplicaStores;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A store and its indexers, with schedules that the test chooses. */
class IndexFeedTest {
  private static final int ALL = 100_000;
  private static final long LIMIT = 4 << 20;
  private static final BatchId BATCH = new BatchId(0, 1, 1);

  private final DataMemory memory = new DataMemory(LIMIT);
  private final IndexMemory indexMemory = new IndexMemory(memory);
  private Supplier<List<IndexStatus>> status = List::of;
  private int reconciliations;
  private boolean breaks;
  private long now;
  private long answerBytes = StoreBounds.DEFAULT.answerBytes();
  private long sequence = 1_000_000;
  private TestStore store = store(Optional.empty());

  private TestStore store(Optional<ReplicaStores> engine) {
    SearchRules rules =
        new SearchRules() {
          @Override
          public long maxDirtyBytes() {
            return 3000;
          }

          @Override
          public int keysPerSlice() {
            return 4;
          }

          @Override
          public void reconciling(String node, int shard) {
            reconciliations++;
            if (breaks) {
              throw new IllegalStateException("broken");
            }
          }
        };
    return new TestStore(
            StoreRules.SOUND,
            StoreBounds.DEFAULT.withHistoryBytes(0).withAnswerLimit(() -> answerBytes),
            engine,
            KeyspaceUse.unlimited(),
            AnswerDelivery.DIRECT,
            clock ->
                new IndexHost(
                    "a",
                    "default",
                    0,
                    clock,
                    rules,
                    IndexFactory.serial(),
                    indexMemory,
                    _ -> {},
                    it -> status = it))
        .lead(0);
  }

  @Test
  void storeHasNoTimerOnceItsIndexesHaveCaughtUp() {
    put("d:1", "x");
    assertThat(store.timers()).isZero();
    create("i", "d:");
    settle();
    put("other", "x");
    assertThat(status.get().getFirst().documents()).isOne();
    assertThat(store.timers()).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void searchSeesEachEarlierWriteWithoutReconciling(boolean hasEngine) {
    store =
        store(
            Optional.of(
                    new ReplicaStores(
                        "sim",
                        new SimEngine(new SplittableRandom(1)),
                        "r",
                        () -> 1,
                        FlushRules.SOUND))
                .filter(_ -> hasEngine));
    fill(3);
    create("i", "");
    assertThat(search("@t:{x}")).containsExactly("d:0 t x", "d:1 t x", "d:2 t x");
    put("d:0", "y");
    write(TestShard.set("d:1", "a string"));
    step(new Step.Copy(Key.utf8("d:2"), Database.key(1, Bytes.utf8("d:2")), true, false));
    assertThat(search("*")).containsExactly("d:0 t y");
    assertThat(reconciliations).isOne();
  }

  @Test
  void searchEndsInItsOwnViewWhileWritesOutrunTheIndexer() {
    create("i", "d:");
    fill(50);
    ask("i", query("@t:{x}"));
    List<IndexAnswer.Body> answers = List.of();
    for (int round = 0; round < 30 && answers.isEmpty(); round++) {
      store.index(1);
      answers = answers();
      IntStream.range(0, 40).forEach(i -> put("d:" + i, "y"));
      store.pass(20);
    }
    assertThat(lines(answers)).hasSize(50).allMatch(line -> line.endsWith("t x"));
    write(new Operation.Delete(Key.utf8("d:49"), Condition.ALWAYS));
    assertThat(search("@t:{x}")).hasSize(9);
  }

  /** The set of dirty keys holds 28 of these keys. More of them need a reconciliation. */
  @ParameterizedTest(name = "{0} writes, {1} slices of the indexer, {2} writes")
  @CsvSource({"10, 0, 10", "10, 0, 50", "50, 0, 10", "20, 0, 20", "10, 1, 50", "50, 1, 50"})
  void searchSeesTheWritesOfUpdatesThatHaveWaitedTogether(int earlier, int slices, int later) {
    create("i", "d:");
    put("d:gone", "x");
    settle();
    fill(earlier);
    store.pass(IndexFeed.INTERVAL.toMillis());
    store.index(slices);

    put("d:0", "y");
    write(new Operation.Delete(Key.utf8("d:gone"), Condition.ALWAYS));
    IntStream.range(1, later).forEach(i -> put("d:later" + i, "y"));

    assertThat(search("@t:{y}")).hasSize(later);
    assertThat(search("@t:{x}")).hasSize(earlier - 1);
  }

  @Test
  void buildReportsProgressAndAllDocumentsAndDelaysOnlyItsOwnSearches() {
    fill(200);
    put("e:1", "x");
    create("i", "d:");
    create("small", "e:");
    ask("i", query("*"));
    ask("small", query("*"));
    store.index(10);
    assertThat(lines(answers())).containsExactly("e:1 t x");
    store.pass(6000);
    ask("i", new IndexRequest.Info());
    store.index(1);
    List<IndexAnswer.Body> answers = answers();
    assertThat(answers.getFirst().toString()).contains("Timeout", "being built");
    var info = (IndexAnswer.Info) answers.getLast();
    assertThat(info.documents()).isEqualTo(200);
    assertThat(info.progress()).isBetween(0.1, 0.3);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void buildLetsGoOfValuesThatAreDeletedOutsideItsPrefixes(boolean isAwaited) {
    fill(200);
    write(TestShard.set("other", "x".repeat(10_000)));
    List<WeakReference<Object>> cells = new ArrayList<>();
    store.publishedTable.withTable((table, _) ->
        table.scan(Bytes.utf8("other"), null, it -> cells.add(new WeakReference<>(it.cell()))));
    create("i", "d:");
    if (isAwaited) {
      ask("i", query("*"));
    }
    store.pass(20);
    store.index(2);
    write(new Operation.Delete(Key.utf8("other"), Condition.ALWAYS));
    if (isAwaited) {
      put("d:1", "y");
    }
    store.pass(20);
    store.index(2);
    System.gc();
    assertThat(status.get().getFirst().state()).isEqualTo(IndexStatus.State.BUILDING);
    assertThat(cells.getFirst().refersTo(null)).as("the value is garbage").isTrue();
  }

  @Test
  void indexFailsWhenAcceptedWritesWouldOverfillTheHeap() {
    create("i", "d:");
    settle();
    String tags =
        IntStream.range(0, 3000).mapToObj(i -> "tag" + i).collect(Collectors.joining(","));
    IntStream.range(0, 20).forEach(i -> put("d:" + i, tags));
    long others = LIMIT * 139 / 100;
    memory.share(1).changed(others);
    settle();
    assertThat(reconciliations).isOne();
    assertThat(memory.used()).isEqualTo(others);
  }

  @Test
  void oversizedIndexIsBuiltAgainAfterDeletesThatFreeNoHeap() {
    fill(500);
    memory.share(1).changed(LIMIT * 11 / 10);
    create("i", "d:");
    settle();
    assertThat(status.get().getFirst().state()).isEqualTo(IndexStatus.State.FAILED);
    IntStream.range(5, 500)
        .forEach(i -> write(new Operation.Delete(Key.utf8("d:" + i), Condition.ALWAYS)));
    assertThat(search("*")).hasSize(5);
  }

  @Test
  void retriedSearchRunsOnce() {
    create("i", "d:");
    ask("i", query("*"));
    sequence--;
    assertThat(search("*")).isEmpty();
  }

  @Test
  void answerOverItsAllowanceIsRefusedAndSentToTheRetry() {
    create("i", "d:");
    fill(50);
    store.read(Allowance.with(sequence + 1, 256), fetch("i", query("*")), 0);
    store.index(ALL);
    assertThat(store.answers().getLast()).endsWith("TooLarge");
    assertThat(search("*")).hasSize(50);
  }

  @Test
  void answerOverTheLimitOfTheStoreIsRefused() {
    create("i", "d:");
    fill(50);
    answerBytes = 256;
    ask("i", query("*"));
    store.index(ALL);
    assertThat(store.answers().getLast()).isEqualTo(sequence + " TooLarge");
  }

  @Test
  void searchIsRefusedWhileTooManyWaitForTheIndexer() {
    create("i", "d:");
    assertThat(answers()).isEmpty();
    for (int i = 0; i <= 16_384; i++) {
      ask("i", new IndexRequest.Info());
    }
    assertThat(store.answers()).containsExactly(sequence + " Busy");
  }

  @Test
  void searchWaitsForLockOnItsPrefix() {
    create("i", "d:");
    write(
        TransactionCodec.operation(new CommitMessage.Lock(BATCH, List.of(Key.utf8("d:1")), false)));
    ask("i", query("*"));
    store.index(ALL);
    assertThat(answers()).isEmpty();
    write(TransactionCodec.operation(new CommitMessage.Release(BATCH, Optional.empty())));
    store.index(ALL);
    assertThat(lines(answers())).isEmpty();
  }

  @Test
  void expiredFieldLeavesTheIndexBeforeTheLogRemovesIt() {
    create("i", "d:");
    put("d:1", "x");
    step(RandomCalls.of("HSETEX d:1 FIELDS 1 other 1"));
    step(RandomCalls.of("HPEXPIRE d:1 100 FIELDS 1 t"));
    assertThat(search("@t:{x}")).hasSize(1);
    store.apply(100, TestShard.set("unrelated", ""));
    assertThat(search("@t:{x}")).isEmpty();
    assertThat(search("*")).containsExactly("d:1 other 1");
  }

  @Test
  void searchWaitsForTheRemovalOfExpiredKeys() {
    create("i", "d:");
    put("d:1", "x");
    step(RandomCalls.of("HPEXPIRE d:1 100 FIELDS 1 t"));
    now = 100;
    ask("i", query("*"));
    store.index(ALL);
    assertThat(answers()).isEmpty();
    store.commitProposals(now);
    store.index(ALL);
    assertThat(lines(answers())).isEmpty();
  }

  @Test
  void removalsFreeIndexMemoryBeforeTheIndexerSeesThem() {
    create("i", "d:");
    fill(20);
    settle();
    long full = memory.used();
    IntStream.range(0, 10)
        .forEach(i -> write(new Operation.Delete(Key.utf8("d:" + i), Condition.ALWAYS)));
    assertThat(memory.used()).isPositive().isEqualTo(full / 2);
    write(new Operation.Delete(definitionKey("i"), Condition.ALWAYS));
    assertThat(memory.used()).isZero();
    assertThat(status.get()).isEmpty();
  }

  @Test
  void oversizedBuildFailsInAllShardsUntilOtherDataShrink() {
    TestStore sibling = store;
    create("i", "d:");
    fill(1);
    settle();
    store = store(Optional.empty());
    fill(500);
    long others = LIMIT * 11 / 10;
    memory.share(1).changed(others);
    create("i", "d:");
    ask("i", query("*"));
    store.index(ALL);
    sibling.index(ALL);
    assertThat(answers().toString()).contains("does not fit");
    assertThat(memory.used()).isEqualTo(others);
    ask("i", new IndexRequest.Info());
    store.index(ALL);
    assertThat(((IndexAnswer.Info) answers().getFirst()).documents()).isEqualTo(500);
    memory.share(1).changed(-others);
    assertThat(search("*")).hasSize(500);
  }

  @Test
  void exceptionFailsOnlyTheIndexWhichIsBuiltAgain() {
    breaks = true;
    create("i", "d:");
    ask("i", query("*"));
    store.index(ALL);
    assertThat(answers().toString()).contains("has failed on node a", "broken");
    breaks = false;
    put("d:1", "x");
    store.pass(1000);
    assertThat(search("*")).containsExactly("d:1 t x");
  }

  @Test
  void unreadableDefinitionIsIgnored() {
    write(Operation.Set.of(definitionKey("i"), Bytes.utf8("damaged")));
    ask("i", query("*"));
    assertThat(answers()).containsExactly(IndexAnswer.NO_INDEX.body());
  }

  private static Key definitionKey(String name) {
    return new Key(StoredIndex.prefixes(1).getFirst().concat(Bytes.utf8(name)));
  }

  private void create(String name, String prefix) {
    var stored =
        new StoredIndex(
            Bytes.utf8(name), 1, 1, List.of(), words("PREFIX", "1", prefix, "SCHEMA", "t", "TAG"));
    write(Operation.Set.of(definitionKey(name), stored.encode()));
  }

  private void fill(int documents) {
    IntStream.range(0, documents).forEach(i -> put("d:" + i, "x"));
  }

  private void put(String key, String tag) {
    var field = new Element(Bytes.utf8("t"), Bytes.utf8(tag));
    step(
        new Step.Alter(
            Key.utf8(key), CollectionType.HASH, new ElementEdit.Put(List.of(field), true)));
  }

  private void step(Step step) {
    write(new Operation.Steps(List.of(), List.of(step)));
  }

  private void write(Operation.Write write) {
    store.apply(now, write);
  }

  private void settle() {
    store.pass(IndexFeed.INTERVAL.toMillis());
    store.index(ALL);
  }

  private List<String> search(String text) {
    ask("i", query(text));
    store.index(ALL);
    return lines(answers());
  }

  private void ask(String index, IndexRequest.Body body) {
    store.read(++sequence, fetch(index, body), now);
  }

  private static Operation.Read fetch(String index, IndexRequest.Body body) {
    return IndexCodec.toOperation(
        new IndexRequest(Bytes.utf8(index), Duration.ofSeconds(5), 1 << 20, body));
  }

  private static IndexRequest.Body query(String text) {
    return SearchOptions.parse(words(text, "LIMIT", "0", "1000")).search();
  }

  private static List<Bytes> words(String... words) {
    return Stream.of(words).map(Bytes::utf8).toList();
  }

  private List<IndexAnswer.Body> answers() {
    return store.edge.getAllReceived().stream()
        .flatMap(answers -> answers.answers().stream())
        .filter(answer -> answer.sequence() > 1_000_000)
        .map(answer -> IndexCodec.readAnswer(((Outcome.Done) answer.outcome()).result()).body())
        .toList();
  }

  /** The hits of the only answer. */
  private static List<String> lines(List<IndexAnswer.Body> answers) {
    assertThat(answers).singleElement().isInstanceOf(IndexAnswer.Hits.class);
    return ((IndexAnswer.Hits) answers.getFirst())
        .hits().stream()
            .map(hit ->
                hit.key() + " " + String.join(" ", hit.fields().stream().map(Bytes::utf8).toList()))
            .toList();
  }
}
