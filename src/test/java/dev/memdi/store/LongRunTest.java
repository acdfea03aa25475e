package dev.memdi.store;

import static dev.memdi.store.TestShard.key;
import static dev.memdi.store.TestShard.set;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Answers;
import dev.memdi.api.Assurance;
import dev.memdi.api.Burst;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Element;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.Operation;
import dev.memdi.api.SetRun;
import dev.memdi.api.Step;
import dev.memdi.api.WriteBounds;
import dev.memdi.api.codec.Allowance;
import dev.memdi.api.codec.BurstEncoder;
import dev.memdi.api.codec.ControlRequest;
import dev.memdi.api.codec.NumberedRead;
import dev.memdi.command.RandomCalls;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Stores whose commands exceed the budget of the event loop. */
class LongRunTest {
  private static final int BUDGET = 50;
  private static final WriteBounds LARGE_DATA =
      new WriteBounds(1 << 20, 1 << 20, 1 << 30, WriteBounds.Room.FREE);
  private static final Operation.Read LONG_READ =
      new Operation.Call(RandomCalls.of("LRANGE l 0 -1").call());

  /** The property: no budget changes an outcome or the state. */
  @Test
  void undoesInterrupted() {
    StoreRules bent =
        new StoreRules() {
          @Override
          public boolean undoesInterrupted() {
            return false;
          }
        };
    List<Object> unlimited = randomRun(StoreRules.SOUND, Integer.MAX_VALUE);

    for (int budget : List.of(7, 20, BUDGET)) {
      assertThat(randomRun(StoreRules.SOUND, budget)).isEqualTo(unlimited);
    }
    assertThat(randomRun(bent, 20)).isNotEqualTo(unlimited);
  }

  private static List<Object> randomRun(StoreRules rules, int budget) {
    TestStore store = new TestStore(rules, StoreBounds.DEFAULT.withLoopWork(budget));
    Random random = new Random(1);
    for (int i = 1; i < 150; i += 3) {
      BurstEncoder burst = new BurstEncoder(1, i % 2 == 0 ? LARGE_DATA : WriteBounds.WIDEST);
      burst.add(i, steps(random));
      burst.add(i + 1, steps(random));
      apply(store, burst.build(i));
      store.read(i + 2, RandomCalls.read(random), 0);
    }
    return seenIn(store);
  }

  /** Its sets are writes of their own, so none can be undone when the next one has begun. */
  @Test
  void runOfSetsIsNotInterrupted() {
    List<Object> unlimited = runOfSets(Integer.MAX_VALUE);

    assertThat(runOfSets(1200))
        .as("a budget for the entry, but not for its pieces")
        .isEqualTo(unlimited);
  }

  private static List<Object> runOfSets(int budget) {
    TestStore store = new TestStore(StoreRules.SOUND, StoreBounds.DEFAULT.withLoopWork(budget));
    SetRun.Builder run = new SetRun.Builder();
    for (int length : List.of(1, 70_000)) {
      run.beginWrite();
      run.add(TestShard.bytes("k" + length), new byte[length], 0, 0, 0, length);
    }
    apply(store, TestShard.bounded(LARGE_DATA, 1, run.build()));
    return seenIn(store);
  }

  private static void apply(TestStore store, Burst burst) {
    var entry = store.entry(0, List.of(burst), List.of(store.edge.getRef()));
    store.tell(new Store.Apply(List.of(entry)));
  }

  private static List<Object> seenIn(TestStore store) {
    List<Object> seen = new ArrayList<>();
    store.edge.getAllReceived().forEach(answers -> seen.addAll(answers.answers()));
    store.watch("", 1);
    seen.addAll(store.watcher.getAllReceived());
    return seen;
  }

  private static Operation.Steps steps(Random random) {
    return new Operation.Steps(
        List.of(), Stream.generate(() -> RandomCalls.write(random)).limit(2).toList());
  }

  @Test
  void shortCommandsStayOnTheLoopAndLongOnesOfAllKindsLeaveIt() {
    List<Operation> longOnes =
        List.of(
            LONG_READ,
            new Operation.Get(key("large")),
            new Operation.Elements(key("s"), CollectionType.SET, new ElementQuery.All(false)),
            set("other", "x".repeat(100 * BUDGET)),
            new Operation.Steps(
                List.of(), List.of(new Step.Copy(key("large"), key("twin"), false, false))),
            call("LREM l 0 absent"),
            call("LRANGE l 0 20", "LRANGE l 0 20", "LRANGE l 0 20"),
            new Operation.Steps(
                List.of(), List.of(new Step.Copy(key("s"), key("t"), false, false))));
    TestStore store = filled(StoreRules.SOUND);
    long number = 100;

    assertThat(leavesLoop(store, call("LRANGE l 0 20"), 0)).isFalse();
    assertThat(leavesLoop(store, new Operation.Contains(key("large")), number)).isFalse();
    for (Operation operation : longOnes) {
      assertThat(leavesLoop(store, operation, ++number)).as("%s", operation).isTrue();
    }
  }

