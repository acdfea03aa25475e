package dev.memdi.routing;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Ack;
import dev.memdi.api.Answers;
import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.ClientSession;
import dev.memdi.api.ClusterView;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Condition;
import dev.memdi.api.Consistency;
import dev.memdi.api.Element;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.OperationSize;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Request;
import dev.memdi.api.Step;
import dev.memdi.api.WriteNumber;
import dev.memdi.api.codec.Allowance;
import dev.memdi.api.codec.BurstDecoder;
import dev.memdi.api.codec.ControlRequest;
import dev.memdi.api.codec.Freeze;
import dev.memdi.api.codec.FreezeChange;
import dev.memdi.api.codec.LoggedCommand;
import dev.memdi.api.codec.NumberedRead;
import dev.memdi.command.Arguments;
import dev.memdi.command.DataCommand;
import dev.memdi.command.Keys;
import dev.memdi.command.RandomCalls;
import dev.memdi.config.Settings;
import dev.memdi.edge.http.data.ManualClock;
import dev.memdi.memory.Accounts;
import dev.memdi.memory.ConnectionAccount;
import dev.memdi.memory.HeapGuard;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.memory.MemoryRules;
import dev.memdi.memory.Reservation;
import dev.memdi.memory.Use;
import dev.memdi.search.shard.IndexCodec;
import dev.memdi.search.shard.IndexRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SessionCoreTest {
  private static final long MILLI = 1_000_000;

  private final ClientMemory memory = Accounts.replies(1 << 20, Runnable::run);
  private final List<Long> granted = new ArrayList<>();
  private final SessionCore core =
      new SessionCore(
          0,
          1,
          Settings.from(ConfigFactory.empty())::limits,
          1 << 20,
          new Latencies(),
          memory,
          granted::add);

  @Test
  void searchesThatWaitForABuildLeaveTheWindowToOtherCommands() {
    var _ =
        core.viewChanged(new ClusterView(List.of(ClusterLimitsTest.node(ClusterView.Node.LATEST))));
    Backlog backlog = new Backlog(core, memory.account(), new ManualClock());
    Duration timeout = Duration.ofMinutes(1);
    var tags = new IndexRequest.TagValues(Bytes.wrap(new byte[6000]));
    Operation search = IndexCodec.toOperation(new IndexRequest(Bytes.EMPTY, timeout, 1, tags));
    Request request =
        new Request(search, Ack.QUORUM, Consistency.LINEARIZABLE, timeout).patiently();
    for (int i = 0; i < 400; i++) {
      backlog.add(new Submission(request, _ -> {}));
    }
    Operation.Read get = new Operation.Get(Key.utf8("k"));

    backlog.add(new Submission(request.of(get), _ -> {}));

    assertThat(
            core.takeReads(Consistency.LINEARIZABLE, 0).stream()
                .flatMap(burst -> burst.reads().stream()))
        .anyMatch(sent -> sent.read().equals(get));
  }

  @Test
  void largeReadWaitsForMemoryBeyondItsTimeoutAndIsNotRetriedEarly() {
    ConnectionAccount other = Accounts.connection(memory.account());
    other.hold(memory.limit(), 0);
    List<Outcome> outcomes = new ArrayList<>();
    Request get =
        new Request(
            new Operation.Get(Key.utf8("k")),
            Ack.QUORUM,
            Consistency.LINEARIZABLE,
            Duration.ofSeconds(5));
    assertThat(core.add(new Submission(get, outcomes::add), 0)).isEmpty();
    long first =
        core.takeReads(Consistency.LINEARIZABLE, 0).orElseThrow().reads().getFirst().sequence();
    Outcome large = new Outcome.Refused(Allowance.refusal(3_000_000, Allowance.of(first)));
    Answers refusal = new Answers(0, List.of(new Answers.Answer(first, large)));
    core.answered(refusal, 0);
    core.expire(9000 * MILLI);
    assertThat(core.takeReads(Consistency.LINEARIZABLE, 9000 * MILLI)).isEmpty();

    other.close();
    core.granted(granted.getFirst(), 9000 * MILLI);
    long second =
        core.takeReads(Consistency.LINEARIZABLE, 9000 * MILLI)
            .orElseThrow()
            .reads()
            .getFirst()
            .sequence();
    assertThat(Allowance.of(second)).isEqualTo(4 << 20);
    core.answered(refusal, 9000 * MILLI); // of a repetition
    assertThat(granted).hasSize(1);
    assertThat(core.retryOverdue(11_000 * MILLI, true)).isFalse();
    assertThat(memory.used()).isEqualTo(3_000_000);
    assertThat(outcomes).isEmpty();

    core.expire(14_000 * MILLI);
    assertThat(outcomes).hasSize(1);
    assertThat(memory.used()).isZero();
  }

  @Test
  void writeWithALargeAnswerWaitsWithoutHoldingTheFloorAndGetsANewNumber() {
    seeCluster(ClusterView.Node.LATEST);
    ConnectionAccount other = Accounts.connection(memory.account());
    other.hold(memory.limit(), 0);
    List<Outcome> outcomes = new ArrayList<>();
    assertThat(core.add(new Submission(pop(), outcomes::add).with(Pacing.WAIT), 0)).isEmpty();
    answer(1, new Outcome.Refused(Allowance.refusal(3_000_000, onlySentWrite().allowance())));
    write();
    assertThat(onlySentWrite().floor()).isEqualTo(2);
    answer(1, new Outcome.Unknown("a repetition was below the floor"));
    answer(2, new Outcome.Unknown("any outcome"));
    core.expire(9000 * MILLI);
    assertThat(outcomes).isEmpty();

    other.close();
    core.granted(granted.getFirst(), 0);
    LoggedCommand.Client again = onlySentWrite();
    assertThat(List.of(again.sequence(), again.allowance())).containsExactly(3L, 4L << 20);
    answer(3, new Outcome.Unknown("any outcome"));

    assertThat(outcomes).hasSize(1);
    assertThat(memory.used()).isZero();
    assertThat(onlySentWrite().floor()).as("the replicas may drop the answer").isEqualTo(4);
  }

  @Test
  void oneOversizedWriteGoesAloneAndIsNotRetriedWhileItMoves() {
    seeCluster(ClusterView.Node.LATEST);
    Operation.Set set =
        new Operation.Set(
            Key.utf8("k"), Bytes.wrap(new byte[33 << 20]), Expiry.NEVER, Condition.ALWAYS);
    Request large = new Request(set, Ack.QUORUM, Consistency.LINEARIZABLE, Duration.ofSeconds(5));
    write();
    assertThat(core.add(new Submission(large, _ -> {}), 0)).isEmpty();
    assertThat(core.add(new Submission(large, _ -> {}), 0)).get().isInstanceOf(Refusal.Busy.class);
    write();

    List<WriteBursts.WriteBurst> bursts = core.takeWrites(0);
    assertThat(bursts).map(WriteBursts.WriteBurst::isLarge).containsExactly(false, true, false);
    LoggedCommand.Client sent = commands(bursts.get(1)).getFirst();
    assertThat(List.of(sent.floor(), sent.sequence())).containsExactly(1L, 2L);
    assertThat(sent.write().equals(set)).isTrue();

    core.answered(new Answers(0, Answers.Progress.LONG_COMMAND), 60_000 * MILLI);
    assertThat(core.retryOverdue(60_000 * MILLI, true)).isTrue();
    assertThat(core.takeWrites(60_000 * MILLI)).noneMatch(WriteBursts.WriteBurst::isLarge);
  }

  @ParameterizedTest
  @CsvSource({"true", "false"})
  void largeWriteCountsAfterItsTimeoutUntilItIsAnsweredOrLost(boolean isAnswered) {
    seeCluster(ClusterView.Node.LATEST);
    Operation.Set set = Operation.Set.of(Key.utf8("k"), Bytes.wrap(new byte[1 << 20]));
    Request request = new Request(set, Ack.QUORUM, Consistency.LINEARIZABLE, Duration.ofMillis(1));
    List<Outcome> outcomes = new ArrayList<>();
    assertThat(core.add(new Submission(request, outcomes::add), 0)).isEmpty();
    assertThat(core.takeWrites(0)).hasSize(1);

    core.expire(MILLI);
    assertThat(outcomes).singleElement().isInstanceOf(Outcome.Unknown.class);
    assertThat(memory.account().child(Use.REQUESTS).used()).isGreaterThan(1 << 20);
    assertThat(core.isEmpty()).as("the session may stop its timer").isFalse();

    if (isAnswered) {
      answer(1, new Outcome.Unknown("any outcome"));
    } else {
      core.expire(MILLI + TimedOutWrites.LOST_AFTER.toNanos());
    }
    assertThat(core.isEmpty()).isTrue();
    assertThat(memory.account().child(Use.REQUESTS).used()).isZero();
  }

  /** The transport gives a message to a dead node up after five seconds. */
  @Test
  void writeThatIsLostInTransitAgainAndAgainTimesOut() {
    seeCluster(ClusterView.Node.LATEST);
    Operation.Set set =
        new Operation.Set(Key.utf8("k"), Bytes.EMPTY, Expiry.NEVER, Condition.ALWAYS);
    Request request =
        new Request(set, Ack.QUORUM, Consistency.LINEARIZABLE, Duration.ofSeconds(5))
            .with(Request.Patience.LONG_COMMANDS);
    List<Outcome> outcomes = new ArrayList<>();
    assertThat(core.add(new Submission(request, outcomes::add), 0)).isEmpty();
    for (int attempt = 0; attempt < 4; attempt++) {
      assertThat(outcomes).isEmpty();
      long sentAt = attempt * 8000 * MILLI;
      core.requests().retry(_ -> true);
      assertThat(core.takeWrites(sentAt)).hasSize(1);
      core.reported(ShardProgress.Progress.TRANSFER, sentAt + 5000 * MILLI);
      core.expire(sentAt + 8000 * MILLI);
    }
    assertThat(outcomes).singleElement().isInstanceOf(Outcome.Unknown.class);
  }

  @Test
  void popThatWaitsForMemoryIsWithdrawnAtOnce() {
    seeCluster(ClusterView.Node.LATEST);
    List<Outcome> outcomes = new ArrayList<>();
    assertThat(core.add(new Submission(pop(), outcomes::add).with(Pacing.WAIT), 0)).isEmpty();
    PendingOperation attempt = core.requests().last();
    answer(1, new Outcome.Refused(Allowance.refusal(100_000, onlySentWrite().allowance())));

    core.requests().withdraw(attempt, BlockingCall.CANCELLED);
    core.granted(granted.getFirst(), 0);

    assertThat(outcomes).containsExactly(new Outcome.Refused(BlockingCall.CANCELLED));
    assertThat(core.isEmpty()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"true, 9000, true", "true, 100, false", "false, 9000, false"})
  void writeThatWaitsForMemoryIsDroppedOnlyLateAndWithoutItsClient(
      boolean isGone, long millis, boolean isDropped) {
    seeCluster(ClusterView.Node.LATEST);
    List<Outcome> outcomes = new ArrayList<>();
    Submission pop =
        new Submission(pop(), outcomes::add).with(Pacing.WAIT).abandonedIf(() -> isGone);
    assertThat(core.add(pop, 0)).isEmpty();
    answer(1, new Outcome.Refused(Allowance.refusal(100_000, onlySentWrite().allowance())));

    core.granted(granted.getFirst(), millis * MILLI);

    assertThat(outcomes).hasSize(isDropped ? 1 : 0).allMatch(Freeze::isPaused);
    assertThat(core.isEmpty()).isEqualTo(isDropped);
    assertThat(memory.used()).isEqualTo(isDropped ? 0 : 100_000);
  }

  @Test
  void backlogDropsOnlyLateRequestsOfClientsThatHaveLeft() {
    seeCluster(ClusterView.Node.LATEST);
    ManualClock clock = new ManualClock();
    Backlog backlog = new Backlog(core, memory.account(), clock);
    Request small = pop().patiently();
    backlog.add(
        new Submission(
            small.of(new Operation.Get(new Key(Bytes.wrap(new byte[2 << 20])))), _ -> {}));
    List<Outcome> outcomes = new ArrayList<>();
    backlog.add(new Submission(small, outcomes::add).abandonedIf(() -> true));

    var _ = backlog.admit();
    assertThat(outcomes).isEmpty();

    clock.advance(small.timeout());
    var _ = backlog.admit();
    assertThat(outcomes).containsExactly(new Outcome.Refused(Freeze.PAUSED));
  }

  @Test
  void thousandsOfReadsInFlightAllowOnlyTinyAnswers() {
    Request get = pop().of(new Operation.Get(Key.utf8("k")));
    for (int i = 0; i < 2000; i++) {
      assertThat(core.add(new Submission(get, _ -> {}), 0)).isEmpty();
    }

    assertThat(core.takeReads(Consistency.LINEARIZABLE, 0).orElseThrow().reads())
        .allMatch(read -> Allowance.of(read.sequence()) == 1 << 10);
  }

  @Test
  void withdrawnPopDoesNotWaitForMemory() {
    seeCluster(ClusterView.Node.LATEST);
    List<Outcome> outcomes = new ArrayList<>();
    assertThat(core.add(new Submission(pop(), outcomes::add).with(Pacing.WAIT), 0)).isEmpty();
    long allowance = onlySentWrite().allowance();
    core.requests().withdraw(core.requests().last(), BlockingCall.CANCELLED);

    answer(1, new Outcome.Refused(Allowance.refusal(100_000, allowance)));

    assertThat(outcomes).containsExactly(new Outcome.Refused(BlockingCall.CANCELLED));
    assertThat(memory.used()).isZero();
  }

  @Test
  void popKeepsItsTurnWhenALargeReadTimesOut() {
    seeCluster(ClusterView.Node.LATEST);
    Request get = pop().of(new Operation.Get(Key.utf8("k")));
    List<Outcome> ofGet = new ArrayList<>();
    List<Outcome> ofPop = new ArrayList<>();
    write();
    assertThat(core.add(new Submission(pop().patiently(), ofPop::add), 0)).isEmpty();
    sent(0);
    assertThat(core.add(new Submission(get, ofGet::add), 0)).isEmpty();
    long read =
        core.takeReads(Consistency.LINEARIZABLE, 0).orElseThrow().reads().getFirst().sequence();
    answer(read, new Outcome.Refused(Allowance.refusal(500_000, Allowance.of(read))));
    core.granted(granted.getFirst(), 0);
    answerAt(4000, 1, new Outcome.Unknown("any outcome"));

    core.expire(6000 * MILLI);

    assertThat(ofGet).hasSize(1);
    assertThat(ofPop).isEmpty();
  }

  @Test
  void patientReadWaitsWhileOlderWritesAreAnswered() {
    List<Outcome> outcomes = new ArrayList<>();
    write();
    Request get = pop().of(new Operation.Get(Key.utf8("k"))).patiently();
    assertThat(core.add(new Submission(get, outcomes::add), MILLI)).isEmpty();
    answerAt(4000, 1, new Outcome.Unknown("any outcome"));

    core.expire(8900 * MILLI);
    assertThat(outcomes).isEmpty();
    core.expire(9000 * MILLI);
    assertThat(outcomes).hasSize(1);
  }

  @Test
  void stopRefusesOnlyWritesThatNoLeaderCanHaveAccepted() {
    List<Outcome> outcomes = new ArrayList<>();
    Request set = pop().of(Operation.Set.of(Key.utf8("k"), Bytes.utf8("v")));
    assertThat(core.add(new Submission(set, outcomes::add), 0)).isEmpty();
    sent(0);
    assertThat(core.add(new Submission(set, outcomes::add), 0)).isEmpty();
    core.requests().notAccepted(sent(0));

    assertThat(core.finish(MILLI)).isTrue();
    assertThat(outcomes).containsExactly(new Outcome.Refused(SessionCore.STOPS));
    assertThat(core.requests().writes()).singleElement().matches(PendingOperation::isInFlight);
  }

  @Test
  void patientWriteGetsItsWholeTimeoutAtEachOfAFewNewLeaders() {
    List<Outcome> outcomes = new ArrayList<>();
    Operation set = Operation.Set.of(Key.utf8("k"), Bytes.utf8("v"));
    assertThat(core.add(new Submission(pop().of(set).patiently(), outcomes::add), 0)).isEmpty();

    for (long millis = 4900; millis <= 4 * 4900; millis += 4900) {
      core.expire(millis * MILLI);
      assertThat(outcomes).isEmpty();
      core.requests().retry(_ -> true);
      core.reported(ShardProgress.Progress.NEW_LEADER, millis * MILLI);
      sent(millis);
    }
    core.expire((4 * 4900 + 100) * MILLI);
    assertThat(outcomes).singleElement().isInstanceOf(Outcome.Unknown.class);
  }

  /** Small bursts take the link, and large ones the remoting. */
  @Test
  void patientWriteThatOthersOvertakeGetsAFewRetries() {
    List<Outcome> outcomes = new ArrayList<>();
    Operation set = Operation.Set.of(Key.utf8("k"), Bytes.utf8("v"));
    assertThat(core.add(new Submission(pop().of(set).patiently(), outcomes::add), 0)).isEmpty();
    assertThat(core.add(new Submission(pop().of(set), _ -> {}), MILLI)).isEmpty();
    sent(1);
    answerAt(4900, 2, new Outcome.Unknown("any outcome"));

    for (int attempt = 1; attempt <= 3; attempt++) {
      core.expire(6000 * MILLI);
      assertThat(outcomes).isEmpty();
      core.requests().retry(_ -> true);
      sent(6000);
    }
    core.expire(6000 * MILLI);
    assertThat(outcomes).singleElement().isInstanceOf(Outcome.Unknown.class);
  }

  @Test
  void readForARequestThatHasItsMemoryHasNoAllowance() {

    assertThat(
            core.add(
                new Submission(pop().of(new Operation.Get(Key.utf8("k"))), _ -> {})
                    .with(Pacing.EXEMPT),
                0))
        .isEmpty();

    long number =
        core.takeReads(Consistency.LINEARIZABLE, 0).orElseThrow().reads().getFirst().sequence();
    assertThat(Allowance.of(number)).isEqualTo(Allowance.ANY);
  }

  @Test
  void writeOfTheJavaApiKeepsItsPlaceInTheOrder() {
    seeCluster(ClusterView.Node.LATEST);
    assertThat(core.add(new Submission(pop(), _ -> {}), 0)).isEmpty();

    assertThat(onlySentWrite().allowance()).isEqualTo(Allowance.ANY);
  }

  private static Request pop() {
    Operation pop = new Operation.Steps(List.of(), List.of(RandomCalls.of("LPOP l")));
    return new Request(pop, Ack.QUORUM, Consistency.LINEARIZABLE, Duration.ofSeconds(5));
  }

  private void answer(long sequence, Outcome outcome) {
    answerAt(0, sequence, outcome);
  }

  private void answerAt(long millis, long sequence, Outcome outcome) {
    core.answered(new Answers(0, List.of(new Answers.Answer(sequence, outcome))), millis * MILLI);
  }

  private void write() {
    Request request =
        new Request(
            Operation.Set.of(Key.utf8("k"), Bytes.utf8("v")),
            Ack.QUORUM,
            Consistency.LINEARIZABLE,
            Duration.ofMinutes(1));
    assertThat(core.add(new Submission(request, outcome -> {}), 0)).isEmpty();
  }

  private long sent(long millis) {
    return core.takeWrites(millis * MILLI).getFirst().number();
  }

  private Optional<Refusal> add(Operation operation) {
    var request =
        new Request(operation, Ack.QUORUM, Consistency.LINEARIZABLE, Duration.ofMinutes(1));
    return core.add(new Submission(request, _ -> {}), 0);
  }

  @Test
  void aCoordinatorAndTheClientsThatWaitForItDoNotShareTheirMemory() {
    Bytes overHalf = Bytes.wrap(new byte[17 << 20]);
    Operation set = Operation.Set.of(Key.utf8("k"), overHalf);

    assertThat(add(new Operation.Coordination(overHalf))).isEmpty();
    assertThat(add(set)).isEmpty();
    assertThat(add(new Operation.Coordination(overHalf))).isEmpty();
    assertThat(add(new Operation.Fetch(overHalf))).isEmpty();
    assertThat(add(set)).containsInstanceOf(Refusal.Busy.class);

    core.answered(new Answers(0, List.of(new Answers.Answer(1, new Outcome.Unknown("")))), 0);
    assertThat(add(set)).containsInstanceOf(Refusal.Busy.class);
  }

  private CompletableFuture<Outcome> addTransaction() {
    Operation transaction =
        new Operation.Steps(
            List.of(new Operation.Check(Key.utf8("n"), Condition.ALWAYS)),
            List.of(
                new Step.Make(new Operation.Increment(Key.utf8("n"), 1)),
                RandomCalls.of("RPUSH l x")));
    CompletableFuture<Outcome> outcome = new CompletableFuture<>();
    var request =
        new Request(transaction, Ack.QUORUM, Consistency.LINEARIZABLE, Duration.ofSeconds(1));
    core.add(new Submission(request, outcome::complete), 0)
        .map(Outcome.Refused::new)
        .ifPresent(outcome::complete);
    return outcome;
  }

  @Test
  void loanLowersTheBoundInTheLogAndWhatExceedsItIsBusy() {
    seeCluster(ClusterView.Node.LATEST);
    write();
    long usual = onlySentWrite().bounds().memory();
    memory.account().countLoan(() -> 0, () -> usual / 2);

    for (long needed : List.of(usual, usual + 1)) {
      CompletableFuture<Outcome> outcome = addTransaction();
      LoggedCommand.Client sent = onlySentWrite();
      assertThat(sent.bounds().memory()).isEqualTo(usual - usual / 2);
      Refusal why = new Refusal.TooLarge(Refusal.TooLarge.MEMORY, needed, sent.bounds().memory());
      answer(sent.sequence(), new Outcome.Refused(why));
      assertThat(outcome)
          .isCompletedWithValue(new Outcome.Refused(needed > usual ? why : MemoryAccount.LENT));
    }

    memory.account().countLoan(() -> 0, () -> 0);
    write();
    assertThat(onlySentWrite().bounds().memory()).isEqualTo(usual);
  }

  @ParameterizedTest
  @CsvSource({"0, 16, false", "1, 16, true", "1, 5, false"})
  void hugeAnswerIsBusyDuringALoan(long borrowed, int mebibytes, boolean isBusy) {
    seeCluster(ClusterView.Node.LATEST);
    memory.account().countLoan(() -> 0, () -> borrowed);
    List<Outcome> outcomes = new ArrayList<>();
    assertThat(core.add(new Submission(pop(), outcomes::add).with(Pacing.WAIT), 0)).isEmpty();
    answer(1, new Outcome.Refused(Allowance.refusal(mebibytes << 20, onlySentWrite().allowance())));

    assertThat(outcomes)
        .isEqualTo(isBusy ? List.of(new Outcome.Refused(MemoryAccount.LENT)) : List.of());
    assertThat(granted).hasSize(isBusy ? 0 : 1);
  }

  /** A loan lasts for minutes, and each retry would pause the other requests of the shard. */
  @Test
  void backlogDoesNotRetryWhatALoanRefuses() {
    seeCluster(ClusterView.Node.LATEST);
    Backlog backlog = new Backlog(core, memory.account(), new ManualClock());
    List<Outcome> outcomes = new ArrayList<>();
    backlog.add(new Submission(pop().patiently(), outcomes::add));
    answer(onlySentWrite().sequence(), new Outcome.Refused(MemoryAccount.LENT));

    assertThat(outcomes).containsExactly(new Outcome.Refused(MemoryAccount.LENT));
    assertThat(backlog.isEmpty()).isTrue();
  }

  private void seeCluster(int level) {
    long commandMemory = Settings.from(ConfigFactory.empty()).limits().commandMemory();
    var _ =
        core.viewChanged(new ClusterView(List.of(ClusterLimitsTest.node(level, commandMemory))));
  }

  private LoggedCommand.Client onlySentWrite() {
    List<WriteBursts.WriteBurst> bursts = core.takeWrites(0);
    assertThat(bursts).map(sent -> sent.burst().count()).containsExactly(1);
    return (LoggedCommand.Client) new BurstDecoder(bursts.getFirst().burst()).next();
  }

  @Test
  void transactionWaitsUntilTheLevelIsKnownButAPlainSetDoesNot() {
    var _ = addTransaction();
    write();
    LoggedCommand.Client set = onlySentWrite();
    assertThat(set.write()).isInstanceOf(Operation.Set.class);
    assertThat(set.floor()).as("the transaction may still come").isEqualTo(1);

    seeCluster(ClusterView.Node.LATEST);
    assertThat(onlySentWrite().whole()).isTrue();
  }

  @Test
  void singleStepWaitsForTheLimitsOfTheSmallestNode() {
    Step append =
        new Step.OnStrings(new Step.Splice(Key.utf8("k"), Step.Splice.END, Bytes.utf8("a")));
    assertThat(add(new Operation.Steps(List.of(), List.of(append)))).isEmpty();
    assertThat(core.takeWrites(0)).isEmpty();

    seeCluster(ClusterView.Node.LATEST);

    assertThat(onlySentWrite().write()).isEqualTo(new Operation.Steps(List.of(), List.of(append)));
  }

  @Test
  void commandAboveTheLevelOfTheClusterIsRefusedAlsoIfItHasWaitedForThatLevel() {
    List<Bytes> words = List.of(Bytes.utf8("next"), Bytes.utf8("k"));
    DataCommand.Action ofNextRelease =
        new DataCommand.Action() {
          @Override
          public ReplyValue run(Arguments in, Keys keys) {
            return ReplyValue.OK;
          }

          @Override
          public int minLevel() {
            return ClusterView.Node.LATEST + 1;
          }
        };
    Step.Call next =
        DataCommand.read("next", 2, ofNextRelease, "")
            .step(words, 0, 0, 0, ClusterView.Node.LATEST);
    var steps = new Operation.Steps(List.of(), List.of(RandomCalls.of("RPUSH k a"), next));
    var read = new Operation.Call(next.call());
    List<Operation> forms =
        List.of(
            read, new Operation.ReadEach(List.of(read)), steps, new Operation.Exec(steps, false));
    List<Outcome> early = new ArrayList<>();
    for (Operation form : forms) {
      var request = new Request(form, Ack.QUORUM, Consistency.LINEARIZABLE, Duration.ofMinutes(1));
      assertThat(core.add(new Submission(request, early::add), 0)).isEmpty();
    }
    assertThat(early).isEmpty();

    seeCluster(ClusterView.Node.LATEST);

    assertThat(early).hasSize(4).containsOnly(new Outcome.Refused(FeatureCheck.NEEDS_UPGRADE));
    assertThat(core.isEmpty()).isTrue();
    forms.forEach(late -> assertThat(add(late)).contains(FeatureCheck.NEEDS_UPGRADE));

    seeCluster(ClusterView.Node.LATEST + 1);

    forms.forEach(upgraded -> assertThat(add(upgraded)).isEmpty());
  }

  @Test
  void waitForTheClusterEndsWithACertainRefusal() {
    CompletableFuture<Outcome> outcome = addTransaction();
    assertThat(core.takeWrites(0)).isEmpty();

    core.expire(1000 * MILLI);

    assertThat(outcome).isCompletedWithValue(new Outcome.Refused(ClusterLimits.NOT_JOINED));
  }

  @Test
  void retriesBackOffExponentially() {
    write();
    sent(0);
    assertThat(core.retryOverdue(400 * MILLI, true)).isFalse();
    assertThat(core.retryOverdue(401 * MILLI, true)).isTrue();
    sent(401);
    assertThat(core.retryOverdue(1201 * MILLI, true)).isFalse();
    assertThat(core.retryOverdue(1202 * MILLI, true)).isTrue();
  }

  @Test
  void manyWritesAreNotRetriedWhileEarlierOnesAreAnswered() {
    write();
    sent(0);
    for (int i = 0; i < 1000; i++) {
      write();
    }
    sent(1);
    Outcome done = new Outcome.Unknown("any outcome");
    core.answered(new Answers(0, List.of(new Answers.Answer(1, done))), 300 * MILLI);

    assertThat(core.retryOverdue(899 * MILLI, true)).isFalse();
    assertThat(core.retryOverdue(900 * MILLI, true)).isTrue();
  }

  @Test
  void largePatientWritesGoAFewAtATimeAndAreRetriedLate() {
    ClientMemory ample = Accounts.replies(1 << 30, Runnable::run);
    Backlog backlog = new Backlog(core, ample.account(), new ManualClock());
    Request large = pop().of(Operation.Set.of(Key.utf8("k"), Bytes.wrap(new byte[1 << 20])));
    for (int i = 0; i < 10; i++) {
      backlog.add(new Submission(large.patiently(), _ -> {}));
    }

    assertThat(core.takeWrites(0)).hasSize(2);
    assertThat(core.retryOverdue(3000 * MILLI, true)).isFalse();
    assertThat(backlog.admit()).isFalse();
    answer(1, new Outcome.Unknown("any outcome"));
    assertThat(backlog.admit()).isTrue();
    assertThat(core.takeWrites(0)).hasSize(1);
    assertThat(core.retryOverdue(3000 * MILLI, false)).as("it may need a new leader").isTrue();
  }

  @Test
  void nearlyFullHeapRefusesOnlyLargeWritesThatCannotWait() {
    memory.account().guard().collected(95, 100, true);
    Request large = pop().of(setOf(100_000).operation());

    assertThat(core.add(new Submission(large, _ -> {}), 0)).contains(HeapGuard.FULL);
    assertThat(core.add(new Submission(large.of(setOf(1000).operation()), _ -> {}), 0)).isEmpty();
    assertThat(core.add(new Submission(setOf(100_000), _ -> {}), 0))
        .as("its edge has checked")
        .isEmpty();
  }

  /** Takes a turn: it is above a sixteenth of the smallest limit for commands. */
  private SessionCore withLargeWrite() {
    Settings small =
        Settings.from(ConfigFactory.parseString("memdi.limits.command-memory = 64MiB"));
    var session =
        new SessionCore(0, 1, small::limits, 1 << 20, new Latencies(), memory, granted::add);
    var _ = session.viewChanged(clusterOf(1, small));
    assertThat(session.add(new Submission(setOf(5 << 20), _ -> {}).with(Pacing.WAIT), 0)).isEmpty();
    return session;
  }

  @ParameterizedTest
  @CsvSource({"1, 20, false", "3, 20, true", "1, 16, false", "3, 16, true", "3, 15, false"})
  void largeWriteLeavesMemoryForThoseOfOtherNodes(int nodes, int mebibytes, boolean refused) {
    assertRefusalForCopies(nodes, setOf(mebibytes << 20), refused);
  }

  @ParameterizedTest
  @CsvSource({"1, 24, false", "3, 16, true", "3, 15, false"})
  void largeReadNeedsMemoryForItsCopiesInACluster(int nodes, int mebibytes, boolean refused) {
    Step.Call read = RandomCalls.of("ZSCORE k " + "m".repeat(mebibytes << 20));

    assertRefusalForCopies(nodes, pop().of(new Operation.Call(read.call())), refused);
  }

  @Test
  void largeReadAtTheLeaderIsRefusedOnlyWhenItMustBeForwarded() {
    SessionCore session = withSmallHeap(3);
    Step.Call read = RandomCalls.of("ZSCORE k " + "m".repeat(16 << 20));
    List<Outcome> ended = new ArrayList<>();
    session.sendsTo(false);
    assertThat(
            session.add(
                new Submission(pop().of(new Operation.Call(read.call())), ended::add)
                    .with(Pacing.WAIT),
                0))
        .isEmpty();
    assertThat(ended).isEmpty();

    session.sendsTo(true);

    assertThat(ended)
        .singleElement()
        .matches(it -> it instanceof Outcome.Refused(Refusal.TooLarge _));
    assertThat(session.window().bytes()).isZero();
  }

  private SessionCore withSmallHeap(int nodes) {
    Settings small =
        Settings.from(
            ConfigFactory.parseString("memdi.limits { command-memory = 110MiB, value = 24MiB }"));
    var session =
        new SessionCore(0, 1, small::limits, 1 << 20, new Latencies(), memory, granted::add);
    var _ = session.viewChanged(clusterOf(nodes, small));
    return session;
  }

  private static ClusterView clusterOf(int nodes, Settings settings) {
    var node = ClusterLimitsTest.node(ClusterView.Node.LATEST, settings.limits().commandMemory());
    return new ClusterView(Collections.nCopies(nodes, node));
  }

  private void assertRefusalForCopies(int nodes, Request request, boolean refused) {
    Optional<Refusal> refusal =
        withSmallHeap(nodes).add(new Submission(request, _ -> {}).with(Pacing.WAIT), 0);

    assertThat(refusal.map(Refusal.TooLarge.class::cast).map(Refusal.TooLarge::what))
        .isEqualTo(Optional.of(Refusal.TooLarge.MEMORY).filter(_ -> refused));
  }

  @Test
  void largeElementIsRefusedUnlessItIsRestoredOrReturned() {
    SessionCore session = withLargeWrite();
    Element field = new Element(Bytes.utf8("f"), Bytes.wrap(new byte[9 << 20]));
    Step put =
        new Step.Alter(
            Key.utf8("k"), CollectionType.HASH, new ElementEdit.Put(List.of(field), true));
    Request write = pop().of(new Operation.Steps(List.of(), List.of(put)));

    assertThat(session.add(new Submission(write, _ -> {}), 0))
        .get()
        .isInstanceOf(Refusal.TooLarge.class);
    assertThat(session.add(new Submission(write, _ -> {}).with(Submission.Purpose.RESTORE), 0))
        .isEmpty();
    Request untimed = write.within(SessionCore.FOREVER);
    assertThat(session.add(new Submission(untimed, _ -> {}).with(Pacing.WAIT), 0))
        .as("the attempt of a blocking command")
        .get()
        .isInstanceOf(Refusal.TooLarge.class);
    assertThat(session.add(new Submission(untimed, _ -> {}).with(Submission.Purpose.REDELIVERY), 0))
        .isEmpty();
  }

  @Test
  void smallRequestsPassALargeWriteThatWaitsForItsTurn() {
    Accounts.connection(memory.account()).hold(memory.limit(), 0);
    SessionCore session = withLargeWrite();

    new Backlog(session, memory.account(), new ManualClock())
        .add(new Submission(setOf(10), _ -> {}));

    assertThat(session.takeWrites(0)).singleElement().matches(burst -> burst.bytes() < 100);
  }

  @Test
  void pausedLargeWriteGivesUpItsTurnUntilItResumes() {
    SessionCore session = withLargeWrite();
    session.granted(granted.getFirst(), 0);
    assertThat(session.takeWrites(0)).hasSize(1);
    Outcome paused = new Outcome.Refused(Freeze.PAUSED);
    session.answered(new Answers(0, List.of(new Answers.Answer(2, paused))), 0);
    assertThat(memory.isTight()).isFalse();
    memory.reserve(1000, _ -> granted.add(-1L)).close();
    assertThat(granted).as("a reply gets room").endsWith(-1L);

    session.pollPause(1000 * MILLI);
    long question =
        session
            .takeReads(Consistency.LINEARIZABLE, 1000 * MILLI)
            .orElseThrow()
            .reads()
            .getFirst()
            .sequence();
    Outcome open = new Outcome.Done(Freeze.NONE.answer(0), new Assurance.Linearizable());
    session.answered(new Answers(0, List.of(new Answers.Answer(question, open))), 1000 * MILLI);
    session.granted(granted.getLast(), 1000 * MILLI);

    assertThat(session.takeWrites(1000 * MILLI))
        .singleElement()
        .matches(it -> it.bytes() > 5 << 20);
  }

  private static Request setOf(int bytes) {
    Operation set = Operation.Set.of(Key.utf8("k"), Bytes.wrap(new byte[bytes]));
    return new Request(set, Ack.QUORUM, Consistency.LINEARIZABLE, Duration.ofSeconds(5))
        .patiently();
  }

  private void meetPause() {
    answer(onlySentWrite().sequence(), new Outcome.Refused(Freeze.PAUSED));
  }

  /** Answers the session's question about the pause. */
  private void shardHas(Freeze freeze, long now) {
    core.expire(now);
    core.pollPause(now);
    long question =
        core.takeReads(Consistency.LINEARIZABLE, now).orElseThrow().reads().getFirst().sequence();
    answer(question, new Outcome.Done(freeze.answer(0), new Assurance.Linearizable()));
  }

  @Test
  void readsPassTheWindowThatPausedWritesFill() {
    Backlog backlog = new Backlog(core, Accounts.ample(), new ManualClock());
    Request get = setOf(0).of(new Operation.Get(Key.utf8("k")));
    backlog.add(new Submission(setOf(2 << 20), _ -> {}));
    backlog.add(new Submission(setOf(1), _ -> {}));
    backlog.add(new Submission(get, _ -> {}));
    backlog.reviewPaused();
    assertThat(core.takeReads(Consistency.LINEARIZABLE, 0)).as("without a pause").isEmpty();

    meetPause();
    backlog.add(new Submission(get, _ -> {}));
    backlog.reviewPaused();

    assertThat(core.takeReads(Consistency.LINEARIZABLE, 0).orElseThrow().reads()).hasSize(2);
    assertThat(core.takeWrites(0)).isEmpty();
  }

  @Test
  void controlRequestsReachTheirReceivers() {
    seeCluster(ClusterView.Node.LATEST);
    List<ControlRequest> writes =
        List.of(
            new ControlRequest.ChangeFreeze(new FreezeChange(FreezeChange.Kind.PAUSE_ALL, 9)),
            new ControlRequest.OpenSnapshots(),
            new ControlRequest.DropStaleLocks());
    var query = new ControlRequest.QueryFreeze();
    for (ControlRequest each : List.of(writes.get(0), writes.get(1), writes.get(2), query)) {
      assertThat(core.add(Submission.of(each, Consistency.LOCAL, Duration.ofSeconds(1)), 0))
          .isEmpty();
    }

    assertThat(commands(core.takeWrites(0).getFirst()))
        .map(LoggedCommand.Client::control)
        .isEqualTo(writes);
    assertThat(core.takeReads(Consistency.LOCAL, 0).orElseThrow().reads())
        .map(NumberedRead::control)
        .containsExactly(query);
  }

  @Test
  void aReadThatTimesOutAtABusyShardIsCancelledOnce() {
    var empty = new Operation.GetMany(List.of());
    var request = new Request(empty, Ack.QUORUM, Consistency.LOCAL, Duration.ofMillis(1));
    assertThat(core.add(new Submission(request, _ -> {}), 0)).isEmpty();
    NumberedRead read = core.takeReads(Consistency.LOCAL, 0).orElseThrow().reads().getFirst();
    assertThat(read.control()).isNull();
    core.answered(new Answers(0, Answers.Progress.LONG_COMMAND), 0);

    core.expire(MILLI);
    NumberedRead cancel = core.takeReads(Consistency.LOCAL, MILLI).orElseThrow().reads().getFirst();
    assertThat(cancel.control()).isEqualTo(new ControlRequest.CancelRead());
    assertThat(Allowance.without(cancel.sequence())).isEqualTo(Allowance.without(read.sequence()));

    core.expire(2 * MILLI);
    assertThat(core.isEmpty()).isTrue();
  }

  @Test
  void backupPassesTheLimitThatPausedWritesFill() {
    seeCluster(ClusterView.Node.LATEST);
    int limit = (int) Settings.from(ConfigFactory.empty()).limits().sessionPendingBytes();
    Request all = setOf(limit - OperationSize.of(setOf(0).operation()));
    var backup =
        Submission.of(new ControlRequest.OpenSnapshots(), all.consistency(), all.timeout());
    assertThat(core.add(new Submission(all, _ -> {}), 0)).isEmpty();
    assertThat(core.add(backup, 0)).isPresent();

    answer(1, new Outcome.Refused(Freeze.PAUSED));

    assertThat(core.add(backup, 0)).isEmpty();
    assertThat(core.add(new Submission(setOf(1), _ -> {}), 0)).isPresent();
  }

  @Test
  void pausedWriteGoesToTheLogAgainOnlyAfterThePause() {
    assertThat(core.add(new Submission(setOf(1), _ -> {}), 0)).isEmpty();
    meetPause();
    for (int second = 1; second < 10; second++) {
      shardHas(new Freeze(false, 1, 0), second * 1000 * MILLI);
      assertThat(core.takeWrites(0)).isEmpty();
    }

    shardHas(Freeze.NONE, 10_000 * MILLI);

    assertThat(core.takeWrites(0)).hasSize(1);
  }

  @Test
  void pausedWritesOfClientsThatHaveLeftAreDropped() {
    Backlog backlog = new Backlog(core, Accounts.ample(), new ManualClock());
    List<Outcome> outcomes = new ArrayList<>();
    backlog.add(
        new Submission(setOf(2 << 20), outcomes::add).abandonedIf(() -> true).with(Pacing.WAIT));
    backlog.add(new Submission(setOf(1), outcomes::add).abandonedIf(() -> true));
    backlog.add(new Submission(setOf(1), outcomes::add).abandonedIf(() -> false));
    backlog.reviewPaused();
    assertThat(outcomes).as("without a pause").isEmpty();

    meetPause();
    backlog.reviewPaused();
    shardHas(Freeze.NONE, 1000 * MILLI);

    assertThat(outcomes).hasSize(2).allMatch(Freeze::isPaused);
    assertThat(backlog.admit()).isTrue();
    assertThat(core.takeWrites(0)).singleElement().matches(burst -> burst.bytes() < 100);
    assertThat(core.pauses().isEmpty()).isTrue();
  }

  @Test
  void oversizedWritesTakeTurnsAndAreJudgedByTheHeapAtTheirTurn() {
    String limits =
        "memdi.limits { session-pending-bytes = 2MiB, value = 1MiB, message = 8MiB, command-memory = 16MiB }";
    Settings small = Settings.from(ConfigFactory.parseString(limits));
    var session =
        new SessionCore(0, 1, small::limits, 1 << 20, new Latencies(), memory, granted::add);
    var _ = session.viewChanged(clusterOf(1, small));
    memory.besideData(() -> 16 << 20);
    Request large = pop().of(Operation.Set.of(Key.utf8("k"), Bytes.wrap(new byte[3 << 20])));
    List<Outcome> outcomes = new ArrayList<>();
    assertThat(session.add(new Submission(large, outcomes::add).with(Pacing.WAIT), 0)).isEmpty();
    assertThat(session.add(new Submission(large, outcomes::add).with(Pacing.WAIT), 0)).isEmpty();
    assertThat(session.add(new Submission(pop(), _ -> {}), 0)).as("a small write").isEmpty();
    assertThat(session.takeWrites(0)).singleElement().matches(burst -> burst.bytes() < 100);
    assertThat(granted).hasSize(1);

    session.granted(granted.getFirst(), 0);
    assertThat(session.takeWrites(0)).singleElement().matches(burst -> burst.bytes() > 3 << 20);
    memory.besideData(() -> 0);
    session.answered(new Answers(0, List.of(new Answers.Answer(4, new Outcome.Unknown("any")))), 0);
    session.granted(granted.get(1), 0);

    assertThat(outcomes).hasSize(2);
    assertThat(outcomes.getLast().toString()).contains(Refusal.TooLarge.MEMORY);
  }

  @Test
  void whatWasRejectedDoesNotWaitLongerForIt() {
    write();
    for (int millis = 0; millis < 10; millis++) {
      core.requests().notAccepted(sent(millis));
    }
    sent(10);
    assertThat(core.retryOverdue(411 * MILLI, true)).isTrue();
  }

  private final long client = ClientSession.first(new SplittableRandom(1));

  private Request numbered(long session, long sequence, long floor) {
    return new Request(
            Operation.Set.of(Key.utf8("k"), Bytes.utf8("v")),
            Ack.LEADER,
            Consistency.LINEARIZABLE,
            Duration.ofMinutes(1))
        .with(new WriteNumber(session, sequence, floor));
  }

  private List<LoggedCommand.Client> commands(WriteBursts.WriteBurst burst) {
    List<LoggedCommand.Client> commands = new ArrayList<>();
    new BurstDecoder(burst.burst())
        .forEachRemaining(command -> commands.add((LoggedCommand.Client) command));
    return commands;
  }

  @Test
  void eachClientHasBurstsOfItsOwn() {
    assertThat(core.add(new Submission(numbered(client, 7, 6), outcome -> {}), 0)).isEmpty();
    assertThat(core.add(new Submission(numbered(client + 1, 7, 7), outcome -> {}), 0)).isEmpty();
    assertThat(core.add(new Submission(numbered(client, 8, 6), outcome -> {}), 0)).isEmpty();
    write();
    write();

    Map<Long, List<LoggedCommand.Client>> byEdge = new TreeMap<>();
    for (WriteBursts.WriteBurst burst : core.takeWrites(0)) {
      List<LoggedCommand.Client> commands = commands(burst);
      assertThat(byEdge.put(commands.getFirst().incarnation(), commands)).isNull();
    }

    assertThat(byEdge).containsOnlyKeys(1L, client, client + 1);
    assertThat(byEdge.get(1L)).extracting(LoggedCommand.Client::sequence).containsExactly(1L, 2L);
    assertThat(byEdge.get(1L)).extracting(LoggedCommand.Client::floor).containsOnly(1L);
    WriteNumber first = new WriteNumber(client, 7, 6);
    assertThat(byEdge.get(client))
        .extracting(LoggedCommand.Client::sequence)
        .containsExactly(first.logged(), first.logged() + 1);
    assertThat(byEdge.get(client))
        .extracting(LoggedCommand.Client::floor)
        .containsOnly(first.loggedFloor());
  }

  /** It may have been done before, and the leader does not know. */
  @Test
  void numberedWriteIsNeverAnsweredBeforeItIsApplied() {
    assertThat(core.add(new Submission(numbered(client, 1, 1), outcome -> {}), 0)).isEmpty();
    assertThat(core.takeWrites(0).getFirst().ackLeader()).isEmpty();
  }

  @Test
  void writesOfASessionThatFollowsComeLater() {
    for (int i = 0; i < 20; i++) {
      assertThat(core.add(new Submission(numbered(client + i, 1, 1), outcome -> {}), 0)).isEmpty();
    }
    assertThat(core.takeWrites(0))
        .extracting(burst -> commands(burst).getFirst().incarnation())
        .isSorted();
  }

  @Test
  void aClientThatComesBackIsAnsweredToo() {
    List<String> told = new ArrayList<>();
    assertThat(core.add(new Submission(numbered(client, 1, 1), outcome -> told.add("first")), 0))
        .isEmpty();
    assertThat(core.takeWrites(0)).hasSize(1);
    assertThat(core.add(new Submission(numbered(client, 1, 1), outcome -> told.add("again")), 0))
        .isEmpty();
    assertThat(core.takeWrites(0)).as("it is under way").isEmpty();

    long sequence = new WriteNumber(client, 1, 1).logged();
    Outcome done = new Outcome.Unknown("");
    core.answered(new Answers(0, List.of(new Answers.Answer(sequence, done))), 1);

    assertThat(told).containsExactly("first", "again");
    assertThat(core.isEmpty()).isTrue();
  }

  private static Request writeOf(int bytes) {
    Operation set = Operation.Set.of(Key.utf8("k"), Bytes.wrap(new byte[bytes]));
    return new Request(set, Ack.QUORUM, Consistency.LINEARIZABLE, Duration.ofMinutes(1));
  }

  @Test
  void largeWriteIsRefusedWhileOtherShardsHoldTheMemoryForWrites() {
    for (int i = 0; i < 4; i++) {
      Reservation other = memory.account().reserve(Use.REQUESTS);
      other.set(other.child().limit());
    }

    assertThat(core.add(new Submission(writeOf(100_000), _ -> {}), 0))
        .contains(SessionWindow.NO_MEMORY);
    assertThat(core.add(new Submission(writeOf(100), _ -> {}), 0)).isEmpty();
  }

  @Test
  void soleLargeWriteIsNotRefusedForWhatItsEdgeHasPaid() {
    Reservation ofEdge = memory.account().reserve(Use.REQUESTS);
    ofEdge.set(3 * ofEdge.child().limit());

    assertThat(core.add(new Submission(writeOf(100_000), _ -> {}), 0)).isEmpty();
  }

  @Test
  void backlogBehindAFullWindowIsBounded() {
    var small = new MemoryAccount(new MemoryRules(33 << 20, 1, MemoryRules.NO_CAP), (_, _) -> {});
    Backlog backlog = new Backlog(core, small, new ManualClock());
    List<Outcome> outcomes = new ArrayList<>();
    Request write = writeOf(50_000).patiently();
    for (int i = 0; i < 1000; i++) { // more than the window and the backlog hold together
      backlog.add(new Submission(write, outcomes::add));
    }

    assertThat(outcomes).containsOnly(new Outcome.Refused(Backlog.FULL));
    backlog.refuseAll(Backlog.FULL);
    assertThat(small.child(Use.REQUESTS).used()).isZero();
  }
}
