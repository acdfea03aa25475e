package dev.memdi.resharding.copy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Ack;
import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.Clock;
import dev.memdi.api.Condition;
import dev.memdi.api.Consistency;
import dev.memdi.api.Durability;
import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspace;
import dev.memdi.api.OnMajorityLoss;
import dev.memdi.api.Operation;
import dev.memdi.api.OperationSize;
import dev.memdi.api.Outcome;
import dev.memdi.api.Quota;
import dev.memdi.api.Refusal;
import dev.memdi.api.Revision;
import dev.memdi.api.WriteBounds;
import dev.memdi.api.codec.BurstEncoder;
import dev.memdi.api.resharding.ReshardingMessage;
import dev.memdi.api.resharding.ReshardingRules;
import dev.memdi.api.resharding.RetirementHook;
import dev.memdi.api.resharding.RetirementResult;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.cluster.peer.SimulatedPeers;
import dev.memdi.coordination.CoordinatorActor;
import dev.memdi.raft.environment.MovePace;
import dev.memdi.routing.FakeRouter;
import dev.memdi.routing.ShardCopy;
import dev.memdi.routing.Submission;
import dev.memdi.store.PublishedTable;
import dev.memdi.store.StateMachine;
import dev.memdi.store.StateMachines;
import dev.memdi.store.StoreRules;
import dev.memdi.store.WriteThrottle;
import dev.memdi.table.MemoryTable;
import dev.memdi.table.StoredValue;
import dev.memdi.table.Table;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Node a drives the copy of two shards into three. Nodes b and c each lead an old shard. */
class CopyServiceTest {
  private static final ShardGeneration FROM = new ShardGeneration(0, 2);
  private static final ShardGeneration TO = new ShardGeneration(2, 3);
  private static final long OLD_INDEX = 1L << 40;
  private static final Key KEY = Key.utf8("{06S}"); // in each first shard
  private static final int LOAD = 270_000; // such a value fills a page

  private final SimulatedPeers network = new SimulatedPeers(1);
  private final Shards old = new Shards(FROM);
  private final Shards next = new Shards(TO);
  private final CopyService driver = node("a", -1);
  private CopyAttempt attempt;
  private long latency = 2;
  private long bytesInFlight;
  private long mostBytesInFlight;
  private long changeBytes;
  private long maxRowBytes = Long.MAX_VALUE;
  private long rate = Long.MAX_VALUE;
  private Runnable beforeLocks = () -> {};
  private long lockMillis;
  private int locks;
  private boolean timesOut;

  CopyServiceTest() {
    node("b", 0);
    node("c", 1);
    network.showAll();
    old.all.getLast().state.skipTo(OLD_INDEX);
    IntStream.range(0, 20).forEach(i -> set(Key.utf8("k" + i), 1, Expiry.KEEP));
    attempt = driver.start(FROM, TO);
  }

  @Test
  void switchCopiesTheLastWriteAndRaisesAllRevisions() {
    next.first().offset = 7000;
    next.first().losesAnswers = true;
    awaitReady();
    beforeLocks = () -> set(KEY, 1, ttl(60_000));
    assertThat(trySwitch()).isEmpty();
    assertThat(next.all.stream().mapToLong(shard -> shard.state.keys()).sum()).isEqualTo(21);
    assertThat(next.all).allMatch(shard -> shard.state.appliedIndex() > OLD_INDEX);
    StoredValue original = old.first().table.get(KEY);
    assertThat(next.first().table.get(KEY).revision()).isEqualTo(original.revision());
    assertThat(next.first().table.get(KEY).deadline() - original.deadline())
        .isBetween(7000L, 7100L);
    attempt.stop();
    network.settle();
  }

  @Test
  void scanObeysTheRateOfMovesAndChangesDoNot() {
    rate = 500_000;
    Runnable fill =
        () -> IntStream.range(0, 30).forEach(i -> set(Key.utf8("{06S}" + i), 100_000, Expiry.KEEP));
    fill.run();
    network.run(3000);
    assertThat(attempt.progress().copiedBytes()).isBetween(1_000_000L, 2_500_000L);
    awaitReady();
    beforeLocks = fill;
    assertThat(trySwitch()).isEmpty();
  }