  private static boolean leavesLoop(TestStore store, Operation operation, long number) {
    switch (operation) {
      case Operation.Read read -> store.read(number, read, 0);
      case Operation.Write write -> store.apply(0, write);
    }
    boolean left = store.publishedTable.isBusy();
    store.endLongRuns();
    assertThat(store.answers()).hasSize(1);
    return left;
  }

  @Test
  void directReadsSeeNoPartOfALongRunAndAreNeverLong() {
    TestStore store = filled(StoreRules.SOUND);
    var _ = store.publishedTable.look();
    store.apply(0, set("a", "1"));
    PublishedTable.View before = store.publishedTable.look();

    store.apply(0, call("RPUSH other x", "LREM l 0 absent"));

    assertThat(store.publishedTable.look()).isSameAs(before);
    var assurance = new Assurance.Linearizable();
    assertThat(before.read(LONG_READ, 0, false, assurance, new LoopBudget())).isNotNull();
    assertThat(before.read(LONG_READ, 0, false, assurance, new LoopBudget().limitTo(BUDGET)))
        .isNull();
  }

  @Test
  void dropsCopiesOfReads() {
    StoreRules bent =
        new StoreRules() {
          @Override
          public boolean dropsCopiesOfReads() {
            return false;
          }
        };

    assertThat(answersToCopies(StoreRules.SOUND)).containsExactly("9 Replied");
    assertThat(answersToCopies(bent)).hasSize(3);
  }

  private static List<String> answersToCopies(StoreRules rules) {
    TestStore store = filled(rules);
    for (int i = 0; i < 3; i++) {
      store.read(9, LONG_READ, 0);
      store.pass(400);
    }
    store.endLongRuns();
    return store.answers();
  }

  @Test
  void readRunsAgainWithMoreMemoryOrAfterItsAnswerWasLost() {
    TestStore store = filled(StoreRules.SOUND);
    for (long allowed : List.of(64L, 64L, 1L << 20, 1L << 20)) {
      store.read(Allowance.with(9, allowed), LONG_READ, 0);
      store.pass(400);
      store.endLongRuns();
    }
    assertThat(store.answers())
        .containsExactly(
            Allowance.with(9, 64) + " TooLarge", Allowance.with(9, 1 << 20) + " Replied");

    store.pass(1000);
    store.read(9, LONG_READ, 0);
    store.endLongRuns();

    assertThat(store.answers()).containsExactly("9 Replied");
  }

  @Test
  void reportsLongRuns() {
    StoreRules bent =
        new StoreRules() {
          @Override
          public boolean reportsLongRuns() {
            return false;
          }
        };

    assertThat(reportsOfOneRun(StoreRules.SOUND)).isOne();
    assertThat(reportsOfOneRun(bent)).isZero();
  }

  private static int reportsOfOneRun(StoreRules rules) {
    TestStore store = filled(rules);
    List<Runnable> reports = new ArrayList<>();
    store.publishedTable.onBusy(reports::add);
    store.read(9, LONG_READ, 0);
    store.pass(300);
    store.endLongRuns();
    store.pass(1000);
    return reports.size();
  }

  @Test
  void withdrawnReadDoesNotRun() {
    TestStore store = filled(StoreRules.SOUND);
    store.read(8, LONG_READ, 0);
    store.read(9, LONG_READ, 0);
    var cancel = new ControlRequest.CancelRead();
    store.read(new NumberedRead(9, (Operation.Read) cancel.emptyOperation(), cancel), 0);

    store.endLongRuns();

    assertThat(store.answers()).containsExactly("8 Replied", "9 Many");
  }

  @Test
  void abandonedRunStopsWithoutAnAnswer() {
    TestStore store = filled(StoreRules.SOUND);
    store.apply(0, call("LREM l 0 absent"));

    store.publishedTable.abandon();
    store.endLongRuns();

    assertThat(store.edge.getAllReceived()).flatExtracting(Answers::answers).isEmpty();
  }

  private static TestStore filled(StoreRules rules) {
    TestStore store = new TestStore(rules, StoreBounds.DEFAULT.withLoopWork(BUDGET));
    StringBuilder members = new StringBuilder();
    for (int i = 0; i < 2 * BUDGET; i++) {
      members.append(' ').append(i);
    }
    store.apply(0, call("RPUSH l" + members));
    store.apply(0, set("large", "x".repeat(300 * BUDGET)));
    var elements =
        Stream.of(members.toString().trim().split(" "))
            .map(name -> Element.named(TestShard.bytes(name)))
            .toList();
    store.apply(
        0,
        new Operation.Steps(
            List.of(),
            List.of(
                new Step.Alter(
                    key("s"), CollectionType.SET, new ElementEdit.Put(elements, true)))));
    var _ = store.answers();
    return store.holdLongRuns();
  }

  private static Operation.Steps call(String... lines) {
    return new Operation.Steps(List.of(), Stream.of(lines).<Step>map(RandomCalls::of).toList());
  }
}
