package dev.memdi.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import dev.memdi.api.Answers;
import dev.memdi.api.Assurance;
import dev.memdi.api.Burst;
import dev.memdi.api.Bytes;
import dev.memdi.api.Condition;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.Step;
import dev.memdi.command.CommandException;
import dev.memdi.command.LocalScripts;
import dev.memdi.command.RandomCalls;
import dev.memdi.command.RandomComparison;
import dev.memdi.command.ScriptKeys;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.raft.environment.CoordinatorEvent;
import dev.memdi.routing.ShardCopy;
import dev.memdi.store.PublishedTable;
import dev.memdi.store.StoreRules;
import dev.memdi.store.transaction.CommitMessage;
import dev.memdi.store.transaction.TransactionCodec;
import dev.memdi.testing.TestProfile;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** One coordinator, whose messages wait until the test delivers them to its shard. */
class BatchPipelineTest implements CoordinatorHost {
  private record Sent(Operation operation, Consumer<Outcome> reply) {}

  private final PerfectShard shard = newShard();
  private final TransactionCoordinator coordinator =
      new TransactionCoordinator(
          0,
          1,
          new CoordinatorLimits(32 << 20, Duration.ofSeconds(3)),
          new LocalScripts(BatchPipelineTest::runScript),
          StoreRules.SOUND,
          this);
  private final Deque<Sent> inFlight = new ArrayDeque<>();
  private final Map<Long, Outcome> answers = new TreeMap<>();
  private final List<Runnable> timers = new ArrayList<>();
  private boolean sendsHugeAnswer;
  private long sessions;
  private long millis;
  private int pipelined;
  private int tasksOffLoop;
  private long millisOffLoop;

  private static PerfectShard newShard() {
    var shard = new PerfectShard(0, StoreRules.SOUND, _ -> {});
    shard.memory = 64 << 20;
    return shard;
  }

  @BeforeEach
  void beginEpoch() {
    coordinator.proceed();
    deliverAll();
  }

  @Test
  void eachRequestIsSentAtOnceAndAnsweredAfterItsOwnCommit() {
    add("rpush a 1", "rename a b", "rpush b 2", "llen b");
    assertThat(inFlight).hasSize(4);

    for (int committed = 0; committed < 4; committed++) {
      assertThat(answers).hasSize(committed);
      deliver(inFlight.remove());
    }

    assertThat(inFlight).isEmpty();
    assertThat(numbers()).containsExactly(1L, 2L, 2L);
  }

  @Test
  void requestIsIgnoredWhileItsEdgeGetsAHugeAnswer() {
    sendsHugeAnswer = true;
    add("incr a");
    sendsHugeAnswer = false;
    add("incr a");
    deliverAll();

    assertThat(numbers()).containsExactly(1L);
  }

  @Override
  public boolean ignores(ActorRef<Answers> edge, long sequence, long allowance) {
    return sendsHugeAnswer;
  }

  @ParameterizedTest(name = "after {0} commits")
  @CsvSource({"0, 11, 12, 13", "1, 1, 11, 12", "2, 1, 2, 11"})
  void batchesRunAgainFromTheOneThatAnotherWriteInvalidates(
      int commits, long first, long second, long third) {
    add("incr a", "incr a", "incr a");
    IntStream.range(0, commits).forEach(_ -> deliver(inFlight.remove()));

    shard.write(++sessions, steps(RandomCalls.of("set a 10")), millis, _ -> {});
    deliverAll();

    assertThat(numbers()).containsExactly(first, second, third);
  }