  @Test
  void copyEndsIfItsChangesExceedALimitThatHasFallen() {
    Runnable burst =
        () -> IntStream.range(0, 12_000).forEach(i -> set(Key.utf8("{06S}" + i), 1, Expiry.KEEP));
    changeBytes = 8 << 20;
    awaitReady();
    burst.run();
    network.run(3000);
    awaitReady();

    changeBytes = 2 << 20;
    network.run(100);
    burst.run();
    network.run(3000);
    assertThat(attempt.progress().failure().orElseThrow()).contains("clients write faster");
  }

  @Test
  void smallKeysCountAsMoreThanTheirBytes() {
    rate = 500_000;
    IntStream.range(0, 20_000).forEach(i -> set(Key.utf8("{06S}" + i), 1, Expiry.KEEP));
    network.run(2000);
    assertThat(attempt.progress().copiedBytes())
        .isBetween(1L, attempt.progress().totalBytes() * 3 / 4);
    rate = Long.MAX_VALUE;
    awaitReady();
    assertThat(trySwitch()).isEmpty();
  }

  @Test
  void smallChangesDuringTheScanShareTheirLoads() {
    rate = 500_000;
    IntStream.range(0, 20_000).forEach(i -> set(Key.utf8("{06S}" + i), 1, Expiry.KEEP));
    every(10, () -> set(KEY, 1, Expiry.KEEP));
    network.run(3000);
    assertThat(next.first().sequence).isLessThan(20);
    awaitReady();
    assertThat(next.first().table.get(KEY).revision()).isGreaterThan(20_300);
  }

  @Test
  void fastClockPreventsTheSwitchOnlyIfKeysHaveDeadlines() {
    awaitReady();
    next.first().offset = 200;
    set(KEY, 1, ttl(60_000));
    assertThat(trySwitch()).contains("has run ahead");
    assertThat(locks).isZero();
    old.first().apply(Operation.Delete.of(KEY));
    assertThat(trySwitch()).isEmpty();
  }

