package dev.memdi.store;

import static dev.memdi.store.TestShard.bytes;
import static dev.memdi.store.TestShard.key;
import static dev.memdi.store.TestShard.set;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Answers;
import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.Condition;
import dev.memdi.api.Database;
import dev.memdi.api.Expiry;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.engine.SimEngine;
import dev.memdi.table.layered.FlushRules;
import dev.memdi.table.layered.ReplicaStores;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads while the log has many expired keys to remove. */
class ExpiryBacklogTest {
  private static final int MANY = 3 * WriteExecutor.MAX_EXPIRED_AT_ONCE;
  private static final Operation.Read GET = new Operation.Get(key("last"));

  /** Keys that expire at 50. The log removes the key "last" after all others. */
  private static Operation.Write expiring(int others) {
    return new Operation.SetMany(
        IntStream.rangeClosed(0, others)
            .mapToObj(i -> set(i == others ? "last" : "k" + i, "1", 50))
            .toList());
  }

  private static TestStore storeWithExpiring(int others, boolean hasEngine) {
    Random random = new Random(1);
    var engine =
        new ReplicaStores("sim", new SimEngine(random), "r", random::nextLong, FlushRules.SOUND);
    TestStore store =
        new TestStore(
            StoreRules.SOUND, StoreBounds.DEFAULT, Optional.of(engine).filter(_ -> hasEngine));
    store.lead(0).apply(0, expiring(others));
    store.answers();
    return store;
  }

  @ParameterizedTest
  @CsvSource({"10, false", "30000, false", "10, true", "30000, true"})
  void readsWaitForOneEntryHoweverManyKeysAreDue(int others, boolean hasEngine) {
    TestStore store = storeWithExpiring(others, hasEngine);
    List<Operation.Read> reads =
        List.of(
            GET,
            new Operation.Count(Bytes.EMPTY),
            new Operation.Count(bytes("k")),
            new Operation.Names(Bytes.EMPTY, Optional.empty(), 10),
            new Operation.Scan(bytes("l"), Optional.empty(), 10));
    IntStream.range(0, reads.size()).forEach(i -> store.read(i, reads.get(i), 50));
    assertThat(store.answers()).isEmpty();

    store.commitProposals(50);
    store.endScans();

    Result none = new Result.Counted(0);
    Result empty = new Result.Page(List.of(), false);
    assertThat(results(store)).containsExactly(new Result.Missing(), none, none, empty, empty);
    assertThat(store.keys()).isEqualTo(Math.max(0, others + 1 - WriteExecutor.MAX_EXPIRED_AT_ONCE));
    store.read(9, GET, 60);
    assertThat(store.answers()).as("a later read needs no entry").containsExactly("9 Missing");
  }

  private static List<Result> results(TestStore store) {
    return store.edge.getAllReceived().stream()
        .flatMap(all -> all.answers().stream())
        .map(answer -> ((Outcome.Done) answer.outcome()).result())
        .toList();
  }

  @ParameterizedTest
  @CsvSource({"false, false", "false, true", "true, false", "true, true"})
  void readsAndWritesPassAScanOfManyExpiredKeys(boolean hasEngine, boolean values) {
    TestStore store = storeWithExpiring(30_000, hasEngine);
    store.apply(50, new Operation.SetMany(List.of(set("a", "1"), set("y", "1"), set("z", "1"))));
    store.answers();
    store.holdLongRuns();
    Operation.Read scan =
        values
            ? new Operation.Scan(Bytes.EMPTY, Optional.empty(), 2)
            : new Operation.Names(Bytes.EMPTY, Optional.empty(), 2);

    store.read(7, scan, 50);
    store.read(7, scan, 50); // a retry
    store.read(8, GET, 50);
    store.read(9, new Operation.Names(bytes("y"), Optional.empty(), 2), 50);
    store.apply(50, set("m", "1"));
    assertThat(store.answers()).containsExactly("8 Missing", "9 Page", "3 Written");
    store.pass(SearchReads.TICK.toMillis());
    assertThat(store.edge.receiveMessage())
        .isEqualTo(new Answers(TestShard.SHARD, Answers.Progress.LOCK));

    store.endScans();
    List<Result> pages = results(store);
    assertThat(pages).hasSize(1);
    Result.Page page = (Result.Page) pages.getFirst();
    assertThat(page.entries()).map(Result.Entry::key).containsExactly(key("a"), key("y"));
    assertThat(page.more()).isTrue();
  }