  @ParameterizedTest(name = "a script that runs {0}")
  @ValueSource(strings = {"incr a", "llen a"})
  void conflictDelaysOnlyItsOwnRequest(String command) {
    Map<Long, Integer> sentIn = new HashMap<>();
    Map<Long, Integer> ofOthers = new TreeMap<>(); // the rounds that each has taken
    List<Integer> ofContended = new ArrayList<>();
    long contended = 0;
    int[] plainWrites = {0};
    Operation.Steps plain = steps(RandomCalls.of(command.equals("incr a") ? command : "rpush a 1"));
    for (int round = 0; round < 40; round++) {
      inFlight.add(new Sent(plain, _ -> plainWrites[0]++));
      add("incr b");
      sentIn.put(sessions, round);
      if (contended == 0) {
        List<Bytes> words = List.of(Bytes.utf8("run"), Bytes.utf8(command));
        arrive(steps(new Step.Script(words, List.of(Key.utf8("a")), 0, 0, 0)));
        contended = sessions;
        sentIn.put(sessions, round);
      }
      for (int i = 0; i < 2; i++) { // the second commit follows the lock, and so ends it
        add("rpush c 1");
        sentIn.put(sessions, round);
      }
      inFlight.add(new Sent(plain, _ -> plainWrites[0]++));
      runRound();
      for (long id : List.copyOf(answers.keySet())) {
        assertThat(answers.remove(id)).isInstanceOf(Outcome.Done.class);
        int rounds = round + 1 - sentIn.get(id);
        if (id == contended) {
          ofContended.add(rounds);
          contended = 0;
        } else if (sentIn.get(id) >= 3) { // the first conflict is a surprise
          ofOthers.put(id, rounds);
        }
      }
    }
    assertThat(ofOthers).hasSize(3 * 37).allSatisfy((_, rounds) -> assertThat(rounds).isOne());
    assertThat(ofContended).hasSizeGreaterThan(9).allMatch(rounds -> rounds <= 4);
    assertThat(plainWrites[0]).isGreaterThan(15); // no lock follows another at once
  }

  @Test
  void keyWithoutFurtherConflictsNeedsNoLock() {
    add("incr a");
    shard.write(++sessions, steps(RandomCalls.of("set a 10")), millis, _ -> {});
    IntStream.range(0, 3).forEach(_ -> runRound());
    add("incr a");
    deliverAll();
    add("incr a");
    runRound();
    assertThat(numbers()).containsExactly(11L, 12L, 13L);
    assertThat(shard.atLeader().lockedBy()).isEmpty();
  }

  /** Delivers the messages in flight. Those that the replies cause are for the next round. */
  private void runRound() {
    millis += 2 * BatchPipeline.LINGER.toMillis();
    runTimers();
    IntStream.range(0, inFlight.size()).forEach(_ -> deliver(inFlight.remove()));
    runTimers();
  }

  private void runTimers() {
    List<Runnable> due = List.copyOf(timers);
    timers.clear();
    due.forEach(Runnable::run);
  }

  @Test
  void snapshotKeepsTheIndicesThatLaterCommitsCheck() {
    add("incr a", "incr b", "incr a");
    deliver(inFlight.remove());
    deliver(inFlight.remove());

    shard.restart();
    deliver(inFlight.remove());

    assertThat(numbers()).containsExactly(1L, 1L, 2L);
  }

  @Test
  void retriedCommitIsRecognizedBehindLaterOnes() {
    add("incr a", "incr a", "incr a");
    Sent first = inFlight.remove();
    deliver(new Sent(first.operation, _ -> {}));
    deliverAll();
    assertThat(answers).isEmpty();

    deliver(first);

    assertThat(numbers()).containsExactly(1L, 2L, 3L);
  }

  @Test
  void conditionOnARevisionWaitsUntilTheCoordinatorKnowsIt() {
    add("incr a");
    deliver(new Sent(inFlight.element().operation, _ -> {}));
    var seen = new Condition.AtRevision(new Revision(shard.atLeader().appliedIndex()));

    add(
        new Operation.Steps(
            List.of(new Operation.Check(Key.utf8("a"), seen)), List.of(RandomCalls.of("incr a"))));
    deliverAll();

    assertThat(numbers()).containsExactly(1L, 2L);
  }

