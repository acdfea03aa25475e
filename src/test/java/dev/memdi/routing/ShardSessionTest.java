package dev.memdi.routing;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Ack;
import dev.memdi.api.Answers;
import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.Clock;
import dev.memdi.api.ClusterView;
import dev.memdi.api.CommandCall;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.NodeId;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.Step;
import dev.memdi.api.ViewNodes;
import dev.memdi.api.codec.BurstContent;
import dev.memdi.api.resharding.Retirement;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.cluster.transport.MessageSender;
import dev.memdi.command.registry.CommandSteps;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.config.LiveSettings;
import dev.memdi.raft.DirectReads;
import dev.memdi.raft.LeaderChange;
import dev.memdi.raft.RejectedBurst;
import dev.memdi.raft.Replicator;
import dev.memdi.raft.ShardReplica;
import dev.memdi.raft.core.log.Peer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests which node a session asks. There are two nodes, and each has a probe as its replicator. */
class ShardSessionTest {
  // a session that knows nothing asks the first by name
  private static final OneNode HERE = new OneNode(new NodeId("b", 2));
  private static final OneNode THERE = new OneNode(new NodeId("a", 1));
  private static final Peer SELF = HERE.peer;
  private static final Peer OTHER = THERE.peer;
  private static final Key KEY = Key.utf8("k");
  private static final Operation SCRIPT =
      CommandSteps.operation(new Step.Script(List.of(Bytes.utf8("eval")), List.of(KEY), 0, 1, 1));
  private static final Refusal RETIRED = Retirement.refusal(new ShardGeneration(1024, 1));

  private final AtomicLong nanos = new AtomicLong();
  private final Latencies latencies = new Latencies();
  private final ActorRef<ShardSession.Command> session =
      HERE.kit.spawn(
          ShardSession.create(
              SELF,
              0,
              clock(),
              LiveSettings.of(ConfigFactory.empty()),
              new MessageSender(HERE.kit.system()),
              latencies,
              new LongAdder()));

  private final TestProbe<Changes> pieces = HERE.kit.createTestProbe();

  @BeforeEach
  void seeBoth() {
    session.tell(new ShardSession.ViewChanged(new ClusterView(List.of(node(SELF), node(OTHER)))));
  }

  @AfterEach
  void stop() {
    HERE.kit.stop(session);
  }

  @AfterAll
  static void shutDown() {
    HERE.kit.shutdownTestKit();
    THERE.kit.shutdownTestKit();
  }

  private static ClusterView.Node node(Peer peer) {
    return ViewNodes.of(peer.id(), peer.address(), true, false);
  }

  private Clock clock() {
    return new Clock() {
      @Override
      public long nanos() {
        return nanos.get();
      }

      @Override
      public long epochMillis() {
        return nanos.get() / 1_000_000;
      }
    };
  }

  private void leads(long term, Peer leader) {
    session.tell(new ShardSession.LeaderChanged(new LeaderChange(0, term, Optional.of(leader))));
  }

  private void loseReplica() {
    session.tell(new ShardSession.LeaderChanged(LeaderChange.noReplica(0)));
  }

  private void submit(Operation operation, Consistency consistency) {
    submit(operation, consistency, outcome -> {});
  }

  private void submit(Operation operation, Consistency consistency, Consumer<Outcome> whenDone) {
    session.tell(
        new ShardSession.Submit(
            new Submission(
                new Request(operation, Ack.QUORUM, consistency, Duration.ofMinutes(1)), whenDone)));
  }

  private void awaitAnswerOfLocalRead() {
    CompletableFuture<Outcome> answer = new CompletableFuture<>();
    submit(new Operation.Get(KEY), Consistency.LOCAL, answer::complete);
    Replicator.ReadLocal asked = HERE.asked.expectMessageClass(Replicator.ReadLocal.class);
    long sequence = asked.reads().getFirst().sequence();
    Outcome whatever = new Outcome.Unknown("whatever");
    asked.replyTo().tell(new Answers(0, List.of(new Answers.Answer(sequence, whatever))));
    answer.join();
  }