  /** Too many deadlines to follow, in several databases, so a count must read the expired keys. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void readsAndWritesPassACountOfManyExpiredKeys(boolean hasEngine) {
    TestStore store = storeWithExpiring(MANY, hasEngine);
    store.apply(
        0,
        new Operation.SetMany(
            IntStream.range(0, 300)
                .mapToObj(i ->
                    new Operation.Set(
                        Database.key(1 + i / 40, bytes("k" + i)),
                        bytes("1"),
                        new Expiry.After(Duration.ofMillis(1 + i % 40)),
                        Condition.ALWAYS))
                .toList()));
    store.apply(50, set("live", "1"));
    store.answers();

    store.read(7, new Operation.Count(Bytes.EMPTY), 50);
    store.read(7, new Operation.Count(Bytes.EMPTY), 50); // a retry
    store.read(8, GET, 50);
    store.apply(50, new Operation.SetMany(List.of(set("k0", "2"), set("last", "2"))));
    assertThat(store.answers()).hasSize(2).first().isEqualTo("8 Missing");

    store.endScans();
    assertThat(results(store)).containsExactly(new Result.Counted(3));
  }

  @Test
  void readsPassMoreScansThanThereAreViews() {
    TestStore store = storeWithExpiring(30_000, false);
    store.apply(50, set("z", "1"));
    store.answers();
    store.holdLongRuns();

    for (int i = 0; i < 6; i++) {
      store.read(i, new Operation.Names(Bytes.EMPTY, Optional.empty(), 2), 50);
    }
    store.read(8, GET, 50);
    assertThat(store.answers()).containsExactly("8 Missing");

    store.endScans();
    store.endScans();
    assertThat(store.answers()).hasSize(6).allMatch(answer -> answer.endsWith(" Page"));
  }

  @Test
  void directReadHidesAKeyOnceTheLogHasReachedItsDeadline() {
    TestStore store = new TestStore().lead(0);
    var _ = store.publishedTable.look();
    store.apply(0, expiring(1));
    assertThat(readDirectly(store, GET)).isNull();
    store.apply(50, set("other", "1"));
    assertThat(readDirectly(store, GET))
        .isEqualTo(new Outcome.Done(new Result.Missing(), new Assurance.Linearizable()));
    assertThat(readDirectly(store, unchangedSince(1))).as("only the history knows").isNull();
  }

  private static Outcome readDirectly(TestStore store, Operation.Read read) {
    return Objects.requireNonNull(store.publishedTable.look())
        .read(read, 50, false, new Assurance.Linearizable(), PublishedTable.directBudget());
  }

  @Test
  void readWithAnEarlierTimeDoesNotSeeAKeyThatIsGone() {
    TestShard shard = new TestShard();
    shard.apply(expiring(1));
    shard.at(50).entry();
    assertThat(shard.state.read(GET, 49)).isEqualTo(new Result.Missing());
    assertThat(shard.state.read(new Operation.Count(Bytes.EMPTY), 49))
        .isEqualTo(new Result.Counted(0));
  }

  /** Otherwise a transaction that has watched the absent key would fail. */
  @ParameterizedTest(name = "removed with {0} others")
  @ValueSource(ints = {0, 1})
  void removalIsNoChangeForAReadThatFoundTheKeyAbsent(int others) {
    TestShard shard = new TestShard(StoreRules.SOUND, 16 << 20);
    shard.apply(expiring(MANY + others));
    long alive = shard.state.appliedIndex();
    shard.at(50).expire(50);
    long gone = shard.state.appliedIndex();
    while (shard.state.keys() > 0) {
      assertThat(shard.state.read(unchangedSince(alive), 50)).isEqualTo(new Result.Counted(0));
      shard.at(60).expire(60);
      assertThat(shard.state.read(unchangedSince(gone), 60))
          .isEqualTo(new Result.Counted(shard.state.appliedIndex()));
    }
    assertThat(shard.state.read(unchangedSince(alive), 60)).isInstanceOf(Result.Failed.class);
    shard.apply(set("last", "2"));
    assertThat(shard.state.read(unchangedSince(gone), 60)).isInstanceOf(Result.Failed.class);
  }

  private static Operation.Read unchangedSince(long revision) {
    return new Operation.UnchangedSince(List.of(key("last")), new Revision(revision));
  }
}