  @Test
  void manyRequestsShareACommitAfterAShortWait() {
    IntStream.range(0, 30).forEach(_ -> add("incr a"));
    assertThat(inFlight).hasSize(BatchPipeline.BUSY_REQUESTS - 1);

    millis += BatchPipeline.LINGER.toMillis();
    List.copyOf(timers).forEach(Runnable::run);
    List.copyOf(inFlight).forEach(this::deliver);

    assertThat(numbers()).hasSize(30);
  }

  @Test
  void quickCommitsEndTheWaitWithoutATimer() {
    add("incr a");
    deliverAll();
    IntStream.range(0, 30).forEach(_ -> add("incr a"));
    assertThat(inFlight).hasSize(BatchPipeline.BUSY_REQUESTS - 1);
    assertThat(timers).isEmpty();
    deliverAll();
    assertThat(numbers()).hasSize(31);
  }

  @Test
  void largeMessagesOfScriptsEndThePipeline() {
    IntStream.range(0, 6).forEach(_ -> add(script("publish")));

    assertThat(inFlight).hasSize(2);
  }

  @Test
  void requestIsNotRefusedBecauseOfAWriteThatNeverCommits() {
    add("incr a");
    add(script("oversized at 2", Key.utf8("a")));
    add("incr a");

    shard.write(++sessions, steps(RandomCalls.of("set a 10")), millis, _ -> {});
    deliverAll();

    assertThat(numbers()).containsExactly(11L, 12L, 13L);
  }

  @Test
  void requestIsRefusedOnceTheWriteThatCausesItHasCommitted() {
    add("incr a");
    add(script("oversized at 2", Key.utf8("a")));
    add("incr a");

    deliverAll();

    assertThat(answers.values())
        .filteredOn(Outcome.Refused.class::isInstance)
        .singleElement()
        .asString()
        .contains("TooLarge");
    assertThat(numbers()).containsExactly(1L, 2L);
  }

  @Test
  void readingScriptsCommitWhileManyAnswersWaitForTheirChecks() {
    for (int round = 0; round < 2; round++) {
      for (int i = 0; i < 20; i++) {
        add(script("read"));
      }
      assertThat(inFlight)
          .filteredOn(sent -> sent.operation instanceof Operation.Read)
          .hasSizeBetween(8, 12); // about 8 MiB
      deliverAll();
      while (!timers.isEmpty()) { // a batch that follows a read starts by a timer
        timers.removeFirst().run();
        deliverAll();
      }
    }
    assertThat(answers).hasSize(40);
  }

  private static Operation.Steps script(String name, Key... keys) {
    return steps(new Step.Script(List.of(Bytes.utf8(name)), List.of(keys), 0, 0, 0));
  }

  /** All but a read increment a. One also publishes much, and another's answer can be too large. */
  private static Outcome runScript(Step.Script script, ScriptKeys keys) {
    if (script.words().getFirst().utf8().equals("run")) {
      return keys.run(RandomCalls.of(script.words().getLast().utf8()));
    }
    if (script.words().getFirst().utf8().equals("where")) {
      return keys.run(RandomCalls.of("incrby a " + (keys.isOnEventLoop() ? 1 : 0)));
    }
    if (script.words().getFirst().utf8().equals("read")) {
      var _ = keys.run(RandomCalls.of("llen a"));
      var large = new Result.Replied(ReplyValue.bulk(Bytes.wrap(new byte[700 << 10])));
      return new Outcome.Done(large, new Assurance.Linearizable());
    }
    Outcome counted = keys.run(RandomCalls.of("incr a"));
    if (script.words().getFirst().utf8().equals("publish")) {
      keys.countSteps(1_500_000);
      keys.afterCommit(() -> {});
    } else if (counted
            instanceof Outcome.Done(Result.Replied(ReplyValue.Int(long a)), var assurance)
        && a == 2) {
      var oversized = ReplyValue.bulk(Bytes.wrap(new byte[900 << 10]));
      return new Outcome.Done(new Result.Replied(oversized), assurance);
    }
    return counted;
  }

