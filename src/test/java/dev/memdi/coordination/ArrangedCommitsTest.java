package dev.memdi.coordination;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;
import static org.assertj.core.api.InstanceOfAssertFactories.LONG;

import dev.memdi.api.Answers;
import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.Condition;
import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.SizeEstimate;
import dev.memdi.api.Step;
import dev.memdi.api.codec.ControlCodec;
import dev.memdi.api.codec.ControlForms;
import dev.memdi.api.codec.ControlRequest;
import dev.memdi.command.LocalScripts;
import dev.memdi.command.ScriptKeys;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.raft.environment.CoordinatorEvent;
import dev.memdi.routing.ShardCopy;
import dev.memdi.sim.CommitBugs;
import dev.memdi.sim.TransactionClients;
import dev.memdi.sim.invariant.Invariant;
import dev.memdi.sim.invariant.LockedKeysStay;
import dev.memdi.store.PublishedTable;
import dev.memdi.store.StoreRules;
import dev.memdi.store.transaction.BatchId;
import dev.memdi.store.transaction.CommitMessage;
import dev.memdi.store.transaction.ShardEffects;
import dev.memdi.store.transaction.TransactionCodec;
import dev.memdi.table.StoredValue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Schedules of coordinators that the random ones of the {@link CommitModel} seldom have. */
class ArrangedCommitsTest {
  private static final CoordinatorLimits LIMITS =
      new CoordinatorLimits(1 << 20, Duration.ofSeconds(3));
  private static final Key A = keyIn("a", 0);
  private static final Key B = keyIn("b", 1);

  private record Sent(int shard, Operation operation, Consumer<Outcome> reply) {
    boolean is(Class<? extends CommitMessage> kind) {
      return operation instanceof Operation.Coordination(Bytes message)
          && kind.isInstance(TransactionCodec.readMessage(message));
    }
  }

  private List<PerfectShard> shards = shards(StoreRules.SOUND);
  private final Map<Integer, Stepped> leaders = new HashMap<>();
  private long sessions = 100;

  @Test
  void aBatchCommitsOnSlowNodesWhereEachLockTakesMoreThanASecond() {
    Stepped coordinator = new Stepped(0);
    coordinator.latencyMillis = 1500;

    coordinator.add(1, sets(A, B));
    coordinator.run();

    assertThat(coordinator.answers).singleElement().isInstanceOf(Outcome.Done.class);
  }

  @Test
  void aDeposedCoordinatorTellsNoRevisionThatAShardHasForgotten() {
    Stepped deposed = new Stepped(0);
    deposed.add(1, sets(A, B));
    deposed.runUntil(sent -> sent.is(CommitMessage.Release.class) && hasEffects(sent));

    Stepped next = new Stepped(0);
    next.add(1, sets(A, B));
    next.run();
    next.add(2, sets(A, B));
    next.run();
    deposed.run();

    assertThat(deposed.answers).containsExactly(next.answers.getFirst());
  }

  @ParameterizedTest(name = "home {0}")
  @ValueSource(ints = {0, 1})
  void theLockOfADeposedCoordinatorThatBeganLastIsDropped(int home) {
    new Stepped(0).run();
    Stepped deposed = new Stepped(home);
    Stepped leader = new Stepped(home);
    leader.run();

    Key key = keyIn("k", home);
    deposed.add(1, sets(key));
    deposed.runUntil(sent -> sent.is(CommitMessage.Commit.class));
    write(home, Operation.Set.of(key, Bytes.EMPTY)); // so the next attempt locks first
    deposed.runUntil(_ -> isLocked(home));
    deposed.coordinator.stop();
    assertThat(isLocked(home)).isTrue();

    leader.checkLockTwice();
    assertThat(isLocked(home)).isFalse();
  }

