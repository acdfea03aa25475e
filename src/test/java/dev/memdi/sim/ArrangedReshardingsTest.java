package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Answers;
import dev.memdi.api.Burst;
import dev.memdi.api.Bytes;
import dev.memdi.api.ClientSession;
import dev.memdi.api.Condition;
import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.WriteNumber;
import dev.memdi.api.resharding.ReshardingMessage;
import dev.memdi.api.resharding.ReshardingRules;
import dev.memdi.api.resharding.ReshardingRules.Rule;
import dev.memdi.raft.Replicator;
import dev.memdi.raft.ShardReplica;
import dev.memdi.routing.ShardSession;
import dev.memdi.sim.ReshardingRun.Phase;
import dev.memdi.sim.engine.LinkProfile;
import dev.memdi.sim.engine.NodeClock;
import dev.memdi.sim.engine.WithheldMessages;
import dev.memdi.sim.invariant.Invariant;
import dev.memdi.store.StoreRules;
import dev.memdi.store.transaction.CommitMessage;
import dev.memdi.testing.PlantedBug;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Each schedule passes with memdi as it is, and fails its own check with each of its bugs. */
class ArrangedReshardingsTest {
  private static final Scenario TWO_SHARDS = Scenario.threeNodes().withoutClients();
  private static final String SETTINGS =
      "memdi { cluster.leaders = spread, resharding.drop-after = 1s }";

  /** Keys of the first and the last shard, in any generation. */
  private static final Key LOW = TransactionClients.keyIn(CounterWatch.PREFIX, 0, 6);

  private static final Key HIGH = TransactionClients.keyIn(CounterWatch.PREFIX, 5, 6);

  private static final String SAME_DATA = "clients see the data of one server";
  private static final String ONCE = "each write runs once";
  private static final String NOT_EARLY = "no key expires early";
  private static final String ROWS = "the rows differ";

  private static final List<Schedule> SCHEDULES =
      List.of(
          new Schedule(
              "keys change all the time",
              ArrangedReshardingsTest::keysChangeAllTheTime,
              bug(Rule.REMOVED_ROWS_ARE_SENT, ROWS),
              bug(Rule.CHANGES_DURING_A_ROUND_ARE_KEPT, ROWS)),
          new Schedule(
              "coordinator dies after the commit",
              ArrangedReshardingsTest::coordinatorDiesAfterTheCommit,
              bug("recovery does not send the last decision again", SAME_DATA)),
          new Schedule(
              "answer is lost before the switch",
              ArrangedReshardingsTest::answerIsLostBeforeTheSwitch,
              bug(Rule.STORED_OUTCOME_PRECEDES_REFUSAL, ONCE),
              bug(Rule.UNANSWERED_WRITES_STAY, ONCE)),
          new Schedule(
              "watch resumes at unequal shards",
              ArrangedReshardingsTest::watchResumesAtUnequalShards,
              bug(Rule.WATCHES_DRAIN_ALL_OLD_SHARDS, CounterWatch.CHECK),
              bug(Rule.WATCHES_CONTINUE_AT_THE_OPENING, CounterWatch.CHECK)),
          new Schedule(
              "clients fill the nodes during a loan",
              LoanSimulationTest.FOUR_NODES,
              LoanSimulationTest::clientsFillTheNodesDuringALoan,
              List.of(bug(Rule.COPY_BORROWS, LoanSimulationTest.NOT_DATA))),
          new Schedule(
              "heap fills during a loan",
              LoanSimulationTest.FOUR_NODES,
              LoanSimulationTest::heapFillsDuringALoan,
              List.of(bug(Rule.COPY_YIELDS_TO_MEMORY, LoanSimulationTest.YIELDS))));