  @Test
  void largeRequestIsDecodedOffTheLoopAndOnlyOnce() {
    Burst first = largePush();
    for (Burst burst : List.of(first, first, largePush(), first)) {
      coordinator.add(burst, shard.time(0), 0, CommitModel.EDGE);
    }

    assertThat(tasksOffLoop).isEqualTo(2);
    coordinator.proceed();
    deliverAll();
    assertThat(numbers()).containsExactly(1100L, 2200L);
  }

  @ParameterizedTest(name = "{0} keys")
  @CsvSource({"2, 1", "5000, 0"})
  void scriptBehindManyWatchedKeysLeavesTheLoop(int keys, long onLoop) {
    List<Operation.Check> checks =
        IntStream.range(0, keys)
            .mapToObj(i -> new Operation.Check(Key.utf8("k" + i), Condition.ABSENT))
            .toList();
    List<Bytes> words = List.of(Bytes.utf8("where"));
    add(new Operation.Steps(checks, List.of(new Step.Script(words, List.of(), 0, 0, 0))));
    deliverAll();

    assertThat(numbers()).containsExactly(onLoop);
  }

  @Test
  void slowDecodingDoesNotMakeARequestLate() {
    millisOffLoop = 10_000;
    coordinator.add(largePush(), shard.time(0), 0, CommitModel.EDGE);
    millisOffLoop = 0;

    coordinator.proceed();
    deliverAll();
    assertThat(numbers()).containsExactly(1100L);
  }

  @Test
  void batchInFlightDoesNotWaitForAThreadThatDecodes() {
    add("rpush a 1");
    int before = tasksOffLoop;
    coordinator.add(largePush(), shard.time(0), 0, CommitModel.EDGE);

    assertThat(tasksOffLoop).isEqualTo(before);
    deliverAll();
    assertThat(numbers()).containsExactly(1L, 1101L);
  }

  private Burst largePush() {
    Step push = RandomCalls.of("rpush a" + (" " + "v".repeat(1000)).repeat(1100));
    return shard.burst(++sessions, new Operation.Exec(steps(push), false));
  }

  @Test
  void oldPipelineDrains() {
    add("rpush a 1");
    millis += BatchPipeline.MAX_AGE_MILLIS + 1;

    add("rpush a 2");
    deliverAll();

    assertThat(pipelined).isZero();
    assertThat(numbers()).containsExactly(1L, 2L);
  }

  static List<Function<Random, List<String>>> generators() {
    return RandomComparison.generators();
  }

  @ParameterizedTest(name = "generator {index}")
  @MethodSource("generators")
  void commandsOfAllTypesAnswerAsOnAShardWithoutCoordinator(
      Function<Random, List<String>> commands) {
    Random random = new Random(TestProfile.firstSeed());
    PerfectShard reference = newShard();
    Map<Long, Outcome> expected = new TreeMap<>();
    Map<Long, List<String>> sent = new HashMap<>();
    List<String> keys = new ArrayList<>();
    for (int i = 0; i < TestProfile.count(300, 3_000); i++) {
      List<String> command =
          keys.isEmpty() || random.nextInt(8) > 0
              ? commands.apply(random)
              : List.of(
                  random.nextBoolean() ? "RENAME" : "COPY",
                  keys.get(random.nextInt(keys.size())),
                  keys.getLast());
      stepOf(command)
          .ifPresent(step -> {
            step.keys().forEach(key -> keys.add(key.bytes().utf8()));
            add(steps(step));
            sent.put(sessions, command);
            reference.write(sessions, steps(step), 0, outcome -> expected.put(sessions, outcome));
          });
      while (expected.size() - answers.size() > random.nextInt(2, 7)) {
        deliver(inFlight.remove());
      }
    }
    deliverAll();

    assertThat(pipelined).isGreaterThan(sent.size() / 2);
    expected.forEach((id, outcome) ->
        assertThat(replyOf(answers.get(id))).as("%s", sent.get(id)).isEqualTo(replyOf(outcome)));
  }