  @Test
  void aLockThatAnAcceptedLossBringsBackIsDropped() {
    Stepped first = new Stepped(0);
    first.add(1, sets(A, B));
    first.run();
    shards.get(1).loseTail(1);
    assertThat(isLocked(1)).isTrue();

    new Stepped(1).checkLockTwice();
    assertThat(isLocked(1)).isFalse();
  }

  @Test
  void aRejectedCommitThatArrivesAgainChangesNothing() {
    retryRejectedCommit();
  }

  @Test
  void aRejectedCommitThatSucceedsLaterIsNoticed() {
    shards = shards(CommitBugs.all().get("a rejected commit succeeds when it arrives again"));

    assertThatThrownBy(this::retryRejectedCommit).hasMessageContaining("under the lock");
  }

  /** Its check of an absent key holds again, while the next attempt has locked that key. */
  private void retryRejectedCommit() {
    Stepped home = new Stepped(1);
    home.add(1, sets(B));
    home.runUntil(sent -> sent.is(CommitMessage.Commit.class));
    var commit = (Operation.Write) home.inFlight.getFirst().operation;
    write(1, Operation.Set.of(B, Bytes.EMPTY));
    home.runUntil(sent -> sent.is(CommitMessage.Lock.class));
    write(1, Operation.Delete.of(B));
    home.runUntil(_ -> isLocked(1));
    write(1, commit);
    home.run();

    assertThat(home.answers).singleElement().isInstanceOf(Outcome.Done.class);
  }

  /** The changes of a collection name it by a number, which another key may have by now. */
  @Test
  void effectsAreNotAppliedIfAnAcceptedLossHasTakenPartOfTheLock() {
    BatchId id = new BatchId(0, 1, 1);
    Key other = keyIn("other", 1);
    write(1, TransactionCodec.operation(new CommitMessage.Lock(id, List.of(other), false)));
    StoredValue value = StoredValue.of(B.bytes(), Bytes.EMPTY, 0, StoredValue.NO_DEADLINE);
    var effects =
        new ShardEffects(
            0,
            List.of(new ShardEffects.KeyWrite(value, List.of(), false, List.of())),
            Optional.empty(),
            List.of());
    write(
        1,
        TransactionCodec.operation(new CommitMessage.Release(id, Optional.of(effects.toBytes()))));

    List<Outcome> read = new ArrayList<>();
    shards.get(1).read(new Operation.Get(B), 0, read::add);
    assertThat(read)
        .containsExactly(new Outcome.Done(new Result.Missing(), new Assurance.Linearizable()));
    assertThat(isLocked(1)).isFalse();
  }

  @ParameterizedTest(name = "{0}")
  @ValueSource(strings = {"keys", "fields", "hashes"})
  void aThousandReadsThatDependOnEachOtherNeedFewFetches(String kind) {
    addLinks(kind, 1000);
    Stepped home = new Stepped(0);
    home.replicas = _ -> null;
    home.add(1, script(kind));
    home.run();

    assertThat(home.answers).singleElement().asString().contains("Int[value=1000]");
    assertThat(home.fetches).isLessThan(25);
  }

  @Test
  void aScriptWhoseRowsHaveNoMemoryRunsOnlyAFewTimes() {
    addLinks("fields", 1000);
    shards.get(0).memory = 30_000;
    Stepped home = new Stepped(0);
    home.replicas = _ -> null;
    home.add(1, script("fields"));
    home.run();

    assertThat(home.answers).singleElement().asString().contains("Int[value=1000]");
    assertThat(home.fetches).isGreaterThan(20);
    assertThat(home.runs).isLessThan(15);
  }

  @ParameterizedTest(name = "with writes: {0}")
  @ValueSource(booleans = {false, true})
  void aLongRunIsRetriedOnlyAfterAWriteAndOnlyOnce(boolean writes) {
    addLinks("fields", 3);
    Stepped home = new Stepped(1);
    home.runMillis = 1000;
    home.run();
    Step needsCommit = new Step.Make(Operation.Set.of(B, Bytes.EMPTY)); // also not on the loop
    home.add(1, exec(script("fields").steps().steps().getFirst(), needsCommit));
    home.runUntil(_ -> {
      if (writes) {
        write(1, exec(call("hincrby " + link(0) + " other 1")).steps());
      }
      return home.runs > 2;
    });

    assertThat(home.answers).singleElement().asString().contains("Int[value=3]");
    assertThat(home.runs).isEqualTo(writes ? 2 : 1);
  }

