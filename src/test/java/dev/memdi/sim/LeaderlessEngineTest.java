package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Durability;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.engine.EngineException;
import dev.memdi.engine.SimEngine;
import dev.memdi.engine.SimEngine.Call;
import dev.memdi.leaderless.Partition;
import dev.memdi.leaderless.data.PartitionHistory;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Arranged events in the life of a leaderless partition in a storage engine. */
class LeaderlessEngineTest {
  private static final Bytes VALUE = Bytes.utf8("v".repeat(100));
  private static final LeaderlessDisks SYNC = LeaderlessDisks.inEngine(Durability.SYNC);

  private LeaderlessCluster cluster;
  private World world;
  private SimNode first;
  private SimNode last;

  private void start(LeaderlessDisks disks) {
    cluster = new LeaderlessCluster(LeaderlessRun.of(2).checkedAtItsEnd().on(disks));
    world = cluster.world();
    first = world.nodes().getFirst();
    last = world.nodes().getLast();
    world.run(Duration.ofSeconds(2));
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private static Key key(int number) {
    return Key.utf8("key %05d".formatted(number));
  }

  private Outcome outcome(SimNode node, Operation operation, Ack ack) {
    List<Outcome> outcomes = new ArrayList<>();
    Request request = new Request(operation, ack, Consistency.ONE, Duration.ofSeconds(5));
    cluster.replica(node).submit(new Partition.Submit(request, outcomes::add, false));
    assertThat(world.runUntil(() -> !outcomes.isEmpty(), Duration.ofSeconds(10))).isTrue();
    return outcomes.getFirst();
  }

  private void inBatches(int count, IntFunction<Operation> hundredFrom) {
    for (int from = 0; from < count; from += 100) {
      assertThat(outcome(first, hundredFrom.apply(from), Ack.QUORUM))
          .isInstanceOf(Outcome.Done.class);
    }
    world.run(Duration.ofSeconds(5));
  }

  private void fill(int count) {
    inBatches(count, LeaderlessEngineTest::setHundred);
  }

  private static Operation setHundred(int from) {
    return new Operation.SetMany(
        IntStream.range(from, from + 100).mapToObj(i -> Operation.Set.of(key(i), VALUE)).toList());
  }

  private void restart(SimNode node) {
    cluster.restart(node);
    world.run(Duration.ofSeconds(10));
  }

  /** Looks at the node's own table. */
  private void assertHas(SimNode node, int count) {
    SimPartitionTable table = cluster.replica(node).table();
    assertThat(table.keys()).isEqualTo(count);
    assertThat(IntStream.range(0, count))
        .allMatch(i -> table.table().get(key(i)).getFirst().value().equals(VALUE));
  }

  private static SimEngine engine(SimNode node) {
    return SimPartitionTable.engine(node);
  }

  private static void fail(SimNode node, Call failing, EngineException how) {
    engine(node)
        .setFaults((call, _) -> {
          if (call == failing) {
            throw how;
          }
        });
  }

  private void cutOffLast() {
    cluster.split(Set.of(last));
    world.run(Duration.ofSeconds(4));
  }

  @Test
  void neitherRestartNorCountReadsTheData() {
    start(SYNC);
    fill(1_000);
    int[] reads = {0};
    engine(first).setFaults((call, _) -> reads[0] += call == Call.READ ? 1 : 0);

    restart(first);

    assertThat(cluster.ask(first, new Operation.Count(Bytes.EMPTY), Ack.ONE))
        .isEqualTo(new Result.Counted(1_000));
    assertThat(reads[0]).isLessThan(50);
    assertHas(first, 1_000);
  }

  @Test
  void partitionChangesToAnEngineInBoundedMemoryAndIsKeptWithoutIt() {
    start(new LeaderlessDisks(Durability.SYNC));
    fill(4_000);
    long inHeap = cluster.replica(last).table().maxHeap();
    cutOffLast();
    cluster.useDisks(SYNC);
    restart(last);
    assertHas(last, 4_000);
    assertThat(cluster.replica(last).table().maxHeap()).isLessThan(inHeap / 3);
    List<String> stores = engine(last).names();

    cluster.useDisks(new LeaderlessDisks(Durability.SYNC));
    restart(last);
    assertThat(cluster.replica(last).table().failure()).contains("set its engine to sim again");

    cluster.useDisks(SYNC);
    restart(last);
    assertHas(last, 4_000);
    assertThat(engine(last).names()).isEqualTo(stores).hasSize(1);
  }

  /** No other node can send what the restarted one has lost. */
  @ParameterizedTest(name = "in the engine before: {0}")
  @ValueSource(booleans = {false, true})
  void ownDiskHasAllWritesAndDeletionsAfterLossesOfPower(boolean wasInEngine) {
    start(wasInEngine ? SYNC : new LeaderlessDisks(Durability.SYNC));
    fill(200);
    cutOffLast();
    cluster.useDisks(SYNC);

    for (int left = 199; left > 196; left--) {
      cluster.ask(last, Operation.Delete.of(key(left)), Ack.ONE);
      restart(last);

      assertHas(last, left);
      assertThat(engine(last).names()).hasSize(1);
    }
  }

  /** After a loss of power, a store that is ahead of its snapshot would not fit the log. */
  @Test
  void storeChangesOnlyAfterTheSnapshotIsOnDisk() {
    start(SYNC);
    fill(100);
    int[] writes = {0};
    engine(last).setFaults((call, _) -> writes[0] += call == Call.WRITE ? 1 : 0);
    last.disks().troubles().delays(Duration.ofSeconds(3), Duration.ofSeconds(3));

    cluster.submit(last, setHundred(100));
    world.run(Duration.ofSeconds(2));

    assertThat(writes[0]).isZero();
    assertThat(world.runUntil(() -> writes[0] >= 100, Duration.ofMinutes(1))).isTrue();
  }

  /** A second flush could overtake the first one, which would then store the older value. */
  @Test
  void slowFlushDoesNotOverwriteALaterValue() {
    start(SYNC);
    fill(100);
    Bytes large = Bytes.wrap(new byte[(int) SimPartitionTable.DELTA_BYTES]);
    first.delayActors(name -> name.startsWith("flush") ? Duration.ofSeconds(3).toNanos() : 0);
    cluster.ask(first, Operation.Set.of(key(1), large), Ack.ALL);
    world.run(Duration.ofSeconds(1));
    first.delayActors(_ -> 0);
    Bytes later = large.concat(VALUE);

    cluster.ask(first, Operation.Set.of(key(1), later), Ack.ALL);
    world.run(Duration.ofSeconds(10));

    Result read = cluster.ask(first, new Operation.Get(key(1)), Ack.ONE);
    assertThat(((Result.Found) read).value()).isEqualTo(later);
  }

  @ParameterizedTest
  @EnumSource(names = {"WRITE", "SYNC"})
  void failedFlushLosesNothing(Call failing) {
    start(SYNC);
    fill(100);
    cutOffLast();
    fail(last, failing, EngineException.failure("no answer of the disk", null));
    cluster.ask(last, setHundred(100), Ack.ONE);
    world.run(Duration.ofSeconds(2));
    assertThat(cluster.replica(last).table().failure()).contains("no answer of the disk");

    engine(last).setFaults(SimEngine.Faults.NONE);
    world.run(Duration.ofSeconds(5));
    cluster.ask(last, setHundred(200), Ack.ONE);
    world.run(Duration.ofSeconds(2));
    restart(last);

    assertHas(last, 300);
  }

  /** After their restarts, the others have no recent writes, so each change needs a full sync. */
  @Test
  @Tag("long")
  void fullSyncsAddAndDeleteManyKeysInBoundedMemory() {
    start(SYNC);
    last.kill();
    fill(8_000);
    catchUpLast();
    assertHas(last, 8_000);
    assertThat(cluster.replica(last).table().maxHeap()).isLessThan(8_000 * VALUE.length() / 4);

    last.kill();
    inBatches(
        7_900,
        from ->
            new Operation.Steps(
                List.of(),
                IntStream.range(100 + from, 200 + from)
                    .<Step>mapToObj(i -> new Step.Make(Operation.Delete.of(key(i))))
                    .toList()));
    catchUpLast();
    assertHas(last, 100);
    assertThat(cluster.replica(last).table().maxHeap()).isLessThan(8_000 * VALUE.length() / 4);
    assertThat(world.nodes()).allMatch(node -> engine(node).openViews() == 0);
  }

  @Test
  void writesDuringAFullSyncLeaveBoundedOpenContext() {
    start(SYNC);
    last.kill();
    fill(1_000);
    world.nodes().subList(0, 2).forEach(this::restart);
    cluster.start(last);
    long[] max = {0};
    for (int from = 1_000; from < 2_000; from += 100) {
      assertThat(outcome(first, setHundred(from), Ack.QUORUM)).isInstanceOf(Outcome.Done.class);
      world.run(Duration.ofMillis(60));
      Optional.ofNullable(cluster.checks().states().get(last.name()))
          .ifPresent(state -> max[0] = Math.max(max[0], state.openContextBytes()));
    }

    assertThat(max[0]).as("that of one message").isBetween(1L, 15_000L);
    world.run(Duration.ofSeconds(30));
    assertHas(last, 2_000);
  }

  private void catchUpLast() {
    world.nodes().subList(0, 2).forEach(this::restart);
    cluster.start(last);
    world.run(Duration.ofMinutes(1));
  }

  @Test
  void failedReadIsRefusedAndThePartitionRecovers() {
    start(SYNC);
    fill(300);
    restart(first);
    long writer = cluster.checks().states().get(first.name()).writer();
    fail(first, Call.READ, EngineException.failure("no answer of the disk", null));

    assertThat(outcome(first, new Operation.Get(key(7)), Ack.ONE))
        .isInstanceOfSatisfying(
            Outcome.Refused.class,
            refused -> assertThat(refused.refusal().message()).contains("no answer of the disk"));

    engine(first).setFaults(SimEngine.Faults.NONE);
    assertThat(cluster.ask(first, new Operation.Get(key(7)), Ack.ONE))
        .isInstanceOf(Result.Found.class);
    assertThat(cluster.checks().states().get(first.name()).writer()).isNotEqualTo(writer);
  }

  private static void watch(PartitionHistory history, long from, List<String> heard) {
    history.ask(
        new PartitionHistory.Question(
            Bytes.EMPTY,
            from,
            changes -> {
              if (changes.gap()) {
                heard.add("gap");
              }
              for (Changes.Event event : changes.events()) {
                heard.add(event.causes().toString());
              }
              watch(history, changes.next(), heard);
            }));
  }

  @Test
  void watchGetsAGapAtAFailureAndNothingFromTheReplay() {
    start(SYNC);
    fill(100);
    List<String> heard = new ArrayList<>();
    watch(cluster.replica(first).table().history(), 0, heard);
    outcome(first, Operation.Delete.of(key(1)), Ack.QUORUM);
    fail(first, Call.READ, EngineException.failure("no answer of the disk", null));
    outcome(first, new Operation.Get(key(7)), Ack.ONE);
    engine(first).setFaults(SimEngine.Faults.NONE);
    world.run(Duration.ofSeconds(5));

    outcome(first, Operation.Set.of(key(1), VALUE), Ack.QUORUM);

    assertThat(heard).containsExactly("[DELETE]", "gap", "[SET]");
  }

  /** A store may take long to open. Views of the cluster wait in the same way as writes. */
  @Test
  void writeThatArrivesWhileTheStoreOpensFollowsThoseThatWait() {
    start(SYNC);
    fill(100);
    fail(first, Call.READ, EngineException.failure("no answer of the disk", null));
    outcome(first, new Operation.Get(key(7)), Ack.ONE);
    List<Operation> later = new ArrayList<>(List.of(Operation.Set.of(key(1), VALUE)));
    engine(first)
        .setFaults((call, _) -> {
          if (call == Call.READ && !later.isEmpty()) {
            Request request =
                new Request(later.removeFirst(), Ack.ONE, Consistency.ONE, Duration.ofSeconds(5));
            cluster.replica(first).submit(new Partition.Submit(request, _ -> {}, false));
          }
        });

    assertThat(outcome(first, Operation.Delete.of(key(1)), Ack.ONE))
        .isInstanceOf(Outcome.Done.class);

    world.run(Duration.ofSeconds(5));
    assertHas(first, 100);
  }

  /** The read fails before the partition has passed the write to its log or to another node. */
  @Test
  void asyncWriteThatOnlyTheHeapHasSurvivesAFailure() {
    start(LeaderlessDisks.inEngine(Durability.ASYNC));
    fill(300);
    cutOffLast();
    List<Outcome> outcomes = new ArrayList<>();
    for (Operation operation :
        List.of(Operation.Set.of(key(300), VALUE), new Operation.Get(key(7)))) {
      Request request = new Request(operation, Ack.ONE, Consistency.ONE, Duration.ofSeconds(5));
      cluster
          .replica(last)
          .submit(
              new Partition.Submit(
                  request,
                  outcome -> {
                    outcomes.add(outcome);
                    fail(last, Call.READ, EngineException.failure("no answer of the disk", null));
                  },
                  false));
    }
    assertThat(world.runUntil(() -> outcomes.size() == 2, Duration.ofSeconds(1))).isTrue();
    assertThat(outcomes).hasExactlyElementsOfTypes(Outcome.Done.class, Outcome.Refused.class);

    engine(last).setFaults(SimEngine.Faults.NONE);
    cluster.heal();
    world.run(Duration.ofSeconds(15));
    world.nodes().forEach(node -> assertHas(node, 301));
  }

  @Test
  void damagedStoreStaysUntilTheOthersHaveFilledANewOne() {
    start(SYNC);
    fill(300);
    cluster.startAsInitial(); // its first log would be complete, but not the one that replaces it
    restart(last);
    cutOffLast();
    String damaged = engine(last).names().getFirst();
    engine(last)
        .setFaults((call, store) -> {
          if (call == Call.READ && store.equals(damaged)) {
            throw EngineException.damage("a wrong checksum", null);
          }
        });

    for (int i = 0; i < 3; i++) {
      assertThat(outcome(last, new Operation.Get(key(7)), Ack.ONE))
          .isInstanceOf(Outcome.Refused.class);
    }
    assertThat(engine(last).names()).contains(damaged);

    cluster.heal();
    world.run(Duration.ofSeconds(15));
    assertHas(last, 300);
    assertThat(engine(last).names()).hasSize(1).doesNotContain(damaged);
  }

  @Test
  void writesWaitWhileTheFlushIsFarBehindAndReadsContinue() {
    start(SYNC);
    fill(100);
    first.delayActors(name -> name.startsWith("flush") ? Duration.ofSeconds(8).toNanos() : 0);
    Operation large = Operation.Set.of(key(100), Bytes.utf8("x".repeat(5_000)));
    assertThat(outcome(first, large, Ack.QUORUM)).isInstanceOf(Outcome.Done.class);

    assertThat(outcome(first, new Operation.Get(key(7)), Ack.ONE)).isInstanceOf(Outcome.Done.class);
    assertThat(outcome(first, large, Ack.QUORUM))
        .isInstanceOfSatisfying(
            Outcome.Refused.class,
            refused -> assertThat(refused.refusal()).isInstanceOf(Refusal.Busy.class));
    assertThat(outcome(first, large, Ack.QUORUM)).isInstanceOf(Outcome.Done.class);
  }
}