  /** Rarer races, and schedules that wait for timeouts of the driver. */
  private static final List<Schedule> LONG_SCHEDULES =
      List.of(
          new Schedule(
              "last load is slow",
              ArrangedReshardingsTest::lastLoadIsSlow,
              bug(Rule.LAST_ROUND_REACHES_THE_LOCK, ROWS)),
          new Schedule(
              "old revisions are far ahead",
              ArrangedReshardingsTest::oldRevisionsAreFarAhead,
              bug(Rule.LOADS_KEEP_REVISIONS, "the revisions differ"),
              bug(Rule.NEW_SHARDS_SKIP_OLD_REVISIONS, "the revision would fall")),
          new Schedule(
              "load is repeated after the switch",
              ArrangedReshardingsTest::loadIsRepeatedAfterTheSwitch,
              bug(Rule.LATE_LOADS_ARE_IGNORED, SAME_DATA)),
          new Schedule(
              "loaded key loses its deadline",
              ArrangedReshardingsTest::loadedKeyLosesItsDeadline,
              bug(Rule.LOADING_KEYS_DO_NOT_EXPIRE, ROWS)),
          new Schedule(
              "client reads before the copy",
              ArrangedReshardingsTest::clientReadsBeforeTheCopy,
              bug(Rule.ROUTERS_SWITCH_AFTER_THE_COMMIT, SAME_DATA)),
          new Schedule(
              "stale node reads without catalog",
              ArrangedReshardingsTest::staleNodeReadsWithoutCatalog,
              bug("a read ignores a lock", SAME_DATA),
              bug(Rule.RETIRED_SHARDS_REFUSE_READS, SAME_DATA),
              bug(Rule.ROUTERS_OPEN_THE_SUCCESSOR, "the keyspace serves")),
          new Schedule(
              "deposed coordinator commits",
              ArrangedReshardingsTest::deposedCoordinatorCommits,
              bug("a commit of an old epoch succeeds", ROWS)),
          new Schedule(
              "field expires just before the lock",
              ArrangedReshardingsTest::fieldExpiresJustBeforeTheLock,
              bug(Rule.SLOW_CLOCKS_ARE_AWAITED, SAME_DATA)),
          new Schedule(
              "client retries after the switch",
              ArrangedReshardingsTest::clientRetriesAfterTheSwitch,
              bug(Rule.NUMBERED_WRITES_ASK_THE_OLD_GENERATION, ONCE),
              bug(Rule.MARKS_ARE_READ_AFTER_RETIREMENT, ONCE)),
          new Schedule(
              "client retries after the drop",
              ArrangedReshardingsTest::clientRetriesAfterTheDrop,
              bug(Rule.OLD_SESSIONS_ARE_CLOSED, ONCE)),
          new Schedule(
              "refused parts meet in one shard",
              ArrangedReshardingsTest::refusedPartsMeetInOneShard,
              bug(Rule.REFUSED_PARTS_ARE_FORWARDED_TOGETHER, ONCE)),
          new Schedule(
              "new clocks start ahead",
              ArrangedReshardingsTest::newClocksStartAhead,
              bug(Rule.DEADLINES_ARE_SHIFTED, NOT_EARLY)),
          new Schedule(
              "commit arrives after the cancel",
              ArrangedReshardingsTest::commitArrivesAfterTheCancel,
              bug(Rule.CANCEL_ASKS_THE_OLD_SHARD, "LiveGenerationStays"),
              bug(Rule.CANCEL_FORBIDS_RETIREMENT, "LiveGenerationStays")),
          new Schedule(
              "new clock runs fast",
              ArrangedReshardingsTest::newClockRunsFast,
              bug(Rule.FAST_CLOCKS_ARE_NOTICED, NOT_EARLY)));

  record Schedule(
      String name, Scenario scenario, Consumer<ReshardingRun> script, List<Planted> bugs) {
    Schedule(String name, Consumer<ReshardingRun> script, Planted... bugs) {
      this(name, TWO_SHARDS, script, List.of(bugs));
    }

    void run(long seed, Bug bug) {
      try (ReshardingRun run = new ReshardingRun(seed, scenario.with(bug), SETTINGS)) {
        script.accept(run);
      }
    }

    @Override
    public String toString() {
      return name;
    }
  }