  @Test
  void aPausedRunEndsWithItsCoordinator() throws InterruptedException {
    addLinks("fields", 1000);
    shards.get(0).memory = 30_000;
    Stepped home = new Stepped(0);
    home.replicas = _ -> null;
    home.add(1, script("fields"));
    home.runUntil(_ -> home.fetches > 20);
    assertThat(home.answers).isEmpty();
    assertThat(home.thread.isAlive()).isTrue();

    home.coordinator.stop();

    assertThat(home.thread.join(Duration.ofSeconds(30))).isTrue();
  }

  @Test
  void manyDeclaredKeysAreFetchedBeforeTheFirstRun() {
    List<Key> keys = IntStream.range(0, 5000).mapToObj(ArrangedCommitsTest::link).toList();
    shards.get(0).memory = 1 << 30;
    Stepped home = new Stepped(0);
    home.replicas = n -> n == 1 ? null : shards.get(n).atLeader();
    home.add(1, sets(A, B)); // so that it knows the clocks
    home.run();
    home.add(2, exec(new Step.Script(List.of(Bytes.utf8("keys")), keys, 0, 0, 0)));
    home.run();

    assertThat(home.answers.getLast()).asString().contains("Int[value=0]");
    assertThat(home.runs).isEqualTo(1);
  }

  /** The elements take more than a message may, until they are compressed. */
  @Test
  void aLargeRenameIsCompressedAndLeavesNoDecisionBehind() {
    addMembers(A, 12_000, "-".repeat(60));
    long before = shards.get(1).logBytes();
    Stepped home = new Stepped(0);
    home.add(1, exec(call("rename " + A + " " + B)));
    home.run();

    assertThat(home.answers).singleElement().asString().contains("OK");
    assertThat(read(1, "zrevrange " + B + " 0 0")).asString().contains("11999");
    assertThat(read(1, "zcard " + B)).asString().contains("12000");
    assertThat(shards.get(1).logBytes() - before).isBetween(131_072L, 300_000L);
    assertThat(shards.get(0).decisionBytes()).isZero();
  }

  @ParameterizedTest(name = "with revisions: {0}")
  @ValueSource(booleans = {false, true})
  void aLargeAnswerToAReadStaysOutOfTheLog(boolean needsRevisions) {
    addMembers(A, 2_000, "-".repeat(60));
    long before = shards.get(0).logBytes();
    Stepped home = new Stepped(0);
    home.add(1, new Operation.Exec(exec(call("zunion 2 " + A + " " + B)).steps(), needsRevisions));
    home.run();

    assertThat(home.answers)
        .singleElement()
        .extracting(SizeEstimate::of, LONG)
        .isGreaterThan(120_000);
    assertThat(shards.get(0).logBytes() - before).isLessThan(1_000);
  }

  /** Each of the answers fits in a message, but two of them do not. */
  @Test
  void aLargeAnswerWithRevisionsTakesNoMemoryFromTheNextBatch() {
    shards.forEach(shard -> shard.memory = 64 << 20);
    write(0, Operation.Set.of(A, Bytes.wrap(new byte[600_000])));
    Operation.Steps steps =
        exec(new Step.Look(A), new Step.Make(Operation.Set.of(B, Bytes.EMPTY))).steps();
    Stepped home = new Stepped(0);
    home.passTime = _ -> {};
    for (int session = 1; session <= 2; session++) {
      home.add(session, new Operation.Exec(steps, true));
      home.run();
    }

    assertThat(home.answers).hasSize(2).hasOnlyElementsOfType(Outcome.Done.class);
  }