  /** Starts a call that finds nothing at that revision of the replica here. */
  private CompletableFuture<Outcome> waitAfter(long revision) {
    List<Bytes> arguments =
        Stream.of("XREAD BLOCK 0 STREAMS k 0".split(" ")).map(Bytes::utf8).toList();
    CompletableFuture<Outcome> outcome = new CompletableFuture<>();
    CompletableFuture<Boolean> waits = new CompletableFuture<>();
    BlockingCall call =
        new BlockingCall(
            DataCommands.of(arguments).step(arguments, 0, 1, 1),
            Ack.QUORUM,
            Consistency.LOCAL,
            Duration.ofMinutes(1),
            outcome::complete);
    call.whenWaiting(() -> waits.complete(true));
    session.tell(new ShardSession.LeaderChanged(new LeaderChange(0, 1, Optional.empty())));
    session.tell(new BlockedClients.Block(call));
    Replicator.ReadLocal asked = HERE.asked.expectMessageClass(Replicator.ReadLocal.class);
    Outcome nothing =
        new Outcome.Done(
            new Result.Replied(
                new ReplyValue.Blocked(ReplyValue.NULL, 0, arguments, new Revision(revision))),
            new Assurance.Acknowledged(Ack.QUORUM));
    long sequence = asked.reads().getFirst().sequence();
    asked.replyTo().tell(new Answers(0, List.of(new Answers.Answer(sequence, nothing))));
    waits.join();
    return outcome;
  }

  @Test
  void aCallThatHasReadAReplicaWithoutEntriesAsksForAllChanges() {
    var _ = waitAfter(0);
    leads(1, SELF);
    assertThat(HERE.polled.receiveMessage().keys()).containsExactly(Map.entry(KEY, 1L));
  }

  private BlockingCall block(String command, Consumer<Outcome> whenDone) {
    List<Bytes> arguments = Stream.of(command.split(" ")).map(Bytes::utf8).toList();
    BlockingCall call =
        new BlockingCall(
            DataCommands.of(arguments).step(arguments, 0, 1, 1),
            Ack.QUORUM,
            Consistency.LINEARIZABLE,
            Duration.ofMinutes(1),
            whenDone);
    if (call.keys().size() > 1) {
      call.span(new BlockingCall.KeyShards(List.of(session), List.of(new DirectReads(clock()))));
    }
    session.tell(new BlockedClients.Block(call));
    return call;
  }

  private static void answerWrite(long sequence, Outcome outcome) {
    HERE.asked
        .expectMessageClass(Replicator.Write.class)
        .replyTo()
        .tell(new Answers(0, List.of(new Answers.Answer(sequence, outcome))));
  }

  private static Outcome done(Result result) {
    return new Outcome.Done(result, new Assurance.Acknowledged(Ack.QUORUM));
  }

  @Test
  void anAttemptDoesNotOvertakeADivertedOne() {
    runScript();
    nanos.addAndGet(200_000_000);
    block("BLPOP k 0", _ -> {});
    expectWrite(BurstContent.EXECS);
    nanos.addAndGet(60_000_000);
    block("BLPOP k 0", _ -> {});
    expectWrite(BurstContent.EXECS);
  }

  @Test
  void firstAttemptLeavesACoordinatorThatIsBusyWithALongScript() {
    runScript();
    block("BLPOP k 1", _ -> {});
    expectWrite(BurstContent.EXECS);
    nanos.addAndGet(100_000_000);
    answer(expectWrite(BurstContent.PLAIN), 2, done(new Result.Many(List.of()))); // withdrawn
    expectWrite(BurstContent.PLAIN);
  }

  @Test
  void popsGoToTheLogWhenScriptsNoLongerUseTheirKey() {
    runScript();
    nanos.addAndGet(300_000_000);
    block("BLPOP k 0", _ -> {});
    expectWrite(BurstContent.PLAIN);
  }

  @Test
  void whatIsTooLargeForTheCoordinatorGoesToTheLog() {
    Outcome tooLarge = new Outcome.Refused(new Refusal.TooLarge("the commit", 2, 1));
    runScript();

    block("BLPOP k 0", _ -> {});
    answer(expectWrite(BurstContent.EXECS), 2, tooLarge);
    expectWrite(BurstContent.PLAIN);
  }

  @Test
  void nothingIsDivertedToTheCoordinatorOfSeveralShards() {
    TestProbe<ShardSession.Command> other = HERE.kit.createTestProbe();
    session.tell(new BlockedClients.Siblings(List.of(session, other.ref()), new LongAdder()));
    runScript();
    block("BLPOP k 0", _ -> {});
    expectWrite(BurstContent.PLAIN);
  }