  @Test
  void switchWaitsUntilAnExpiredKeyHasExpiredInTheNewShard() {
    awaitReady();
    next.first().offset = -400;
    beforeLocks =
        () -> {
          set(KEY, 1, ttl(1));
          old.first().offset++;
        };
    assertThat(trySwitch()).isEmpty();
    assertThat(next.first().table.get(KEY).isDue(next.first().state.stamp())).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"150, 2", "1500, 4", "-4000, 5"})
  @Tag("long")
  void laterAttemptAllowsForTheDriftOfEarlierOnes(long drift, int attempts) {
    set(KEY, 1, ttl(1));
    assertThat(copyWithDrift(drift)).contains("the clock of");

    assertThat(IntStream.range(1, attempts).anyMatch(_ -> copyWithDrift(drift).isEmpty())).isTrue();
    assertThat(shiftOfKey()).isGreaterThanOrEqualTo(drift);
  }

  @Test
  void jumpOfAClockBarelyExtendsTheTtlsOfTheNextAttempt() {
    set(KEY, 1, ttl(3_600_000));
    assertThat(copyWithDrift(300_000)).contains("has run ahead");

    assertThat(copyWithDrift(0)).isEmpty();
    assertThat(shiftOfKey()).isBetween(0L, 250L);
  }

  @Test
  @Tag("long")
  void switchSucceedsUnderWritesWhenRoundTripsAreSlow() {
    latency = 250;
    Runnable write =
        () -> IntStream.range(0, 3).forEach(i -> set(Key.utf8("{06S}" + i), 150_000, ttl(60_000)));
    every(250, write);
    beforeLocks = write;
    awaitReady();

    assertThat(trySwitch()).as("the first try keeps the pause short").contains("in time");
    assertThat(IntStream.range(0, 4).anyMatch(_ -> trySwitch().isEmpty())).isTrue();
  }

  @Test
  void scanEndsWhenClientsAppendFasterThanTheRateOfMoves() {
    rate = 200_000;
    AtomicInteger last = new AtomicInteger(10_000);
    Runnable append =
        () -> {
          set(Key.utf8("{06S}" + last.incrementAndGet()), 50_000, Expiry.KEEP);
          old.first().apply(Operation.Delete.of(Key.utf8("{06S}" + (last.get() - 30))));
        };
    IntStream.range(0, 30).forEach(_ -> append.run());
    every(100, append);
    awaitReady();

    assertThat(trySwitch()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {LOAD, 30})
  void switchSucceedsWhenClientsOverwriteFasterThanTheCopy(int bytesInLog) {
    latency = 100;
    AtomicInteger next = new AtomicInteger();
    IntStream.range(0, 30).forEach(i -> set(Key.utf8("{06S}" + i), LOAD, Expiry.KEEP));
    crowd(30, bytesInLog, () -> set(Key.utf8("{06S}" + next.addAndGet(7) % 30), LOAD, Expiry.KEEP));
    awaitReady();

    assertThat(next.get() / 7).as("writes meanwhile").isGreaterThan(30);
    assertThat(trySwitch()).isEmpty();
  }

  @Test
  void scanEndsWhenClientsAppendFasterThanTheCopy() {
    latency = 100;
    AtomicInteger last = new AtomicInteger(10_000);
    Runnable append =
        () -> {
          set(Key.utf8("{06S}" + last.incrementAndGet()), LOAD, Expiry.KEEP);
          old.first().apply(Operation.Delete.of(Key.utf8("{06S}" + (last.get() - 15))));
        };
    IntStream.range(0, 15).forEach(_ -> append.run());
    crowd(40, LOAD, append);
    awaitReady();

    assertThat(trySwitch()).isEmpty();
  }

  @Test
  void clientsAreSlowedBeforeTheChangesOverflow() {
    changeBytes = 4 << 20;
    awaitReady();
    latency = 200;
    String name = "{06S}".repeat(2000);
    AtomicInteger next = new AtomicInteger();
    crowd(5, name.length(), () -> set(Key.utf8(name + next.addAndGet(1) % 300), 1, Expiry.KEEP));
    network.run(10_000);

    assertThat(attempt.progress().failure()).isEmpty();
  }

  @Test
  void clientsAreNotSlowedAfterOneStallOfTheNewShards() {
    awaitReady();
    AtomicInteger next = new AtomicInteger();
    crowd(100, LOAD, () -> set(Key.utf8("{06S}" + next.incrementAndGet() % 30), LOAD, Expiry.KEEP));
    latency = 1500;
    network.run(1000);
    latency = 10;
    network.run(3000);

    assertThat(next.get()).isGreaterThanOrEqualTo(40);
  }

  @Test
  void fewWritesPassDuringASwitchIfRoundsAreSlow() {
    awaitReady();
    AtomicInteger writes = new AtomicInteger();
    latency = 220;
    crowd(50, LOAD, () -> set(KEY, writes.incrementAndGet(), Expiry.KEEP));
    network.run(1000);
    writes.set(0);

    assertThat(trySwitch()).isEmpty();
    assertThat(writes.get()).isLessThan(5);
  }

  @Test
  void copyBeginsWhenEachRequestWaitsForSeconds() {
    latency = 2500;
    timesOut = true;
    network.run(55_000);

    assertThat(attempt.progress().copiedBytes()).isPositive();
  }

  @Test
  void nodeHoldsOneHugeRowAtATime() {
    int bytes = 5 << 20;
    IntStream.range(0, 100)
        .mapToObj(i -> Key.utf8("huge" + i))
        .filter(key -> FROM.shardOf(key) == 0)
        .collect(Collectors.toMap(TO::shardOf, key -> key, (first, _) -> first))
        .values()
        .forEach(key ->
            old.first()
                .table
                .put(
                    StoredValue.of(
                        key.bytes(), Bytes.wrap(new byte[bytes]), 1, StoredValue.NO_DEADLINE)));
    awaitReady();

    assertThat(mostBytesInFlight / bytes).isEqualTo(1);
    assertThat(next.all.stream().mapToLong(shard -> shard.state.bytes()).sum() / bytes)
        .isEqualTo(2);
  }

  @Test
  void copyEndsBeforeItSendsARowThatTheHeapCannotHold() {
    maxRowBytes = 500_000;
    set(KEY, 600_000, Expiry.KEEP);
    network.run(3000);

    assertThat(attempt.progress().failure().orElseThrow()).contains("does not fit beside the copy");
    assertThat(mostBytesInFlight).isLessThan(maxRowBytes);
  }

  @Test
  void loadInFlightKeepsNoViewOfACopyThatHasEnded() {
    awaitReady();
    latency = 1_000_000;
    set(KEY, 100_000, Expiry.KEEP);
    var row = new WeakReference<>(old.first().table.get(KEY).cell());
    network.run(100);
    assertThat(bytesInFlight).isPositive();
    old.first().table.put(StoredValue.of(KEY.bytes(), Bytes.EMPTY, 1, StoredValue.NO_DEADLINE));

    attempt.stop();
    network.run(1000);
    System.gc();
    assertThat(row.refersTo(null)).isTrue();
  }

  @Test
  void pauseIncludesTheTimeToTakeTheLocks() {
    awaitReady();
    lockMillis = 300;

    assertThat(switchResult().pause()).isGreaterThan(Duration.ofMillis(300));
  }

  @Test
  void switchIsDeclinedWhenANewShardHasLostItsLoads() {
    awaitReady();
    beforeLocks =
        () -> {
          next.all.set(0, new Shard());
          next.first().apply(new ReshardingMessage.BeginLoading().operation());
        };
    assertThat(trySwitch()).contains("has lost copied data");
    assertFails("has lost copied data");
  }

  @Test
  void attemptFailsWhenANewShardIsFull() {
    next.first().room = WriteBounds.Room.FULL;
    assertFails("memdi.limits.memory");
  }

  @Test
  void attemptFailsWhenAnEarlierOneHasLoaded() {
    next.first().apply(new ReshardingMessage.BeginLoading().operation());
    next.first().apply(new ReshardingMessage.Load(0, 1, Bytes.EMPTY).operation());
    assertFails("earlier attempt");
  }

  @Test
  void attemptFailsWhenTheReplicaInstallsASnapshot() {
    awaitReady();
    old.first().table.restore(old.first().table.view(0));
    assertFails("installed a snapshot");
  }

  @Test
  void attemptFailsWhenTheReplicaRestarts() {
    awaitReady();
    old.all.set(0, new Shard());
    assertFails("stopped or moved");
  }

  @Test
  void attemptFailsWhenTheChangesOverflow() {
    awaitReady();
    IntStream.range(0, 40).forEach(i -> set(Key.utf8("{06S}".repeat(6000) + i), 1, Expiry.KEEP));
    assertFails("clients write faster");
  }

  @Test
  void driverAndCopiersGiveUpWhenTheyAreCutOff() {
    awaitReady();
    network.setCutOff("a", true);
    network.run(21_000);
    set(KEY, 1, Expiry.KEEP);
    network.run(500);
    assertThat(next.first().table.get(KEY)).isNull();
    network.setCutOff("a", false);
    assertFails("does not answer");
  }

  private static Expiry ttl(long millis) {
    return new Expiry.After(Duration.ofMillis(millis));
  }

  private void set(Key key, int bytes, Expiry expiry) {
    Bytes value = Bytes.utf8("x".repeat(bytes)); // the zeros of a large string are not stored
    old.all.get(FROM.shardOf(key)).apply(new Operation.Set(key, value, expiry, Condition.ALWAYS));
  }

  private void awaitReady() {
    long deadline = network.now() + 60_000;
    while (!attempt.progress().ready() && network.now() < deadline) {
      network.run(10);
    }
    assertThat(attempt.progress()).matches(CopyAttempt.Progress::ready);
  }

  /** Also checks that no timer is left. */
  private void assertFails(String why) {
    network.settle();
    assertThat(attempt.progress().failure().orElseThrow()).contains(why);
  }

  /** Runs a new attempt, during which the first new clock gains that many milliseconds. */
  private String copyWithDrift(long drift) {
    attempt.stop();
    network.settle();
    next.all.replaceAll(_ -> new Shard());
    attempt = driver.start(FROM, TO);
    awaitReady();
    network.run(Math.max(0, -drift));
    next.first().offset = drift;
    return trySwitch();
  }

  private long shiftOfKey() {
    return next.first().table.get(KEY).deadline() - old.first().table.get(KEY).deadline();
  }

  private void every(long millis, Runnable task) {
    task.run();
    network.after(millis, () -> every(millis, task));
  }

  /** Writes to old shard 0 that often, as far as its leader would admit it. */
  private void crowd(long millis, int bytesInLog, Runnable write) {
    every(
        millis,
        () -> {
          Optional<WriteThrottle> throttle = Optional.ofNullable(old.first().published.throttle());
          if (throttle.filter(WriteThrottle::holds).isEmpty()) {
            throttle.ifPresent(it -> it.admitted(bytesInLog));
            write.run();
          }
        });
  }

  private String trySwitch() {
    return switchResult().problem().orElse("");
  }

  private CopyAttempt.SwitchResult switchResult() {
    List<CopyAttempt.SwitchResult> results = new ArrayList<>();
    attempt.trySwitch(results::add);
    network.runUntil(() -> !results.isEmpty());
    return results.getFirst();
  }

  private void retire(CoordinatorActor.Retire retire) {
    locks++;
    beforeLocks.run();
    old.all.forEach(shard -> shard.apply(new ReshardingMessage.CommitTime().operation()));
    retire
        .hook()
        .locked(
            old.all.stream()
                .map(shard ->
                    new RetirementHook.LockPoint(shard.state.appliedIndex(), shard.state.stamp()))
                .toList(),
            ready ->
                retire
                    .whenDone()
                    .accept(ready ? RetirementResult.RETIRED : RetirementResult.DECLINED));
  }

  private CopyService node(String name, int led) {
    Worker worker = new Worker();
    CopyService service =
        CopyService.create(
            worker,
            network.start(name),
            new CopyService.Setup(
                new MovePace(worker, () -> rate),
                () -> changeBytes,
                bytes -> bytes <= maxRowBytes,
                ReshardingRules.ALL));
    for (Shards shards : List.of(old, next)) {
      service.started(
          new LocalGeneration(
              shards,
              shard -> Optional.of(shards.all.get(shard).published),
              shard -> shard == led,
              retire -> network.after(lockMillis, () -> retire(retire))));
    }
    return service;
  }

  private final class Worker implements CopyWorker, Clock {
    @Override
    public void execute(Runnable task) {
      network.after(0, task);
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
      network.after(delay.toMillis(), task);
    }

    @Override
    public long millis() {
      return network.now();
    }

    @Override
    public long nanos() {
      return millis() * 1_000_000;
    }

    @Override
    public long epochMillis() {
      return millis();
    }
  }

  private final class Shard {
    final Table table = new MemoryTable();
    final StateMachine state = new StateMachine(0, 0, StoreRules.SOUND, table);
    final PublishedTable published = StateMachines.withTasks(state, table);
    WriteBounds.Room room = WriteBounds.Room.FREE;
    boolean losesAnswers;
    long offset;
    long sequence;

    Outcome apply(Operation operation) {
      long time = network.now() + offset;
      if (operation instanceof Operation.Read read) {
        return new Outcome.Done(
            state.read(read, time, Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE),
            new Assurance.Linearizable());
      }
      BurstEncoder burst = new BurstEncoder(1, WriteBounds.WIDEST.with(room));
      burst.add(++sequence, (Operation.Write) operation);
      List<Outcome> outcomes = new ArrayList<>();
      StateMachines.apply(state, time, burst.build(sequence), 0, outcomes::add);
      return losesAnswers && sequence % 4 == 3 ? new Outcome.Unknown("lost") : outcomes.getFirst();
    }
  }

  private final class Shards extends FakeRouter {
    final ShardGeneration generation;
    final List<Shard> all = new ArrayList<>();

    Shards(ShardGeneration generation) {
      this.generation = generation;
      IntStream.range(0, generation.shards()).forEach(_ -> all.add(new Shard()));
    }

    Shard first() {
      return all.getFirst();
    }

    @Override
    public void submit(Submission submission) {
      int bytes = OperationSize.of(submission.operation());
      bytesInFlight += bytes;
      mostBytesInFlight = Math.max(mostBytesInFlight, bytesInFlight);
      long timeout = submission.request().timeout().toMillis();
      boolean isLate = latency > timeout && timesOut;
      network.after(
          isLate ? timeout : latency,
          () -> {
            bytesInFlight -= bytes;
            Outcome outcome = all.get(submission.shard()).apply(submission.operation());
            submission.complete(isLate ? new Outcome.Unknown("timed out") : outcome);
          });
    }

    @Override
    public void raise(
        int shard, Revision floor, Duration timeout, Consumer<Optional<Refusal>> whenDone) {
      StateMachine state = all.get(shard).state;
      network.after(100, () -> state.skipTo(Math.max(state.appliedIndex() + 1, floor.index())));
    }

    @Override
    public Keyspace keyspace() {
      return new Keyspace(
          "copied",
          generation.first(),
          generation.shards(),
          Durability.SYNC,
          OnMajorityLoss.WAIT,
          Ack.QUORUM,
          Consistency.LINEARIZABLE,
          Quota.NONE);
    }

    @Override
    public int shardOf(Key key) {
      return generation.shardOf(key);
    }

    @Override
    public void changes(int shard, Bytes prefix, long from, Consumer<Changes> whenDone) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void copy(int shard, Consumer<ShardCopy.Opening> whenDone) {
      throw new UnsupportedOperationException();
    }
  }
}