  @Test
  void aLargeReadTellsTheTrueRevisionOfAWriteInItsBatch() {
    shards.forEach(shard -> shard.memory = 64 << 20);
    write(0, Operation.Set.of(A, Bytes.wrap(new byte[100_000])));
    Stepped home = new Stepped(0);
    home.add(1, exec(new Step.Make(Operation.Set.of(B, Bytes.EMPTY))));
    home.add(2, new Operation.Exec(each(Step.Look::new).steps(), true));
    home.run();

    var both = (Result.Many) ((Outcome.Done) home.answers.getLast()).result();
    List<Outcome> read = new ArrayList<>();
    shards.get(1).read(new Operation.Get(B), 0, read::add);
    assertThat(both.results().getLast()).isEqualTo(((Outcome.Done) read.getFirst()).result());
  }

  @Test
  void aKeyAndAnElementCountOnceHoweverOftenTheyChange() {
    String large = "x".repeat(50_000);
    write(1, exec(call("hset " + B + " f 0")).steps());
    List<Step> steps = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      steps.add(call("hset " + B + " f " + large + i));
      steps.add(call("setrange " + A + " 0 " + large + i));
    }
    Stepped home = new Stepped(0);
    home.add(1, exec(steps.toArray(Step[]::new)));
    home.run();