  private Optional<Step> stepOf(List<String> command) {
    List<Bytes> arguments =
        command.stream().map(it -> Bytes.wrap(it.getBytes(StandardCharsets.ISO_8859_1))).toList();
    try {
      return Optional.<Step>of(DataCommands.step(arguments, 0, shard.time(0), 1))
          .filter(step -> !step.keys().isEmpty());
    } catch (CommandException _) {
      return Optional.empty(); // the edge answers it
    }
  }

  /** Omits the revision of a blocked command. */
  private static Object replyOf(Outcome outcome) {
    return outcome instanceof Outcome.Done(Result.Many(List<Result> results), _)
            && results.getFirst() instanceof Result.Replied(ReplyValue reply)
        ? (reply instanceof ReplyValue.Blocked ? "blocked" : reply)
        : outcome;
  }

  private List<Long> numbers() {
    return answers.values().stream()
        .flatMap(
            it -> replyOf(it) instanceof ReplyValue.Int(long n) ? Stream.of(n) : Stream.empty())
        .toList();
  }

  private static Operation.Steps steps(Step step) {
    return new Operation.Steps(List.of(), List.of(step));
  }

  private void add(String... commands) {
    Stream.of(commands).forEach(line -> add(steps(RandomCalls.of(line))));
  }

  private void add(Operation.Steps steps) {
    arrive(steps);
    coordinator.proceed();
  }

  private void arrive(Operation.Steps steps) {
    coordinator.add(
        shard.burst(++sessions, new Operation.Exec(steps, false)),
        shard.time(millis),
        millis,
        CommitModel.EDGE);
  }

  private void deliverAll() {
    while (!inFlight.isEmpty()) {
      deliver(inFlight.remove());
    }
  }

  private void deliver(Sent sent) {
    switch (sent.operation) {
      case Operation.Write write -> shard.write(++sessions, write, millis, sent.reply);
      case Operation.Read read -> shard.read(read, millis, sent.reply);
    }
  }

  @Override
  public void reportStaleLock(int shard) {
    throw new AssertionError("this test checks no locks");
  }

  @Override
  public void submit(
      int to, Operation operation, Duration timeout, boolean waits, Consumer<Outcome> whenDone) {
    if (operation instanceof Operation.Coordination(Bytes message)
        && TransactionCodec.readMessage(message) instanceof CommitMessage.Commit commit
        && commit.predecessors() > 0) {
      pipelined++;
    }
    inFlight.add(new Sent(operation, whenDone));
  }

  @Override
  public void offLoop(Runnable task) {
    tasksOffLoop++;
    millis += millisOffLoop;
    task.run();
  }

  @Override
  public Optional<PublishedTable> replica(int number) {
    return Optional.of(shard.atLeader());
  }

  @Override
  public void askReplica(int number, Runnable then) {
    fail("the replica has published its table");
  }

  @Override
  public void copy(int number, Consumer<ShardCopy.Opening> whenDone) {
    fail("nobody takes a backup");
  }

  @Override
  public void count(CoordinatorEvent event, int times) {}

  @Override
  public void schedule(Duration delay, Runnable task) {
    timers.add(task);
  }

  @Override
  public void answer(Map<WaitingExec, Outcome> outcomes) {
    outcomes.forEach((request, outcome) -> answers.put(request.id.incarnation(), outcome));
  }

  @Override
  public long nanos() {
    return millis * 1_000_000;
  }

  @Override
  public void reportSlow(ActorRef<Answers> edge, List<Answers.SlowStep> steps) {}

  @Override
  public long epochMicros() {
    return 0;
  }

  @Override
  public void progressed() {}

  @Override
  public void worksLong() {}

  @Override
  public void keepAlive(Runnable task) {}
}