  private void runScript() {
    leads(1, SELF);
    TestProbe<Outcome> outcomes = HERE.kit.createTestProbe();
    submitCommand(SCRIPT, outcomes.ref()::tell);
    answerWrite(1, done(new Result.Many(List.of(new Result.Replied(ReplyValue.OK)))));
    outcomes.expectMessageClass(Outcome.Done.class);
  }

  private void submitCommand(Operation operation, Consumer<Outcome> whenDone) {
    var request =
        new Request(operation, Ack.QUORUM, Consistency.LINEARIZABLE, Duration.ofMinutes(1));
    session.tell(new ShardSession.Submit(new Submission(request.patiently(), whenDone)));
  }

  private static Replicator.Write expectWrite(BurstContent content) {
    Replicator.Write write = HERE.asked.expectMessageClass(Replicator.Write.class);
    assertThat(BurstContent.of(write.burst())).isEqualTo(content);
    return write;
  }

  private static void answer(Replicator.Write write, long sequence, Outcome outcome) {
    write.replyTo().tell(new Answers(0, List.of(new Answers.Answer(sequence, outcome))));
  }

  /** A coordinator refuses what has waited too long in its queue, as during a failover. */
  @Test
  void aFirstAttemptIsRetriedIfItWasLateButNotIfItExceedsTheRate() {
    TestProbe<Outcome> outcomes = HERE.kit.createTestProbe();
    leads(1, SELF);
    block("BLPOP a b 0", outcomes.getRef()::tell);

    answerWrite(1, new Outcome.Refused(Refusal.Busy.TRANSACTIONS));
    answerWrite(2, new Outcome.Refused(Refusal.Busy.RATE));

    outcomes.expectMessage(new Outcome.Refused(Refusal.Busy.RATE));
  }

  /** The clock stands still before the first repetition is due. */
  @Test
  void aReadOfTheOwnReplicaTakesNoReportOfProgressForItsOutcome() {
    session.tell(new ShardSession.LeaderChanged(new LeaderChange(0, 1, Optional.empty())));
    CompletableFuture<Outcome> outcome = new CompletableFuture<>();
    var get = new Operation.Get(KEY);
    session.tell(new ShardSession.ReadOwnReplica(get, Duration.ofMinutes(1), outcome::complete));
    Replicator.ReadLocal asked = HERE.asked.expectMessageClass(Replicator.ReadHere.class).read();
    Outcome missing = new Outcome.Done(new Result.Missing(), new Assurance.Linearizable());

    asked.replyTo().tell(new Answers(0, Answers.Progress.LOCK));
    asked.replyTo().tell(new Answers(0, List.of(new Answers.Answer(1, missing))));

    assertThat(outcome.join()).isEqualTo(missing);
  }

  @Test
  void aCancelledAttemptIsWithdrawnAtOnce() {
    TestProbe<Outcome> outcomes = HERE.kit.createTestProbe();
    leads(1, SELF);
    BlockingCall call = block("BLPOP a b 0", outcomes.getRef()::tell);
    HERE.asked.expectMessageClass(Replicator.Write.class);
    nanos.addAndGet(Duration.ofMillis(200).toNanos());

    call.cancel();
    session.tell(new BlockedClients.EndWait(call));

    answerWrite(1, done(new Result.Many(List.of())));
    outcomes.expectMessage(new Outcome.Refused(BlockingCall.CANCELLED));
  }

  @Test
  void aCallWithinOneShardDoesNotWaitBehindOneThatNeedsTheCoordinator() {
    leads(1, SELF);
    block("BLPOP k b 0", _ -> {});
    List<Bytes> again = Stream.of("BLPOP", "k", "b", "0").map(Bytes::utf8).toList();
    answerWrite(
        1,
        done(
            new Result.Replied(
                new ReplyValue.Blocked(ReplyValue.NULL, 0, again, new Revision(1)))));
    var push = new Changes.Event(KEY, new Revision(2), Optional.empty(), List.of());
    HERE.polled.receiveMessage().replyTo().tell(new Changes(0, 2, 3, false, List.of(push)));
    HERE.asked.expectMessageClass(Replicator.Write.class); // the coordinator never answers it
    TestProbe<Outcome> outcomes = HERE.kit.createTestProbe();

    block("BLPOP k 0", outcomes.getRef()::tell);

    Outcome popped = done(new Result.Replied(ReplyValue.integer(1)));
    answerWrite(3, popped);
    outcomes.expectMessage(popped);
  }