    assertThat(read(1, "hget " + B + " f")).isEqualTo(ReplyValue.bulk(Bytes.utf8(large + 7)));
    assertThat(shards.get(0).logBytes()).isLessThan(120_000);
  }

  private void addMembers(Key key, int count, String suffix) {
    shards.forEach(shard -> shard.memory = 64 << 20);
    for (int from = 0; from < count; from += 2_000) {
      String members =
          IntStream.range(from, from + 2_000)
              .mapToObj(
                  n -> n + " " + n + suffix + Long.toHexString(n * 0x9E3779B97F4A7C15L >>> 40))
              .collect(joining(" "));
      write(key.equals(A) ? 0 : 1, exec(call("zadd " + key + " " + members)).steps());
    }
  }

  private ReplyValue read(int shard, String line) {
    List<Outcome> read = new ArrayList<>();
    shards.get(shard).read(new Operation.Call(call(line).call()), 0, read::add);
    return ((Result.Replied) ((Outcome.Done) read.getFirst()).result()).value();
  }

  private static Step.Call call(String line) {
    return DataCommands.step(Stream.of(line.split(" ")).map(Bytes::utf8).toList(), 0, 1, 1);
  }

  private static Operation.Exec exec(Step... steps) {
    return new Operation.Exec(new Operation.Steps(List.of(), List.of(steps)), false);
  }

  @Test
  void aRunReturnsToAReplicaThatHasCaughtUpWithTheLock() {
    addLinks("fields", 300);
    shards.get(1).replicate(0);
    Stepped home = new Stepped(0);
    home.replicas = n -> n == 0 ? shards.get(0).atLeader() : shards.get(n).atFollower();
    home.add(1, script("fields"));
    home.runUntil(sent -> sent.is(CommitMessage.Lock.class));
    write(1, new Operation.Steps(List.of(), List.of(linkStep("fields", 300, true))));
    home.runUntil(sent -> sent.operation instanceof Operation.Fetch);
    shards.get(1).replicate(0);
    home.run();

    assertThat(home.answers).singleElement().asString().contains("Int[value=301]");
    assertThat(home.fetches).isEqualTo(1);
  }

  /** No revision of a locked key shows that a replica lacks a key, or still has a deleted one. */
  @ParameterizedTest(name = "the replica catches up: {0}")
  @ValueSource(booleans = {false, true})
  void aListingUsesAReplicaOnlyOnceItHasTheLockOfAllKeys(boolean catchesUp) {
    write(1, Operation.Set.of(link(1), Bytes.EMPTY));
    write(1, Operation.Set.of(link(2), Bytes.EMPTY));
    shards.get(1).replicate(0);
    write(1, Operation.Delete.of(link(1)));
    write(1, Operation.Set.of(link(3), Bytes.EMPTY));
    Stepped home = new Stepped(0);
    home.replicas =
        n -> {
          if (catchesUp && isLocked(n)) {
            shards.get(n).replicate(0);
          }
          return shards.get(n).atFollower();
        };

    home.add(1, script("list"));
    home.run();

    assertThat(home.answers)
        .singleElement()
        .asString()
        .contains(List.of(link(2), link(3)).toString());
    assertThat(home.fetches == 0).as("the run reads the replica").isEqualTo(catchesUp);
  }

  @Test
  void aFlushOfSeveralPagesSurvivesItsCoordinatorAndItsShardsRestart() {
    shards =
        IntStream.range(0, CommitModel.SHARDS)
            .mapToObj(n -> new PerfectShard(n, StoreRules.SOUND, _ -> {}))
            .toList();
    String tag = "{06S}"; // of the home
    List<Operation.Set> sets =
        IntStream.range(0, 10_000)
            .mapToObj(n -> Operation.Set.of(Key.utf8(tag + n), Bytes.EMPTY))
            .toList();
    write(0, new Operation.SetMany(sets));
    write(1, Operation.Set.of(B, Bytes.EMPTY));
    Stepped first = new Stepped(0);
    first.add(1, script("flush"));
    first.runUntil(_ -> keysIn(0) < sets.size());
    first.coordinator.stop();
    assertThat(keysIn(0)).isEqualTo(sets.size() - 4096);
    shards.get(0).restart();

    Stepped next = new Stepped(0);
    next.runUntil(sent -> sent.is(CommitMessage.Release.class));
    assertThat(isLocked(0)).isTrue();
    next.run();

    assertThat(List.of(keysIn(0), keysIn(1)))
        .as("the clocks' skews, and the script's key")
        .containsExactly(2L, 0L);
    assertThat(isLocked(0)).isFalse();
  }

  @Test
  void keysWithOneTtlAreAllGoneOnceTheFastestClockHasExpiredOne() {
    assertThat(foundAfterOneShardHasExpiredItsKey(StoreRules.SOUND)).isZero();
  }

  @Test
  void aRunThatIgnoresTheFastestClockIsNoticed() {
    StoreRules bug = CommitBugs.all().get("a run ignores that a faster clock has expired keys");
    assertThat(foundAfterOneShardHasExpiredItsKey(bug)).isEqualTo(1);
  }

  @Test
  void oneUnixTimeIsOneMomentInShardsWhoseClocksDiffer() {
    long start = shards.get(0).time(0);
    shards.get(1).clockOffset = start + 500;
    var expiry = new Expiry.After(Duration.ofMillis(700));
    Stepped home = new Stepped(0);
    home.add(
        1,
        each(key ->
            new Step.AsOf(
                start,
                new Step.Make(new Operation.Set(key, Bytes.EMPTY, expiry, Condition.ALWAYS)))));
    home.run();
    shards.forEach(shard -> shard.clockOffset += 600);
    home.add(2, each(Step.Peek::new));
    home.run();

    assertThat(found(home.answers.getLast())).isEqualTo(2);
  }

  @Test
  void aLongRunRenewsItsLocksButNotAfterItsEnd() {
    Stepped home = new Stepped(0);
    home.add(1, script("flush"));
    home.runUntil(sent -> sent.is(CommitMessage.Commit.class));
    List<Sent> commit = List.copyOf(home.inFlight);
    home.inFlight.clear();
    Runnable renewal = home.duringRun;
    renewal.run();
    assertThat(home.inFlight)
        .hasSize(shards.size())
        .allMatch(it -> it.is(CommitMessage.Lock.class));
    home.inFlight.addAll(0, commit);
    home.run();

    renewal.run();
    home.run();

    assertThat(home.answers).singleElement().isInstanceOf(Outcome.Done.class);
    assertThat(IntStream.range(0, shards.size())).noneMatch(this::isLocked);
  }

  @Test
  void oneUnixTimeIsOneMomentForFieldsToo() {
    long start = shards.get(0).time(0);
    shards.get(1).clockOffset = start + 500;
    Stepped home = new Stepped(0);
    home.add(1, onEach("hset %s f 1", start));
    home.add(2, onEach("hpexpireat %s " + (start + 700) + " fields 1 f", start));
    home.run();
    shards.forEach(shard -> shard.clockOffset += 600);
    home.add(3, each(Step.Peek::new));
    home.run();

    assertThat(found(home.answers.getLast())).isEqualTo(2);
  }

  private static Operation.Exec onEach(String command, long epochMillis) {
    return each(key -> {
      Stream<String> arguments = Stream.of(command.formatted(key.bytes().utf8()).split(" "));
      return DataCommands.step(arguments.map(Bytes::utf8).toList(), 0, epochMillis, 1);
    });
  }

  @Test
  void aLateRequestIsRefusedWhileBlindSetsKeepComing() {
    var blind = (Operation.Exec) ControlCodec.encode(sets(A, B), new ControlRequest.BlindSets());
    Stepped home = new Stepped(0);
    home.add(1, blind);
    home.runUntil(sent -> sent.is(CommitMessage.Lock.class));
    home.add(2, sets(A, B));
    home.millis = LIMITS.patience().toMillis() + 1;
    home.coordinator.add(shards.get(0).burst(3, blind), 0, home.millis, CommitModel.EDGE);

    home.run();

    assertThat(home.answers).hasSize(3);
    assertThat(home.answers.get(1)).isEqualTo(new Outcome.Refused(Refusal.Busy.TRANSACTIONS));
  }

  /** The reader is a new coordinator, which must find the skews that the writer has used. */
  private long foundAfterOneShardHasExpiredItsKey(StoreRules rules) {
    var expiry = new Expiry.After(Duration.ofMillis(50));
    Stepped writer = new Stepped(0);
    writer.add(
        1,
        each(key -> new Step.Make(new Operation.Set(key, Bytes.EMPTY, expiry, Condition.ALWAYS))));
    writer.run();
    shards.get(1).clockOffset += 60;
    shards.get(1).expire(0);

    Stepped reader = new Stepped(0, rules);
    reader.passTime = delay -> shards.get(0).clockOffset += delay.toMillis();
    reader.add(2, each(Step.Peek::new));
    reader.runUntil(sent -> sent.is(CommitMessage.Lock.class));
    reader.millis = 60; // a slow lock does not show that the clock is ahead
    reader.run();

    return found(reader.answers.getFirst());
  }

  private static long found(Outcome outcome) {
    var all = (Result.Many) ((Outcome.Done) outcome).result();
    return all.results().stream().filter(Result.Found.class::isInstance).count();
  }

  private static Operation.Exec each(Function<Key, Step> step) {
    return new Operation.Exec(
        new Operation.Steps(List.of(), Stream.of(A, B).map(step).toList()), false);
  }

  private long keysIn(int shard) {
    return shards.get(shard).keys();
  }

  private static Operation.Exec script(String argument) {
    Step script = new Step.Script(List.of(Bytes.utf8(argument)), List.of(), 0, 0, 0);
    return new Operation.Exec(new Operation.Steps(List.of(), List.of(script)), false);
  }

  private void addLinks(String kind, int count) {
    List<Step> steps =
        IntStream.range(0, count).<Step>mapToObj(n -> linkStep(kind, n, true)).toList();
    write(1, new Operation.Steps(List.of(), steps));
  }

  private static Step.Call linkStep(String kind, int n, boolean writes) {
    String line =
        switch (kind) {
          case "keys" -> writes ? "setnx %1$s 1" : "exists %1$s";
          case "fields" -> writes ? "hsetnx %2$s %3$d 1" : "hexists %2$s %3$d";
          default -> writes ? "hsetnx %1$s f 1" : "hexists %1$s f";
        };
    return call(line.formatted(link(n), link(0), n));
  }

  @Test
  void aRequestThatHoldsTooManyFetchedValuesIsTheOnlyOneToBeRefused() {
    Bytes value = Bytes.utf8("v".repeat(100_000));
    IntStream.range(0, 100).forEach(n -> write(1, Operation.Set.of(link(n), value)));
    Stepped home = new Stepped(0);
    home.replicas = _ -> null;
    home.add(1, sets(A, B));
    home.add(2, script("keys"));
    home.add(3, sets(keyIn("c", 0), keyIn("d", 1)));
    home.run();

    assertThat(home.answers).filteredOn(Outcome.Done.class::isInstance).hasSize(2);
    assertThat(home.answers)
        .filteredOn(Outcome.Refused.class::isInstance)
        .singleElement()
        .asString()
        .contains("memory");
  }

  private static Key link(int number) {
    return Key.utf8("{" + B + "}" + number);
  }

  /**
   * Flushes and then sets a key, lists the links, or counts them. Each read of that count depends
   * on the one before.
   */
  private static Outcome followLinks(Step.Script script, ScriptKeys keys) {
    String kind = script.words().getFirst().utf8();
    if (kind.equals("flush")) {
      keys.flush(List.of(Bytes.EMPTY));
      return keys.run(new Step.Make(Operation.Set.of(A, Bytes.EMPTY)));
    } else if (kind.equals("list")) {
      String names = keys.names(Bytes.utf8("{"), Optional.empty(), 10).toString();
      return new Outcome.Done(
          new Result.Replied(ReplyValue.bulk(Bytes.utf8(names))), new Assurance.Linearizable());
    }
    for (int n = 0; ; n++) {
      if (!(keys.run(linkStep(kind, n, false))
              instanceof Outcome.Done(Result.Replied(ReplyValue.Int(long found)), _)
          && found == 1)) {
        return new Outcome.Done(
            new Result.Replied(ReplyValue.integer(n)), new Assurance.Linearizable());
      }
    }
  }

  private static List<PerfectShard> shards(StoreRules rules) {
    Invariant invariant = new LockedKeysStay();
    return IntStream.range(0, CommitModel.SHARDS)
        .mapToObj(n -> new PerfectShard(n, rules, check -> check.accept(invariant)))
        .toList();
  }

  private static boolean hasEffects(Sent sent) {
    Bytes message = ((Operation.Coordination) sent.operation).message();
    return ((CommitMessage.Release) TransactionCodec.readMessage(message)).effects().isPresent();
  }

  private static Key keyIn(String prefix, int shard) {
    return TransactionClients.keyIn(prefix, shard, CommitModel.SHARDS);
  }

  private static Operation.Exec sets(Key... keys) {
    List<Step> steps =
        Stream.of(keys)
            .<Step>map(key -> new Step.Make(Operation.Set.of(key, Bytes.EMPTY)))
            .toList();
    return new Operation.Exec(new Operation.Steps(List.of(), steps), true);
  }

  private void write(int shard, Operation.Write write) {
    shards.get(shard).write(++sessions, write, 0, _ -> {});
  }

  private boolean isLocked(int shard) {
    return shards.get(shard).atLeader().lockedBy().isPresent();
  }

  /** A coordinator whose messages wait until the test delivers them. The latest one leads. */
  private final class Stepped implements CoordinatorHost {
    final TransactionCoordinator coordinator;
    final List<Outcome> answers = new ArrayList<>();
    private final int home;
    final List<Sent> inFlight = new ArrayList<>();
    private final List<Runnable> wakeUps = new ArrayList<>();
    IntFunction<PublishedTable> replicas = n -> shards.get(n).atLeader();
    Consumer<Duration> passTime = _ -> fail("nothing has timed out");
    Runnable duringRun = () -> {}; // of the present batch
    int fetches;
    int runs; // of scripts
    long runMillis;
    Thread thread; // of the last one
    long millis;
    long latencyMillis;

    Stepped(int home) {
      this(home, StoreRules.SOUND);
    }

    Stepped(int home, StoreRules rules) {
      this.home = home;
      this.coordinator =
          new TransactionCoordinator(
              home, shards.size(), LIMITS, new LocalScripts(this::runScript), rules, this);
      leaders.put(home, this);
    }

    private Outcome runScript(Step.Script script, ScriptKeys keys) {
      runs++;
      millis += runMillis;
      thread = Thread.currentThread();
      return followLinks(script, keys);
    }

    void add(long session, Operation.Exec exec) {
      coordinator.add(
          shards.get(home).burst(session, exec), shards.get(home).time(0), 0, CommitModel.EDGE);
    }

    void checkLockTwice() {
      coordinator.checkLock();
      coordinator.checkLock();
      run();
    }

    void run() {
      runUntil(_ -> false);
    }

    void runUntil(Predicate<Sent> next) {
      coordinator.proceed();
      wakeUp();
      while (!inFlight.isEmpty() && !next.test(inFlight.getFirst())) {
        Sent sent = inFlight.removeFirst();
        switch (sent.operation) {
          case Operation.Exec exec -> {
            leaders.get(sent.shard).add(++sessions, exec);
            leaders.get(sent.shard).run();
          }
          case Operation.Write write ->
              shards.get(sent.shard).write(++sessions, write, 0, sent.reply);
          case Operation.Read read -> shards.get(sent.shard).read(read, 0, sent.reply);
        }
        wakeUp();
      }
    }

    private void wakeUp() {
      while (!wakeUps.isEmpty()) {
        wakeUps.removeFirst().run();
      }
    }

    @Override
    public void reportStaleLock(int shard) {
      Operation drop = ControlForms.of(new ControlRequest.DropStaleLocks());
      submit(shard, drop, CoordinatorLimits.LOCK_CHECK, /* waits= */ false, _ -> {});
    }

    @Override
    public void submit(
        int shard,
        Operation operation,
        Duration timeout,
        boolean waits,
        Consumer<Outcome> whenDone) {
      fetches += operation instanceof Operation.Fetch ? 1 : 0;
      long answeredAt = millis + latencyMillis;
      Consumer<Outcome> reply =
          outcome -> {
            millis = Math.max(millis, answeredAt);
            boolean late = latencyMillis > timeout.toMillis();
            whenDone.accept(late ? new Outcome.Unknown("timed out") : outcome);
          };
      inFlight.add(new Sent(shard, operation, reply));
    }

    @Override
    public Optional<PublishedTable> replica(int shard) {
      return Optional.ofNullable(replicas.apply(shard));
    }

    @Override
    public void askReplica(int shard, Runnable then) {
      throw new AssertionError("each replica has published its table");
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
      if (delay.isZero()) {
        wakeUps.add(task);
      } else {
        passTime.accept(delay);
        task.run();
      }
    }

    @Override
    public void copy(int shard, Consumer<ShardCopy.Opening> whenDone) {
      throw new AssertionError("nobody takes a backup");
    }

    @Override
    public void count(CoordinatorEvent event, int times) {}

    @Override
    public void answer(Map<WaitingExec, Outcome> outcomes) {
      answers.addAll(outcomes.values());
    }

    @Override
    public void keepAlive(Runnable task) {
      duringRun = task;
    }

    @Override
    public void reportSlow(ActorRef<Answers> edge, List<Answers.SlowStep> steps) {}

    @Override
    public long epochMicros() {
      return 0;
    }

    @Override
    public long nanos() {
      return millis * 1_000_000;
    }

    @Override
    public void progressed() {}

    @Override
    public void worksLong() {}
  }
}
