package dev.memdi.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Condition;
import dev.memdi.api.Database;
import dev.memdi.api.Element;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.api.WriteBounds;
import dev.memdi.api.codec.Allowance;
import dev.memdi.api.resharding.ReshardingMessage;
import dev.memdi.api.resharding.ReshardingRules;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.cluster.peer.Peers;
import dev.memdi.command.RandomCalls;
import dev.memdi.engine.SimEngine;
import dev.memdi.memory.Accounts;
import dev.memdi.memory.HeapGuard;
import dev.memdi.node.shard.OversizedIndexes;
import dev.memdi.search.StoredIndex;
import dev.memdi.search.index.IndexFactory;
import dev.memdi.search.shard.IndexAnswer;
import dev.memdi.search.shard.IndexCodec;
import dev.memdi.search.shard.IndexRequest;
import dev.memdi.search.shard.SearchOptions;
import dev.memdi.store.capacity.DataMemory;
import dev.memdi.store.capacity.KeyspaceUse;
import dev.memdi.store.load.LoadPage;
import dev.memdi.store.load.TableCopy;
import dev.memdi.store.load.TableFeed;
import dev.memdi.store.search.IndexFeed;
import dev.memdi.store.search.IndexHost;
import dev.memdi.store.search.IndexMemory;
import dev.memdi.store.search.IndexStatus;
import dev.memdi.store.search.LargeDocuments;
import dev.memdi.store.search.SearchRules;
import dev.memdi.store.transaction.BatchId;
import dev.memdi.store.transaction.CommitMessage;
import dev.memdi.store.transaction.TransactionCodec;
import dev.memdi.table.ElementReader;
import dev.memdi.table.layered.FlushRules;
import dev.memdi.table.layered.ReplicaStores;
import java.lang.management.ManagementFactory;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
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

  private final OversizedIndexes oversized =
      new OversizedIndexes(Peers.none(), null, Runnable::run);
  private DataMemory memory = new DataMemory(LIMIT);
  private IndexMemory indexMemory = new IndexMemory(memory, oversized);
  private Supplier<List<IndexStatus>> status = List::of;
  private int reconciliations;
  private boolean breaks;
  private boolean ignoresContinuedLoads;
  private long now;
  private long startedAt;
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
          public boolean followsContinuedLoads() {
            return !ignoresContinuedLoads;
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
            new DirectDelivery(),
            clock ->
                new IndexHost(
                    "a",
                    new ShardGeneration(0, 1),
                    0,
                    clock,
                    startedAt,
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
  void searchMissesAnExpiredDocumentAfterOneEntryHoweverManyKeysAreDue() {
    create("i", "d:");
    fill(2);
    step(RandomCalls.of("PEXPIRE d:0 60"));
    write(
        new Operation.SetMany(
            IntStream.range(0, 10_000).mapToObj(i -> TestShard.set("k" + i, "", 50)).toList()));
    assertThat(search("*")).hasSize(2);
    now = 60;
    ask("i", query("*"));
    store.index(ALL);
    assertThat(answers()).isEmpty();

    store.commitProposals(now);
    store.index(ALL);

    assertThat(lines(answers())).containsExactly("d:1 t x");
    assertThat(store.keys()).isGreaterThan(5_000);
  }

  /** Its removal has the same causes as that of a hash whose last field has expired. */
  @Test
  void deletedHashWithAnExpiredFieldLeavesTheIndex() {
    create("i", "d:");
    fill(2);
    step(RandomCalls.of("HSET d:0 other 1"));
    step(RandomCalls.of("HPEXPIRE d:0 60 FIELDS 1 other"));
    now = 60;
    put("unrelated", "x");
    assertThat(search("*")).containsExactly("d:0 t x", "d:1 t x");

    write(new Operation.Delete(Key.utf8("d:0"), Condition.ALWAYS));

    assertThat(search("*")).containsExactly("d:1 t x");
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
    long empty = memory.used();
    String tags =
        IntStream.range(0, 3000).mapToObj(i -> "tag" + i).collect(Collectors.joining(","));
    IntStream.range(0, 20).forEach(i -> put("d:" + i, tags));
    long others = LIMIT * 139 / 100;
    memory.share(1).changed(others);
    settle();
    assertThat(reconciliations).isOne();
    assertThat(memory.used()).isEqualTo(others + empty);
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

  @ParameterizedTest(name = "built later: {0}")
  @ValueSource(booleans = {false, true})
  void smallIndexesFailUntilTheirSumFits(boolean isBuiltLater) {
    memory.share(1).changed(isBuiltLater ? LIMIT * 8 / 10 : LIMIT * 11 / 10);
    fill(isBuiltLater ? 15 : 0);
    IntStream.range(0, 150).forEach(i -> create("i" + i, "d:"));
    for (int i = 0; i < 15 && !isBuiltLater; i++) {
      settle();
      put("d:" + i, "x");
    }
    settle();
    settle(); // an index may fail one whose turn was before its own
    assertThat(status.get()).allMatch(index -> index.bytes() < LIMIT / 100);
    assertThat((double) memory.used() / LIMIT).isLessThanOrEqualTo(isBuiltLater ? 1.1 : 1.4);
    assertThat(states()).containsOnly(IndexStatus.State.READY, IndexStatus.State.FAILED);
  }

  @Test
  void largestIndexFailsWhenWritesToASmallOneOverfillTheHeap() {
    fill(500);
    create("large", "d:");
    create("small", "e:");
    settle();
    memory.share(1).changed(LIMIT * 14 / 10 - memory.used());
    put("e:1", "x");
    settle();
    settle();
    assertThat(states()).containsExactly(IndexStatus.State.FAILED, IndexStatus.State.READY);

    memory.share(1).changed(-LIMIT);
    put("other", "x");
    settle();
    assertThat(states()).containsOnly(IndexStatus.State.READY);
  }

  @Test
  void heapThatStaysFullFailsTheLargestIndexWhateverWasCounted() {
    fill(500);
    create("large", "d:");
    create("small", "d:1");
    settle();
    HeapGuard guard = Accounts.ample().guard();
    guard.relievedBy(indexMemory::shedLargest);
    guard.collected(990_000, 1_000_000, true);
    settle();
    assertThat(states()).containsOnly(IndexStatus.State.READY);
    guard.collected(990_000, 1_000_000, true);
    settle();
    assertThat(states()).containsExactly(IndexStatus.State.FAILED, IndexStatus.State.READY);

    store.pass(60_000);
    put("d:0", "y");
    settle();
    assertThat(states()).containsOnly(IndexStatus.State.READY);
  }

  @Test
  void buildThatDoesNotFitSparesALargerIndexThatServes() {
    fill(500);
    create("large", "d:");
    settle();
    memory.share(1).changed(LIMIT * 11 / 10 - memory.used());
    create("small", "d:1");
    settle();
    settle();
    assertThat(states()).containsExactly(IndexStatus.State.READY, IndexStatus.State.FAILED);
  }

  @Test
  void definitionCountsOnceForAllShardsOfTheNode() {
    String schema =
        IntStream.range(0, 1000).mapToObj(i -> " f" + i + " TAG").collect(Collectors.joining());
    TestStore first = store;
    define("i", "SCHEMA" + schema);
    long once = memory.used();
    assertThat(once).isGreaterThan(200_000);
    store = store(Optional.empty());
    define("i", "SCHEMA" + schema);
    assertThat(memory.used()).isBetween(once, once + 10_000);

    first.apply(now, new Operation.Delete(definitionKey("i"), Condition.ALWAYS));
    assertThat(memory.used()).isEqualTo(once);
  }

  @Test
  void changeReachesEachIndexWithAPrefixOfItsKey() {
    List<String> prefixes = List.of("", "a", "a:", "a:1", "a:10", "a:2", "ab", "b:", "é");
    List<String> keys = List.of("0", "a", "a:", "a:1", "a:100", "a:11", "a:3", "ac", "b", "é1");
    prefixes.forEach(prefix -> create("i" + prefix, prefix));
    settle();
    keys.forEach(key -> put(key, "x"));
    settle();
    assertThat(status.get())
        .map(IndexStatus::documents)
        .isEqualTo(
            prefixes.stream()
                .map(prefix -> keys.stream().filter(key -> key.startsWith(prefix)).count())
                .toList());
  }

  @Test
  void changeOfAMemberWithoutAFieldDoesNotCopyTheDocument() {
    define("i", "ON JSON SCHEMA $.t AS t TAG");
    step(RandomCalls.of("JSON.SET d $ " + json(10_000)));
    settle();
    step(RandomCalls.of("JSON.ARRAPPEND d $.log 1"));
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    settle();
    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(250_000);

    step(RandomCalls.of("JSON.SET d $.t \"y\""));
    ask("i", SearchOptions.parse(words("@t:{y}", "RETURN", "1", "t"), 1).search());
    store.index(ALL);
    assertThat(lines(answers())).containsExactly("d t y");
  }

  /** A restore writes the pieces of a large document one page after another. */
  @Test
  void documentIsLeftOutUntilItHasAllItsPieces() {
    define("i", "ON JSON SCHEMA $.t AS t TAG");
    step(RandomCalls.of("JSON.SET d $ " + json(1000)));
    List<Element> pieces = elementsOf("d");
    assertThat(search("@t:{x}")).hasSize(1);

    write(new Operation.Delete(Key.utf8("d"), Condition.ALWAYS));
    int missing = pieces.size() / 2;
    restore(true, pieces.stream().filter(it -> !it.equals(pieces.get(missing))).toList());
    assertThat(search("@t:{x}")).isEmpty();
    restore(false, pieces.subList(missing, missing + 1));
    assertThat(search("@t:{x}")).containsExactly("d $ " + json(1000));
  }

  @ParameterizedTest
  @CsvSource({"$.log, true", "$, true", "t, false"})
  void onlyALargeReturnedValueWaitsForOtherLargeDocuments(String field, boolean waits)
      throws InterruptedException {
    define("i", "ON JSON SCHEMA $.t AS t TAG");
    step(RandomCalls.of("JSON.SET d $ " + json(2000)));
    assertThat(search("@t:{x}")).hasSize(1);
    ask("i", SearchOptions.parse(words("@t:{x}", "RETURN", "1", field), 1).search());

    assertThat(LargeDocuments.delays(() -> store.index(ALL))).isEqualTo(waits);
    assertThat(lines(answers())).singleElement().asString().startsWith("d " + field + " ");
  }

  @Test
  void searchTimesOutWhileItsIndexerIsBusy() {
    create("i", "d:");
    settle();
    ask("i", query("*"));
    store.pass(5000);
    assertThat(answers()).isEmpty();
    store.pass(500);
    assertThat(answers()).containsExactly(IndexAnswer.Failure.TIMEOUT);

    store.index(ALL);
    store.pass(500);
    assertThat(answers()).isEmpty();
    assertThat(store.timers()).isZero();
  }

  @Test
  void oldIndexAnswersOnOldFieldsAndStaysCurrentWhileAnAlteredOneIsBuilt() {
    fillAndAlter(" u TAG");
    put("d:7", "y");
    assertThat(lines(answersDuringBuild("@t:{y}"))).containsExactly("d:7 t y");
    define("i", "SCHEMA t TAG u TAG v TAG");
    write(new Operation.Delete(Key.utf8("d:7"), Condition.ALWAYS));
    assertThat(lines(answersDuringBuild("@t:{y}"))).isEmpty();
    assertThat(answersDuringBuild("@t:{").toString()).contains("Syntax error");

    settle();
    long withBoth = memory.used();
    settle();
    assertThat(memory.used()).isLessThan(withBoth * 6 / 10);
    store.pass(1000);
    assertThat(store.timers()).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"@u:z", "z", "-@t:{x} SORTBY u", "-@t:{x} RETURN 1 u"})
  void searchOnANewFieldWaitsForTheAlteredIndex(String search) {
    step(RandomCalls.of("HSET d:new w z"));
    fillAndAlter(" w AS u TEXT");
    assertThat(answersDuringBuild(search.split(" "))).isEmpty();
    store.index(ALL);
    assertThat(lines(answers())).singleElement().asString().matches("d:new [uw] z");
  }

  @Test
  void nearlyFullNodeDropsTheOldIndexAndLosesNoSearch() {
    fillAndAlter(" u TAG");
    long withOld = memory.used();
    ask("i", query("@t:{x}"));
    memory.share(1).changed(LIMIT * 85 / 100);
    store.pass(20);
    assertThat(memory.used() - LIMIT * 85 / 100).isLessThan(withOld / 10);
    store.index(0);
    store.index(ALL);
    assertThat(lines(answers())).hasSize(200);
  }

  private void fillAndAlter(String field) {
    define("i", "SCHEMA t TAG");
    fill(200);
    settle();
    define("i", "SCHEMA t TAG" + field);
    store.pass(IndexFeed.INTERVAL.toMillis());
  }

  private List<IndexAnswer.Body> answersDuringBuild(String... search) {
    ask("i", SearchOptions.parse(words(search), 1).search());
    store.index(3);
    assertThat(states()).containsExactly(IndexStatus.State.BUILDING);
    return answers();
  }

  @Test
  void loadingShardBuildsItsIndexAndAnswersAsSoonAsItOpens() {
    create("i", "d:");
    fill(200);
    Copy copy = new Copy();
    copy.round(this::settle);
    assertThat(status.get()).singleElement().extracting(IndexStatus::documents).isEqualTo(200L);

    copy.atSource(() -> write(new Operation.Delete(Key.utf8("d:7"), Condition.ALWAYS)));
    copy.atSource(() -> put("d:8", "y"));
    copy.round(this::settle);
    reconciliations = 0;
    write(new ReshardingMessage.Open().operation());
    ask("i", query("@t:{x}"));
    store.index(1);
    assertThat(lines(answers())).hasSize(198);
    assertThat(reconciliations).isZero();
  }

  /** The indexed field of the large hash comes in its last load. Other keys hide that load. */
  @ParameterizedTest(name = "{0} other keys, planted bug: {1}")
  @CsvSource({"0, false", "100, false", "0, true"})
  void documentThatSpansLoadsIsIndexedWhole(int others, boolean hasBug) {
    ignoresContinuedLoads = hasBug;
    create("i", "d:");
    Copy copy = new Copy();
    copy.round(this::settle);
    String fields =
        IntStream.range(0, 300).mapToObj(i -> " f" + i + " 0").collect(Collectors.joining());
    copy.atSource(() -> step(RandomCalls.of("HSET d:!" + fields + " t y")));
    copy.atSource(() -> fill(others));
    copy.round(() -> {
      if (status.get().getFirst().documents() == 0) {
        settle();
      }
    });
    write(new ReshardingMessage.Open().operation());
    assertThat(search("@t:{y}")).hasSize(hasBug ? 0 : 1).allMatch(hit -> hit.startsWith("d:! "));
  }

  /** Copies the present store into a loading one, which becomes the present one. */
  private final class Copy {
    private final TestStore source = store;
    private final LoadPage page = new LoadPage(0, _ -> {});
    private final TableFeed feed = new TableFeed(() -> LIMIT);
    private final TableCopy rows =
        new TableCopy(
            new ShardGeneration(1, 1), new TreeMap<>(Map.of(0, page)), 500, ReshardingRules.ALL);
    private long loads;

    Copy() {
      store = store(Optional.empty());
      write(new ReshardingMessage.BeginLoading().operation());
    }

    void atSource(Runnable writes) {
      TestStore target = store;
      store = source;
      writes.run();
      store = target;
    }

    void round(Runnable afterLoad) {
      List<TableFeed.Capture> captures = new ArrayList<>();
      source.publishedTable.withTable(
          (table, index) -> captures.add(feed.next(table, index).orElseThrow()));
      source.index(0);
      TableCopy.Round round = rows.begin(captures.getFirst());
      while (round.hasChanges() || !rows.isScanned()) {
        if (round.hasChanges()) {
          round.writeChanges();
        } else {
          round.scan();
        }
        write(new ReshardingMessage.Load(0, ++loads, page.take()).operation());
        afterLoad.run();
      }
    }
  }

  @Test
  void buildReservesWhatItWillNeedAgainstWritesButEvictsNothing() {
    fill(1000);
    create("i", "d:");
    settle();
    long built = memory.used();
    write(new Operation.Delete(definitionKey("i"), Condition.ALWAYS));

    memory.share(1).heldBy(true, _ -> false);
    memory.share(1).changed(LIMIT - built * 8 / 10);
    startedAt = 1_000; // after the entries that it replays
    store = store(Optional.empty());
    fill(1000);
    create("i", "d:");
    store.pass(IndexFeed.INTERVAL.toMillis());
    store.index(5);
    assertThat(memory.used()).isLessThan(LIMIT - built / 2);
    assertThat(memory.room(1)).isEqualTo(WriteBounds.Room.FULL);
    store.index(ALL);
    assertThat(states()).containsExactly(IndexStatus.State.READY);

    write(new Operation.Delete(definitionKey("i"), Condition.ALWAYS));
    assertThat(memory.room(1)).isEqualTo(WriteBounds.Room.FREE);
  }

  @Test
  void buildInTheCopyOfAReshardingStopsNoWrites() {
    memory.lend(LIMIT, () -> LIMIT, () -> false);
    memory.share(0).standsBy(true);
    memory.share(1).heldBy(true, _ -> false);
    memory.share(1).changed(LIMIT - 1);
    startedAt = 1_000;
    store = store(Optional.empty());
    fill(1000);
    create("i", "d:");
    store.pass(IndexFeed.INTERVAL.toMillis());
    store.index(5);
    assertThat(memory.room(1)).isEqualTo(WriteBounds.Room.FREE);

    store.index(ALL);
    assertThat(states()).containsExactly(IndexStatus.State.READY);
    assertThat(memory.loan()).isPositive();
  }

  @ParameterizedTest(name = "catches up before the replay: {0}")
  @ValueSource(booleans = {false, true})
  void rebuildIsUnsizedUntilItHasReservedItsMemory(boolean catchesUpFirst) {
    DataMemory.Share other = otherKeyspace(false, 0);
    startedAt = 1_000;
    store = store(Optional.empty());
    if (catchesUpFirst) {
      create("i", "d:");
      settle();
      assertThat(memory.hasUnsizedIndexes()).isFalse();
    }
    fill(10_000);
    create("i", "d:");
    other.changed(LIMIT / 2); // the index takes more than the rest
    store.pass(IndexFeed.INTERVAL.toMillis());
    for (int slice = 0; slice < 20; slice++) {
      assertThat(memory.hasUnsizedIndexes() || memory.room(1) == WriteBounds.Room.FULL)
          .as("writes wait or are refused after %d slices", slice)
          .isTrue();
      store.index(1);
    }
    assertThat(memory.hasUnsizedIndexes()).isFalse();
  }

  @Test
  void rebuildCountsItsDocumentsBeforeItIndexesMoreThanASample() {
    startedAt = 1_000;
    store = store(Optional.empty());
    fill(20_000);
    create("i", "d:");
    store.pass(IndexFeed.INTERVAL.toMillis());
    while (memory.hasUnsizedIndexes()) {
      store.index(1);
    }
    assertThat(status.get().getFirst().documents()).isBetween(1L, 20L);
  }

  @ParameterizedTest(name = "dropped: {0}")
  @ValueSource(booleans = {false, true})
  void slowOrDroppedRebuildDelaysNoWrites(boolean isDropped) {
    startedAt = 1_000;
    store = store(Optional.empty());
    fill(10_000);
    create("i", "d:");
    store.pass(IndexFeed.INTERVAL.toMillis());
    store.index(1);
    assertThat(memory.hasUnsizedIndexes()).isTrue();
    if (isDropped) {
      write(new Operation.Delete(definitionKey("i"), Condition.ALWAYS));
    } else {
      store.pass(1_001);
      store.index(1);
    }
    assertThat(memory.hasUnsizedIndexes()).isFalse();
  }

  @ParameterizedTest(name = "a cache: {0}")
  @ValueSource(booleans = {false, true})
  void newIndexFailsBeforeAnotherKeyspaceEvictsOrIsRefused(boolean isCache) {
    DataMemory.Share other = otherKeyspace(isCache, isCache ? 82 : 93);
    fill(1500);
    create("i", "d:");
    settle();
    assertThat(states()).containsExactly(IndexStatus.State.FAILED);
    assertThat(memory.room(1)).isEqualTo(WriteBounds.Room.FREE);

    other.changed(-LIMIT / 5);
    assertThat(search("@t:{y}")).isEmpty();
  }

  @ParameterizedTest(name = "a cache: {0}")
  @ValueSource(booleans = {false, true})
  void indexesThatGrowByAcceptedWritesFailBeforeAnotherKeyspaceSuffers(boolean isCache) {
    otherKeyspace(isCache, 60);
    IntStream.range(0, 30).forEach(i -> create("i" + i, "d:"));
    settle();
    for (int i = 0; i < 400; i++) {
      put("d:" + i, "x");
      settle();
      assertThat((double) memory.used() / LIMIT).isLessThan(isCache ? 0.905 : 1.005);
    }
    assertThat(states()).containsOnly(IndexStatus.State.READY, IndexStatus.State.FAILED);
  }

  @Test
  void newIndexFailsBeforeAKeyspaceThatIsFullEarlyForItsOwnIndexes() {
    DataMemory.Share other = otherKeyspace(false, 0);
    fill(300);
    create("i", "d:");
    settle();
    long size = memory.used();
    write(new Operation.Delete(definitionKey("i"), Condition.ALWAYS));
    memory.share(0).heldBy(true, _ -> false);
    other.belongsTo(new ShardGeneration(1, 1));
    other.indexChanged(LIMIT * 96 / 100 - size);

    create("i", "d:");
    settle();

    assertThat(states()).containsExactly(IndexStatus.State.FAILED);
  }

  @Test
  void backlogThatWasCountedInTimeFailsNoIndex() {
    fill(1500);
    create("i", "d:");
    settle();
    IntStream.range(1500, 2500).forEach(i -> put("d:" + i, "x"));
    store.pass(IndexFeed.INTERVAL.toMillis());
    otherKeyspace(true, 0).changed(LIMIT * 9 / 10 - memory.used());
    settle();
    assertThat(states()).containsExactly(IndexStatus.State.READY);
  }

  @Test
  void indexSurvivesSmallChangesWhenAnotherKeyspaceHasFilledTheNode() {
    fill(1500);
    create("i", "d:");
    settle();
    otherKeyspace(false, 100);
    put("d:new", "y");
    assertThat(search("@t:{y}")).hasSize(1);
  }

  @ParameterizedTest(name = "a cache: {0}, had failed: {1}")
  @CsvSource({"false, false", "false, true", "true, false", "true, true"})
  void afterARestartOnlyAnIndexThatHadFailedYields(boolean isCache, boolean hadFailed) {
    otherKeyspace(isCache, hadFailed ? 82 : 0);
    fill(1500);
    create("i", "d:");
    settle();

    memory = new DataMemory(LIMIT);
    indexMemory = new IndexMemory(memory, oversized);
    otherKeyspace(isCache, 82);
    startedAt = 1_000;
    store = store(Optional.empty());
    create("i", "d:");
    settle(); // it catches up before the log is replayed
    fill(1500);
    settle();
    assertThat(states())
        .containsExactly(hadFailed ? IndexStatus.State.FAILED : IndexStatus.State.READY);
  }

  @ParameterizedTest(name = "dropped: {0}")
  @ValueSource(booleans = {false, true})
  void failureIsForgottenWhenTheIndexFitsOrIsDropped(boolean isDropped) {
    long index = 31 + Bytes.utf8("i").hashCode();
    DataMemory.Share other = otherKeyspace(false, 93);
    fill(1500);
    create("i", "d:");
    settle();
    assertThat(oversized.contains(index)).isTrue();
    if (isDropped) {
      write(new Operation.Delete(definitionKey("i"), Condition.ALWAYS));
    } else {
      other.changed(-LIMIT / 5);
      assertThat(search("@t:{y}")).isEmpty();
    }
    assertThat(oversized.contains(index)).isFalse();
  }

  private DataMemory.Share otherKeyspace(boolean isCache, int percent) {
    DataMemory.Share other = memory.share(1);
    other.heldBy(true, _ -> false);
    other.relievedBy(() -> isCache);
    other.changed(LIMIT * percent / 100);
    return other;
  }

  @Test
  void indexLargerThanTheLimitFailsAfterARestartBeforeACacheEvicts() {
    otherKeyspace(true, 75);
    startedAt = 1_000;
    store = store(Optional.empty());
    fill(20_000);
    create("i", "d:");
    while (states().contains(IndexStatus.State.BUILDING)) {
      store.pass(IndexFeed.INTERVAL.toMillis());
      store.index(1);
      assertThat(memory.used()).isLessThan(LIMIT * 9 / 10);
    }
    assertThat(states()).containsExactly(IndexStatus.State.FAILED);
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
    lock("d:1");
    ask("i", query("*"));
    store.index(ALL);
    assertThat(answers()).isEmpty();
    write(TransactionCodec.operation(new CommitMessage.Release(BATCH, Optional.empty())));
    store.index(ALL);
    assertThat(lines(answers())).isEmpty();
  }

  /** The holder of the lock has read the key before its deadline, and may still remove its TTL. */
  @ParameterizedTest
  @ValueSource(strings = {"PEXPIRE d:1 100", "HPEXPIRE d:1 100 FIELDS 1 t"})
  void queuedSearchFindsADocumentThatWasLockedBeforeItsDeadline(String expiry) {
    create("i", "d:");
    put("d:1", "x");
    step(RandomCalls.of(expiry));
    ask("i", query("@t:{x}"));
    now = 50;
    lock("d:1");
    now = 150;
    put("d:2", "y");
    settle();
    assertThat(lines(answers())).containsExactly("d:1 t x");

    write(TransactionCodec.operation(new CommitMessage.Release(BATCH, Optional.empty())));
    assertThat(search("@t:{x}")).isEmpty();
  }

  @Test
  void lockOutsideThePrefixesKeepsNoExpiredDocumentInASearch() {
    create("i", "d:");
    fill(2);
    step(RandomCalls.of("PEXPIRE d:0 100"));
    lock("other");
    now = 150;
    put("unrelated", "x");
    ask("i", query("@t:{x}"));
    lock("d:1");
    put("d:2", "y");
    settle();
    assertThat(lines(answers())).containsExactly("d:1 t x");
  }

  private void lock(String key) {
    write(TransactionCodec.operation(new CommitMessage.Lock(BATCH, List.of(Key.utf8(key)), false)));
  }

  @Test
  void buildReservesTheMemoryOfDeadlines() {
    long[] reserved = new long[2];
    long[] built = new long[2];
    for (int timed = 0; timed < 2; timed++) {
      memory = new DataMemory(LIMIT);
      indexMemory = new IndexMemory(memory, oversized);
      store = store(Optional.empty());
      for (int i = 100; i < 300; i++) {
        put("d:" + i, "x");
        step(RandomCalls.of(timed == 1 ? "PEXPIRE d:" + i + " 9000" : "PERSIST d:" + i));
      }
      create("i", "d:");
      store.pass(IndexFeed.INTERVAL.toMillis());
      store.index(25);
      assertThat(states()).containsExactly(IndexStatus.State.BUILDING);
      var ahead = (Number) assertThat(memory).extracting("reserved").actual();
      reserved[timed] = memory.used() + ahead.longValue();
      settle();
      built[timed] = memory.used();
    }
    assertThat(reserved[1] - reserved[0]).isGreaterThan((built[1] - built[0]) * 9 / 10);
    assertThat(built[1] - built[0]).isEqualTo(200L * 40 + 110); // they share one deadline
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
    long empty = memory.used();
    fill(20);
    settle();
    long ofDocuments = memory.used() - empty;
    IntStream.range(0, 10)
        .forEach(i -> write(new Operation.Delete(Key.utf8("d:" + i), Condition.ALWAYS)));
    assertThat(memory.used() - empty).isPositive().isEqualTo(ofDocuments / 2);
    write(new Operation.Delete(definitionKey("i"), Condition.ALWAYS));
    assertThat(memory.used()).isZero();
    assertThat(status.get()).isEmpty();
  }

  @Test
  void oversizedBuildFailsInAllShardsUntilOtherDataShrink() {
    TestStore sibling = store;
    create("i", "d:");
    store = store(Optional.empty());
    fill(500);
    create("i", "d:");
    long empty = memory.used();
    sibling.apply(now, new Operation.Steps(List.of(), List.of(RandomCalls.of("HSET d:0 t x"))));
    sibling.pass(IndexFeed.INTERVAL.toMillis());
    sibling.index(ALL);
    assertThat(memory.used()).isGreaterThan(empty);
    long others = LIMIT * 11 / 10;
    memory.share(1).changed(others);
    ask("i", query("*"));
    store.index(ALL);
    sibling.index(ALL);
    assertThat(answers().toString()).contains("does not fit");
    assertThat(memory.used()).isEqualTo(others + empty);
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
    define(name, "PREFIX 1 " + prefix + " SCHEMA t TAG");
  }

  private void define(String name, String arguments) {
    var stored = new StoredIndex(Bytes.utf8(name), 1, 1, List.of(), words(arguments.split(" ")));
    write(Operation.Set.of(definitionKey(name), stored.encode()));
  }

  private List<IndexStatus.State> states() {
    return status.get().stream().map(IndexStatus::state).toList();
  }

  /** Each entry of its log takes 100 bytes. */
  private static String json(int entries) {
    return "{\"log\":[" + ("\"" + "e".repeat(97) + "\",").repeat(entries) + "0],\"t\":\"x\"}";
  }

  private List<Element> elementsOf(String key) {
    List<Element> all = new ArrayList<>();
    store.publishedTable.withTable((table, _) ->
        table.scan(
            Bytes.utf8(key),
            null,
            stored -> {
              var reader = new ElementReader(table.elements().cells(), stored.number());
              Result read = reader.read(new ElementQuery.All(true), LIMIT, LIMIT);
              return all.addAll(((Result.Elements) read).elements());
            }));
    store.index(0);
    return all;
  }

  private void restore(boolean isFirst, List<Element> pieces) {
    var page = new ElementEdit.Restore(0, isFirst, pieces);
    step(new Step.Alter(Key.utf8("d"), CollectionType.JSON, page));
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
    return SearchOptions.parse(words(text, "LIMIT", "0", "1000"), 1).search();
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