  @Test
  void anUnknownCommandOnAWaitedKeyIsLeftToTheShard() {
    var _ = waitAfter(1);
    List<Bytes> arguments = List.of(Bytes.utf8("NOTHING"), KEY.bytes());
    var call = new CommandCall(arguments, List.of(1), 0, 1, 1, ClusterView.Node.LATEST);
    submit(DataCommands.operation(new Step.Call(call, true)), Consistency.LINEARIZABLE);
    leads(1, SELF);
    HERE.asked.expectMessageClass(Replicator.Write.class);
    assertThat(HERE.polled.receiveMessage().keys()).containsExactly(Map.entry(KEY, 2L));
  }

  @Test
  void callKeepsItsDeadlineInTheSuccessor() {
    TestProbe<Outcome> outcomes = HERE.kit.createTestProbe();
    TestProbe<ShardGeneration> successors = HERE.kit.createTestProbe();
    leads(1, SELF);
    BlockingCall call = block("BLPOP k 100", outcomes.getRef()::tell);
    call.whenRetired(successors.getRef()::tell);
    List<Bytes> again = Stream.of("BLPOP", "k", "100").map(Bytes::utf8).toList();
    answerWrite(
        1,
        done(
            new Result.Replied(
                new ReplyValue.Blocked(ReplyValue.NULL, 100_000, again, new Revision(1)))));
    var wake = new Changes.Event(KEY, new Revision(2), Optional.empty(), List.of());
    HERE.polled.receiveMessage().replyTo().tell(new Changes(0, 2, 3, false, List.of(wake)));
    answerWrite(2, new Outcome.Refused(RETIRED));
    successors.receiveMessage();
    assertThat(call.isWaiting()).isTrue();

    nanos.addAndGet(Duration.ofSeconds(100).toNanos());
    session.tell(new BlockedClients.Block(call)); // the session plays its own successor
    outcomes.expectMessage(done(new Result.Replied(ReplyValue.NULL)));
  }

  @Test
  void writeCanBeForwardedIfItsShardWasDroppedBeforeTheNodeStarted() {
    TestProbe<Outcome> outcomes = HERE.kit.createTestProbe();
    submit(Operation.Set.of(KEY, Bytes.EMPTY), Consistency.LINEARIZABLE, outcomes.getRef()::tell);
    THERE.asked.expectMessageClass(Replicator.Read.class);
    session.tell(new ShardSession.Removed(RETIRED));
    outcomes.expectMessage(new Outcome.Refused(RETIRED));
  }

  @Test
  void writeThatADroppedShardMayHaveAppliedIsUnknown() {
    TestProbe<Outcome> outcomes = HERE.kit.createTestProbe();
    leads(1, SELF);
    submit(Operation.Set.of(KEY, Bytes.EMPTY), Consistency.LINEARIZABLE, outcomes.getRef()::tell);
    HERE.asked.expectMessageClass(Replicator.Write.class);
    session.tell(new ShardSession.Removed(RETIRED));
    outcomes.expectMessageClass(Outcome.Unknown.class);
  }

  @Test
  void aWaitingCallIsRefusedWhenItsKeyspaceIsDropped() {
    CompletableFuture<Outcome> outcome = waitAfter(1);
    session.tell(new ShardSession.Dropped("jobs"));
    assertThat(outcome.join()).isEqualTo(new Outcome.Refused(Refusal.Invalid.noKeyspace("jobs")));
  }

  @Test
  void aWriteGoesToAnotherNodeOnceTheReplicaHereIsNoMore() {
    leads(1, SELF);
    submit(Operation.Set.of(KEY, Bytes.utf8("v")), Consistency.LINEARIZABLE);
    Replicator.Write here = HERE.asked.expectMessageClass(Replicator.Write.class);

    loseReplica();
    nanos.addAndGet(Duration.ofMillis(500).toNanos()); // it is overdue by now

    Replicator.Write there = THERE.asked.expectMessageClass(Replicator.Write.class);
    assertThat(there.burst()).isEqualTo(here.burst()); // the same write, under the same number
    HERE.asked.expectNoMessage(Duration.ZERO);
  }