  record Planted(Bug bug, String check) {}

  private static Planted bug(Rule broken, String check) {
    StoreRules rules =
        new StoreRules() {
          @Override
          public ReshardingRules resharding() {
            return rule -> rule != broken;
          }
        };
    return new Planted(Bug.of(broken.name(), rules), check);
  }

  private static Planted bug(String ofCommits, String check) {
    return new Planted(Bug.of(ofCommits, CommitBugs.all().get(ofCommits)), check);
  }

  static List<Schedule> schedules() {
    return SCHEDULES;
  }

  static List<Schedule> longSchedules() {
    return LONG_SCHEDULES;
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("schedules")
  void schedulePassesOnlyWithoutItsBugs(Schedule schedule) {
    Seeds.fixed(1, 1).forEach(seed -> schedule.run(seed, Bug.NONE));
    for (Planted planted : schedule.bugs) {
      new PlantedBug(planted.bug.name(), planted.check, 1)
          .assertCaught(4, seed -> schedule.run(seed, planted.bug));
    }
  }

  @Tag("long")
  @ParameterizedTest(name = "{0}")
  @MethodSource("longSchedules")
  void longSchedulePassesOnlyWithoutItsBugs(Schedule schedule) {
    schedulePassesOnlyWithoutItsBugs(schedule);
  }

  @Test
  void eachRuleIsBrokenInSomeSchedule() {
    assertThat(
            Stream.concat(SCHEDULES.stream(), LONG_SCHEDULES.stream())
                .flatMap(it -> it.bugs.stream())
                .map(it -> it.bug.name()))
        .containsAll(Stream.of(Rule.values()).map(Rule::name).toList());
  }

  @Tag("long")
  @Test
  void sameSeedGivesTheSameResharding() {
    assertThat(traceOfAResharding()).isEqualTo(traceOfAResharding());
  }

  private static String traceOfAResharding() {
    try (var run = new ReshardingRun(1, TWO_SHARDS.onDisk(), SETTINGS)) {
      keysChangeAllTheTime(run);
      run.runTo(Phase.DROPPED);
      return run.world.trace().hash();
    }
  }

  private static void keysChangeAllTheTime(ReshardingRun run) {
    prepare(run, 3);
    for (int i = 0; i < 40; i++) {
      var _ = run.submit(run.anyNode(), set(Key.utf8("k" + i), 1));
      run.runMillis(2);
    }
    run.call("DEL k0");
    run.runTo(Phase.RECORDED);
    assertThat(run.call(new Operation.Count(Bytes.utf8("k")))).isEqualTo(new Result.Counted(39));
  }

  private static void lastLoadIsSlow(ReshardingRun run) {
    prepare(run, 1);
    WithheldMessages loads = run.withhold(ReshardingMessage.Load.class);
    run.call(set(LOW, 1));
    run.await("a load is sent", loads::hasAny);
    run.runTo(Phase.LOCKED);
    run.runMillis(200);
    loads.heal();
    run.runTo(Phase.RECORDED);
    assertValue(run, LOW, 1, SAME_DATA);
  }

  private static void oldRevisionsAreFarAhead(ReshardingRun run) {
    prepare(run, 1);
    Revision ahead = new Revision(1L << 52);
    CompletableFuture<Optional<Refusal>> raised = new CompletableFuture<>();
    run.anyNode().routers().byDefault().raise(1, ahead, Duration.ofSeconds(2), raised::complete);
    run.await("the old shard skips", raised::isDone);
    long before = ((Result.Written) run.call(set(HIGH, 1))).revision().index();
    run.runTo(Phase.RECORDED);
    assertThat(before).isGreaterThan(ahead.index());
    assertThat(((Result.Written) run.call(set(HIGH, 2))).revision().index()).isGreaterThan(before);
  }

  /** The test repeats the load under a new number, since a session would detect a duplicate. */
  private static void loadIsRepeatedAfterTheSwitch(ReshardingRun run) {
    List<Object> messages = new ArrayList<>();
    run.watchers.checkAlso(
        new Invariant() {
          @Override
          public void proposed(int shard, Burst burst) {
            messages.addAll(ReshardingRun.messagesIn(burst));
          }
        });
    run.call(set(LOW, 1));
    run.reshard(1);
    run.runTo(Phase.RECORDED);
    run.call(set(LOW, 2));
    for (Object message : List.copyOf(messages)) {
      if (message instanceof ReshardingMessage.Load load) {
        run.anyNode()
            .routers()
            .byDefault()
            .submit(0, TransactionClients.request(load.operation()), _ -> {});
      }
    }
    run.runMillis(50);
    assertValue(run, LOW, 2, SAME_DATA);
  }

  private static void loadedKeyLosesItsDeadline(ReshardingRun run) {
    prepare(run, 1);
    run.call("RPUSH list a b");
    run.call("PEXPIRE list 200");
    run.runMillis(100);
    WithheldMessages loads = run.withhold(ReshardingMessage.Load.class);
    run.call("PERSIST list");
    run.runMillis(500);
    loads.heal();
    run.runTo(Phase.RECORDED);
    assertThat(run.call("LLEN list")).isEqualTo(new ReplyValue.Int(2));
  }

  private static void clientReadsBeforeTheCopy(ReshardingRun run) {
    run.call(set(LOW, 1));
    WithheldMessages start = run.withhold(ReshardingMessage.BeginLoading.class);
    run.reshard(1);
    run.await("the copy starts", start::hasAny);
    run.runMillis(100);
    assertValue(run, LOW, 1, SAME_DATA);
  }

  private static void staleNodeReadsWithoutCatalog(ReshardingRun run) {
    WithheldMessages releases = commitWithoutReleases(run);
    CompletableFuture<Outcome> read = writeAndReadAtStaleNode(run);
    run.runMillis(50);
    releases.heal();
    assertThat(valueOf(run.result(read))).as(SAME_DATA).isEqualTo(2);
  }

  private static void coordinatorDiesAfterTheCommit(ReshardingRun run) {
    WithheldMessages releases = commitWithoutReleases(run);
    run.leaderOf(0).machine().kill();
    run.runMillis(10);
    releases.passLaterOnes();
    assertThat(valueOf(run.result(writeAndReadAtStaleNode(run)))).as(SAME_DATA).isEqualTo(2);
  }

  private static WithheldMessages commitWithoutReleases(ReshardingRun run) {
    run.call(set(HIGH, 1));
    prepare(run, 1);
    run.pauseDrivers();
    run.runTo(Phase.LOCKED);
    WithheldMessages releases = run.withhold(CommitMessage.Release.class);
    run.runTo(Phase.COMMITTED);
    return releases;
  }

  /** The first node learns of the switch from old shard 0. The second one asks old shard 1. */
  private static CompletableFuture<Outcome> writeAndReadAtStaleNode(ReshardingRun run) {
    run.call(set(LOW, 2));
    run.call(set(HIGH, 2));
    return run.submit(run.nodeOtherThan(run.anyNode()), new Operation.Get(HIGH));
  }

  private static void deposedCoordinatorCommits(ReshardingRun run) {
    WithheldMessages commit = withholdCommit(run);
    Cluster.Life deposed = run.leaderOf(0);
    WithheldMessages loads = run.withhold(ReshardingMessage.Load.class);
    run.cluster.transferLeadership(deposed, 0, Optional.empty());
    run.await(
        "another node leads",
        () -> run.cluster.leaderOf(0).filter(it -> it != deposed.machine()).isPresent());
    Cluster.Life next = run.leaderOf(0);
    var _ = run.submit(next, TransactionClients.script("return 1", List.of(LOW), ""));
    run.result(run.submit(next, set(LOW, 1)));
    commit.heal();
    run.runMillis(100);
    loads.heal();
    run.runTo(Phase.RECORDED);
    assertValue(run, LOW, 1, SAME_DATA);
  }

  private static void commitArrivesAfterTheCancel(ReshardingRun run) {
    run.call(set(HIGH, 1));
    WithheldMessages commit = withholdCommit(run);
    run.cancel();
    run.await("the copy is discarded", () -> run.reshardings.hasSettledAt(2));
    commit.heal();
    run.runMillis(200);
    assertValue(run, HIGH, 1, SAME_DATA);
  }

  private static WithheldMessages withholdCommit(ReshardingRun run) {
    prepare(run, 1);
    WithheldMessages commit = run.withhold(CommitMessage.Commit.class);
    run.allowSwitch();
    run.await("the commit is sent", commit::hasAny);
    return commit;
  }

  /** The old shard hides the field, but has not removed it. The shift postpones its deadline. */
  private static void fieldExpiresJustBeforeTheLock(ReshardingRun run) {
    run.call("HSET {h}ash a 1 b 2");
    prepare(run, 1);
    run.world
        .network()
        .profile(LinkProfile.PERFECT.withDelay(Duration.ZERO, Duration.ofNanos(50_000)));
    run.world.withhold((_, _, message) ->
        message.getClass().getName().equals(Replicator.class.getName() + "$Propose"));
    run.call("HPEXPIRE {h}ash 50 FIELDS 1 a");
    run.runMillis(51);
    run.call("SET {h}other 1");
    assertThat(run.call("HLEN {h}ash")).isEqualTo(new ReplyValue.Int(1));
    run.runTo(Phase.COMMITTED);
    assertThat(run.call("HLEN {h}ash")).as(SAME_DATA).isEqualTo(new ReplyValue.Int(1));
  }

  private static void answerIsLostBeforeTheSwitch(ReshardingRun run) {
    prepare(run, 1);
    WithheldMessages lost =
        run.world.withhold((_, _, message) ->
            (message instanceof ShardSession.Answered local ? local.answers() : message)
                    instanceof Answers all
                && all.shard() == 0
                && all.answers().stream()
                    .anyMatch(it -> it.outcome() instanceof Outcome.Done(Result.Updated _, _)));
    CompletableFuture<Outcome> write =
        run.submit(run.nodeOtherThan(run.leaderOf(0)), new Operation.Increment(LOW, 1));
    run.await("the write is applied", lost::hasAny);
    run.runTo(Phase.RECORDED);
    run.runMillis(100);
    lost.passLaterOnes();
    run.result(write);
    assertValue(run, LOW, 1, ONCE);
  }

  private static void clientRetriesAfterTheSwitch(ReshardingRun run) {
    assertThat(retryAt(Phase.RECORDED, run)).isInstanceOf(Outcome.Done.class);
  }

  private static void clientRetriesAfterTheDrop(ReshardingRun run) {
    assertThat(retryAt(Phase.DROPPED, run)).isInstanceOf(Outcome.Unknown.class);
  }

  private static Outcome retryAt(Phase phase, ReshardingRun run) {
    prepare(run, 1);
    Request write = numbered(run, new Operation.Increment(LOW, 1));
    run.result(run.submit(run.anyNode(), write));
    run.runTo(Phase.RECORDED);
    if (phase == Phase.DROPPED) { // the old shard would close the session after ten idle minutes
      var close =
          new ReshardingMessage.CloseSessions(List.of(write.number().orElseThrow().session()));
      run.anyNode()
          .routers()
          .byDefault()
          .pinnedAt(0)
          .orElseThrow()
          .submit(0, TransactionClients.request(close.operation()), _ -> {});
      run.runTo(phase);
    }
    run.runMillis(500);
    CompletableFuture<Outcome> retry = run.submit(run.nodeOtherThan(run.anyNode()), write);
    run.await("the retry ends", retry::isDone);
    assertValue(run, LOW, 1, ONCE);
    return retry.resultNow();
  }

  private static void refusedPartsMeetInOneShard(ReshardingRun run) {
    prepare(run, 1);
    run.pauseDrivers();
    run.runTo(Phase.RETIRED);
    run.result(
        run.submit(
            run.anyNode(),
            numbered(run, new Operation.SetMany(List.of(set(LOW, 1), set(HIGH, 1))))));
    assertValue(run, LOW, 1, ONCE);
    assertValue(run, HIGH, 1, ONCE);
  }

  private static void newClocksStartAhead(ReshardingRun run) {
    assertTtlSurvives(
        run,
        () -> {
          run.world.nodes().forEach(node -> node.clock().skew(Duration.ofMinutes(5)));
          run.reshard(1);
        });
  }

  private static void newClockRunsFast(ReshardingRun run) {
    assertTtlSurvives(
        run,
        () -> {
          prepare(run, 1);
          int shard = run.reshardings.inCatalog().loading().orElseThrow().first();
          if (run.leaderOf(shard) == run.leaderOf(0)) {
            run.cluster.transferLeadership(run.leaderOf(shard), shard, Optional.empty());
            run.runMillis(100);
          }
          NodeClock clock = run.leaderOf(shard).machine().clock();
          clock.rate(1 + Scenario.DRIFT);
          run.runMillis(3_000);
          clock.rate(1);
        });
  }

  private static void assertTtlSurvives(ReshardingRun run, Runnable start) {
    Duration ttl = Duration.ofHours(1);
    long setAt = run.world.nanos();
    run.call(new Operation.Set(LOW, Bytes.EMPTY, new Expiry.After(ttl), Condition.ALWAYS));
    start.run();
    run.runTo(Phase.RECORDED);
    Duration left = ((Result.Found) run.call(new Operation.Get(LOW))).ttl().orElseThrow();
    Duration total = left.plusNanos(run.world.nanos() - setAt);
    assertThat(total).as(NOT_EARLY).isGreaterThanOrEqualTo(ttl);
    assertThat(total).as("a TTL grows only slightly").isLessThan(ttl.plusMillis(300));
  }

  /** Old shard 0 reports its end while old shard 1 still has a change for the watch. */
  private static void watchResumesAtUnequalShards(ReshardingRun run) {
    CounterWatch watch = new CounterWatch(run.world, run.cluster);
    watch.connect(run.anyNode());
    run.await("the watch has begun", watch::hasToken);
    watch.disconnect();
    run.call(set(HIGH, 1));
    run.reshard(3);
    run.runTo(Phase.RECORDED);
    run.call(set(HIGH, 2));
    WithheldMessages polls =
        run.world.withhold((_, actor, message) ->
            actor.equals("shard-1") && message instanceof ShardReplica.ReadChanges);
    watch.connect(run.anyNode());
    run.runMillis(200);
    polls.heal();
    run.runMillis(200);
    run.call(set(HIGH, 3));
    run.await(CounterWatch.CHECK, () -> watch.hasReached(HIGH, 3));
    run.cluster.responses().assertUndisturbed();
  }

  private static void prepare(ReshardingRun run, int shards) {
    run.reshard(shards);
    run.runTo(Phase.READY);
  }

  private static Request numbered(ReshardingRun run, Operation write) {
    return TransactionClients.request(write)
        .with(new WriteNumber(ClientSession.first(run.world.random()), 1, 1));
  }

  private static Operation.Set set(Key key, int value) {
    return Operation.Set.of(key, Bytes.utf8(Integer.toString(value)));
  }

  private static void assertValue(ReshardingRun run, Key key, int expected, String check) {
    assertThat(valueOf(run.call(new Operation.Get(key)))).as(check).isEqualTo(expected);
  }

  private static int valueOf(Result result) {
    return result instanceof Result.Found found ? Integer.parseInt(found.value().utf8()) : 0;
  }
}