  @Test
  void aReadOfWhateverReplicaGoesToTheOneHereWhileThereIsOne() {
    leads(1, OTHER);
    submit(new Operation.Get(KEY), Consistency.LOCAL);
    HERE.asked.expectMessageClass(Replicator.ReadLocal.class);

    loseReplica();
    THERE.asked.expectMessageClass(Replicator.ReadLocal.class); // it was not answered
    submit(new Operation.Get(KEY), Consistency.LOCAL);

    THERE.asked.expectMessageClass(Replicator.ReadLocal.class);
    HERE.asked.expectNoMessage(Duration.ZERO);
  }

  @Test
  void aLeaderThatOnlyARejectionNamesIsGivenUpForTheReplicasIfItDoesNotAnswer() {
    leads(1, OTHER);
    submit(new Operation.Get(KEY), Consistency.LINEARIZABLE);
    Replicator.Read first = THERE.asked.expectMessageClass(Replicator.Read.class);

    first
        .rejectTo()
        .tell(
            new RejectedBurst(
                0, first.number(), new RejectedBurst.Reason.NotLeader(Optional.of(SELF))));
    HERE.asked.expectMessageClass(Replicator.Read.class); // and gets no answer
    nanos.addAndGet(Duration.ofSeconds(1).toNanos()); // it is overdue by now

    assertThat(THERE.asked.expectMessageClass(Replicator.Read.class).reads())
        .isEqualTo(first.reads());
  }

  /** So a leader at rest is suspected as soon as a busy one. */
  @Test
  void theLocalReplicaLearnsThatARequestWaitsForItsLeader() {
    leads(1, OTHER);
    submit(new Operation.Get(KEY), Consistency.LINEARIZABLE);
    THERE.asked.expectMessageClass(Replicator.Read.class);
    int before = HERE.awaited.get();

    nanos.addAndGet(Duration.ofMillis(100).toNanos());

    HERE.asked.awaitAssert(() -> assertThat(HERE.awaited).hasValueGreaterThan(before));
  }

  /** One that its shard has removed hears of a new term, but not whose it is. */
  @Test
  void anotherNodeIsAskedWhenTheReplicaHereKnowsOfNoLeaderForLongerThanAnElectionTakes() {
    leads(1, SELF);
    submit(Operation.Set.of(KEY, Bytes.utf8("v")), Consistency.LINEARIZABLE);
    Replicator.Write here = HERE.asked.expectMessageClass(Replicator.Write.class);

    session.tell(new ShardSession.LeaderChanged(new LeaderChange(0, 2, Optional.empty())));
    awaitAnswerOfLocalRead(); // so it has heard of that
    nanos.addAndGet(Duration.ofSeconds(2).toNanos());

    Replicator.Write there = THERE.asked.expectMessageClass(Replicator.Write.class);
    assertThat(there.burst()).isEqualTo(here.burst());
  }

  @Test
  void aReplicaThatIsBackMayKnowLessThanItDid() {
    leads(5, SELF);
    leads(4, OTHER); // old news
    submit(new Operation.Get(KEY), Consistency.LINEARIZABLE);
    HERE.asked.expectMessageClass(Replicator.Read.class);

    loseReplica();
    leads(1, OTHER);

    THERE.asked.expectMessageClass(Replicator.Read.class);
    HERE.asked.expectNoMessage(Duration.ZERO);
  }

  private void watch(long from) {
    session.tell(new ShardSession.Poll(Bytes.EMPTY, from, pieces.getRef()::tell));
  }

  private static Changes nothing(long from, long next) {
    return new Changes(0, from, next, false, List.of());
  }

  @Test
  void aWatchWhereThereIsNoReplicaIsServedByAnotherNode() {
    watch(0);

    ShardReplica.ReadChanges there = THERE.watched.receiveMessage();
    there.replyTo().tell(nothing(0, 7));

    assertThat(pieces.receiveMessage()).isEqualTo(nothing(0, 7));
    HERE.watched.expectNoMessage(Duration.ZERO);
  }

  /** One that its shard has removed may not know, and stands still. */
  @Test
  void theLeaderIsAskedAsWellWhenTheReplicaHereHasNoNews() {
    leads(1, OTHER);
    watch(5);
    HERE.watched.receiveMessage().replyTo().tell(nothing(5, 5));

    ShardReplica.ReadChanges there = THERE.watched.receiveMessage();
    HERE.watched.receiveMessage(); // it waits on
    there.replyTo().tell(new Changes(0, 9, 12, true, List.of()));

    assertThat(pieces.receiveMessage()).isEqualTo(new Changes(0, 9, 12, true, List.of()));
  }
}
