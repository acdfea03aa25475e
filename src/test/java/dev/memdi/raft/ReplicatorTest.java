package dev.memdi.raft;

import static dev.memdi.raft.LoneReplicator.only;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Ack;
import dev.memdi.api.Answers;
import dev.memdi.api.Assurance;
import dev.memdi.api.Burst;
import dev.memdi.api.Bytes;
import dev.memdi.api.ClusterView;
import dev.memdi.api.Key;
import dev.memdi.api.NodeId;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.ViewNodes;
import dev.memdi.api.WriteBounds;
import dev.memdi.api.codec.BurstEncoder;
import dev.memdi.api.codec.NumberedRead;
import dev.memdi.memory.Use;
import dev.memdi.raft.core.Input;
import dev.memdi.raft.core.Message;
import dev.memdi.raft.core.ShardBootstrap;
import dev.memdi.raft.core.log.Entry;
import dev.memdi.raft.core.log.Member;
import dev.memdi.raft.core.log.Payload;
import dev.memdi.raft.core.log.Peer;
import dev.memdi.raft.environment.ReplicaEnvironment;
import dev.memdi.raft.environment.ReplicaListener;
import dev.memdi.store.CommittedEntry;
import dev.memdi.store.StateMachines;
import dev.memdi.store.Store;
import dev.memdi.store.WriteThrottle;
import dev.memdi.store.transaction.BatchId;
import dev.memdi.store.transaction.CommitMessage;
import dev.memdi.store.transaction.TransactionCodec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.BehaviorTestKit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A replicator alone, in memory. */
class ReplicatorTest {
  private static final ActorTestKit KIT = ActorTestKit.create();
  private static final ShardBootstrap.InitialVoters ALONE = Stage.initialVoters(Stage.SELF);
  private static final ShardBootstrap.InitialVoters BOTH =
      Stage.initialVoters(Stage.SELF, Stage.OTHER);
  private static final Message BEAT = new Message.Append(1, 0, 0, List.of(), 0, 0, 0, 0);

  private @Nullable LoneReplicator started;

  @AfterEach
  void stop() {
    if (started != null) {
      started.stop();
    }
  }

  @AfterAll
  static void shutDown() {
    KIT.shutdownTestKit();
  }

  private LoneReplicator replicator(ShardBootstrap.InitialVoters initialVoters) {
    return replicator(initialVoters, Stage.NOBODY_LISTENS, Stage.raft().pendingBytes());
  }

  private LoneReplicator replicator(
      ShardBootstrap.InitialVoters initialVoters, ReplicaListener listener, long limit) {
    LoneReplicator replicator =
        new LoneReplicator(KIT, initialVoters, Stage.raftWithPending(limit), listener, false);
    started = replicator;
    return replicator;
  }

  private static RejectedBurst notLeader(long burst, Optional<Peer> leader) {
    return new RejectedBurst(0, burst, new RejectedBurst.Reason.NotLeader(leader));
  }

  private static Replicator.Read read(LoneReplicator replicator, long number) {
    return new Replicator.Read(number, List.of(), replicator.anyone(), replicator.anyone());
  }

  /**
   * A suspicion that was sent before the election may arrive after it. No other leader would ever
   * end the campaign that it starts.
   */
  @Test
  void leaderEndsTheCampaignOfItsOwnCoordinator() {
    LoneReplicator replicator = replicator(ALONE);
    replicator.lead();

    assertThat(replicator.tell(new Replicator.DescribeCandidate()))
        .contains(new ElectionCoordinator.LeaderHeard());
  }

  @Test
  void followerRejectsWritesAndReadsAndNamesItsLeader() {
    LoneReplicator replicator = replicator(BOTH);
    assertThat(replicator.tell(replicator.write(1, 10), read(replicator, 2)))
        .containsExactly(notLeader(1, Optional.empty()), notLeader(2, Optional.empty()));

    replicator.tell(replicator.from(Stage.OTHER, BEAT));

    assertThat(replicator.tell(replicator.write(3, 10), read(replicator, 4)))
        .containsExactly(
            new HeartbeatMonitor.LeaderAwaited(),
            notLeader(3, Optional.of(Stage.OTHER)),
            new HeartbeatMonitor.LeaderAwaited(),
            notLeader(4, Optional.of(Stage.OTHER)));
  }

  private static Replicator.OpenSnapshot copy(LoneReplicator replicator, long number) {
    return new Replicator.OpenSnapshot(number, replicator.anyone(), replicator.anyone());
  }

  @Test
  void onlyTheLeaderExportsSnapshotsUpToALimit() {
    LoneReplicator replicator = replicator(ALONE);
    assertThat(replicator.tell(copy(replicator, 1)))
        .containsExactly(notLeader(1, Optional.empty()));
    replicator.lead();

    for (int i = 0; i < ReadAdmission.MAX_EXPORTS; i++) {
      replicator.ref.tell(copy(replicator, i));
    }
    List<Object> heard = replicator.tell(copy(replicator, 9));

    assertThat(only(RejectedBurst.class, heard))
        .containsExactly(new RejectedBurst(0, 9, new RejectedBurst.Reason.Busy()));
  }

  @Test
  void candidatesAskVotersAtTheirAddressesInTheView() {
    LoneReplicator replicator = replicator(BOTH);
    Peer moved = new Peer(Stage.OTHER.id(), "127.0.0.1:99");
    ClusterView view =
        new ClusterView(List.of(ViewNodes.of(moved.id(), moved.address(), true, false)));

    List<Object> heard =
        replicator.tell(
            new ShardReplica.ViewChanged(view, new TreeSet<>()),
            new Replicator.BeginTerm(0, false));

    assertThat(only(ElectionCoordinator.TermBegun.class, heard))
        .singleElement()
        .satisfies(begun ->
            assertThat(begun.configuration().voters())
                .extracting(Member::peer)
                .containsExactly(Stage.SELF, moved));
  }

  @Test
  void messagesBeforeTheStartAreDropped() {
    LoneReplicator replicator = replicator(ALONE);
    ReplicaEnvironment environment = Stage.environment(KIT.system(), new Stage.HandClock(), 1);
    BehaviorTestKit<Replicator.Command> early =
        BehaviorTestKit.create(
            Replicator.create(environment, "log", new ReplicaRefs(KIT.system(), 0)));

    early.run(replicator.write(1, 10));

    assertThat(early.isAlive()).isTrue();
    assertThat(replicator.heard()).isEmpty();
  }

  @Test
  void onlyVoterBecomesLeaderAndNotifiesItsActorsAndItsEdge() {
    LoneReplicator replicator = replicator(ALONE);

    List<Object> heard = replicator.lead();

    assertThat(only(ElectionCoordinator.TermBegun.class, heard)).hasSize(1);
    assertThat(heard)
        .contains(
            new HeartbeatMonitor.Lead(),
            new ElectionCoordinator.LeaderHeard(),
            new LeaderChange(0, 1, Optional.of(Stage.SELF)));
    assertThat(only(Store.Lead.class, heard)).hasSize(1);
    assertThat(only(Store.Apply.class, heard).getFirst().entries())
        .containsExactly(CommittedEntry.empty(1, 0));
  }

  @Test
  void minorityElectsNoLeader() {
    LoneReplicator replicator = replicator(BOTH);

    List<Object> heard = replicator.lead();

    assertThat(only(ElectionCoordinator.TermBegun.class, heard)).hasSize(1);
    assertThat(only(Store.Lead.class, heard)).isEmpty();
    heard = replicator.tell(new Replicator.BecomeLeader(1, List.of(Stage.OTHER.id()), List.of()));
    assertThat(only(Store.Lead.class, heard)).hasSize(1);
  }

  @Test
  void writeReachesTheStoreWithItsRequester() {
    LoneReplicator replicator = replicator(ALONE);
    replicator.lead();
    Replicator.Write write = replicator.write(1, 10);

    List<Object> heard = replicator.tell(write);

    assertThat(only(Store.Apply.class, heard))
        .containsExactly(
            new Store.Apply(
                List.of(
                    new CommittedEntry(
                        2, 0, List.of(write.burst()), List.of(Optional.of(write.replyTo()))))));
    assertThat(only(RejectedBurst.class, heard)).isEmpty();
  }

  @Test
  void aWriteThatAsksForTheLeadersMemoryIsAnsweredAtOnce() {
    LoneReplicator replicator = replicator(BOTH);
    replicator.lead();
    replicator.tell(new Replicator.BecomeLeader(1, List.of(Stage.OTHER.id()), List.of()));

    List<Object> heard =
        replicator.tell(
            new Replicator.Write(
                1,
                LoneReplicator.burst(10),
                List.of(77L),
                replicator.anyone(),
                replicator.anyone()));

    assertThat(only(Store.Apply.class, heard)).isEmpty(); // the other has not answered
    assertThat(only(Answers.class, heard))
        .containsExactly(
            new Answers(
                0,
                List.of(
                    new Answers.Answer(
                        77,
                        new Outcome.Done(
                            new Result.Written(new Revision(2), false),
                            new Assurance.Acknowledged(Ack.LEADER))))));
  }

  @Test
  void lackOfMemoryIsLoggedAndAckLeaderDoesNotApply() {
    LoneReplicator replicator = replicator(ALONE);
    replicator.lead();
    StateMachines.publishApplied(replicator.table, 1);
    replicator.memory.share(0).heldBy(true, _ -> false);
    replicator.memory.share(0).changed(replicator.memory.limit());
    BurstEncoder writes = new BurstEncoder(1, new WriteBounds(5, 6));
    writes.add(77, Operation.Set.of(Key.utf8("k"), Bytes.utf8("v")));
    Burst burst = writes.build(77);

    List<Object> heard =
        replicator.tell(
            new Replicator.Write(1, burst, List.of(77L), replicator.anyone(), replicator.anyone()));

    assertThat(only(Answers.class, heard)).isEmpty();
    assertThat(appliedBursts(heard))
        .containsExactly(BurstEncoder.without(WriteBounds.Room.FULL, burst))
        .doesNotContain(burst);
  }

  @Test
  void leaderWithAFullDiskLogsOnlyAFewSmallWritesUntilItHasSpace() {
    LoneReplicator replicator = replicator(ALONE);
    replicator.lead();
    StateMachines.publishApplied(replicator.table, 1);
    replicator.memory.viewChanged(
        new ClusterView(List.of(ViewNodes.of(new NodeId("a", 1), "a:1", true, false))));
    replicator.memory.share(0).heldBy(true, _ -> false);
    replicator.memory.share(0).logged(true);
    replicator.memory.logIsFull(true, 500);
    var full = new RejectedBurst.Reason.LogFull();

    assertThat(only(RejectedBurst.class, replicator.tell(replicator.write(1, 5000))))
        .containsExactly(new RejectedBurst(0, 1, full));
    Replicator.Write small = replicator.write(2, 100);
    assertThat(appliedBursts(replicator.tell(small)))
        .containsExactly(BurstEncoder.without(WriteBounds.Room.DISK_FULL, small.burst()));
    StateMachines.publishApplied(replicator.table, 2);
    assertThat(only(RejectedBurst.class, replicator.tell(replicator.write(3, 100))))
        .containsExactly(new RejectedBurst(0, 3, full));

    replicator.memory.logIsFull(false, 500);
    Replicator.Write later = replicator.write(4, 100);
    assertThat(appliedBursts(replicator.tell(later))).containsExactly(later.burst());
  }

  /** Each edge reserves memory for one copy at a time, but knows nothing of the other edges. */
  @Test
  void nearlyFullLeaderJudgesACopyOnlyAfterItHasAppliedTheLastOne() {
    LoneReplicator replicator = replicator(ALONE);
    replicator.lead();
    StateMachines.publishApplied(replicator.table, 1);
    replicator.memory.share(0).heldBy(true, _ -> false);
    replicator.memory.share(0).changed(replicator.memory.limit() / 4 * 3);
    Replicator.Write first = reservedWrite(replicator, 1);
    Replicator.Write second = reservedWrite(replicator, 2);

    assertThat(appliedBursts(replicator.tell(first, second))).containsExactly(first.burst());

    replicator.memory.share(0).changed(replicator.memory.limit() / 4 + 3);
    StateMachines.publishApplied(replicator.table, 2);
    assertThat(appliedBursts(replicator.tell(new Replicator.Readmit())))
        .containsExactly(BurstEncoder.without(WriteBounds.Room.FULL, second.burst()));
  }

  private static Replicator.Write reservedWrite(LoneReplicator replicator, long edge) {
    BurstEncoder writes = new BurstEncoder(edge, new WriteBounds(5, 6));
    writes.markWhole();
    writes.add(1, Operation.Set.of(Key.utf8("k"), Bytes.utf8("v")), 1L << 40);
    return new Replicator.Write(
        edge, writes.build(1), List.of(), replicator.anyone(), replicator.anyone());
  }

  private static List<Burst> appliedBursts(List<Object> heard) {
    return only(Store.Apply.class, heard).stream()
        .flatMap(apply -> apply.entries().stream())
        .flatMap(entry -> entry.bursts().stream())
        .toList();
  }

  @Test
  void firstWriteIsJudgedOnlyAfterTheReplayAndTheEstimatesOfIndexes() {
    LoneReplicator replicator = replicator(ALONE);
    replicator.memory.share(0).heldBy(true, _ -> false);
    replicator.memory.share(0).changed(replicator.memory.limit() / 4);
    replicator.lead();
    Replicator.Write write = replicator.write(1, 100);
    assertThat(only(Store.Apply.class, replicator.tell(write))).isEmpty();

    replicator.memory.unsizedIndexesChanged(1);
    StateMachines.publishApplied(replicator.table, 1);
    assertThat(only(Store.Apply.class, replicator.tell(new Replicator.Readmit()))).isEmpty();

    replicator.memory.share(0).changed(replicator.memory.limit() / 4 * 3 + 3);
    replicator.memory.unsizedIndexesChanged(-1);
    assertThat(appliedBursts(replicator.tell(new Replicator.Readmit())))
        .containsExactly(BurstEncoder.without(WriteBounds.Room.FULL, write.burst()));
  }

  @ParameterizedTest(name = "nearly empty: {0}")
  @ValueSource(booleans = {false, true})
  void unsizedIndexDelaysNoWriteOfANearlyEmptyOrServingReplica(boolean isNearlyEmpty) {
    LoneReplicator replicator = replicator(ALONE);
    replicator.lead();
    if (!isNearlyEmpty) {
      replicator.memory.share(0).changed(replicator.memory.limit() / 4);
      StateMachines.publishApplied(replicator.table, 1);
      assertThat(only(Store.Apply.class, replicator.tell(replicator.write(1, 100)))).hasSize(1);
    }
    replicator.memory.unsizedIndexesChanged(1);
    assertThat(only(Store.Apply.class, replicator.tell(replicator.write(2, 100)))).hasSize(1);
  }

  @Test
  void readsOfTheOnlyVoterGoToTheStore() {
    LoneReplicator replicator = replicator(ALONE);
    replicator.lead();

    assertThat(replicator.tell(read(replicator, 1)))
        .containsSubsequence(
            new HeartbeatMonitor.Busy(), new Store.Read(replicator.anyone(), List.of(), 0, 0))
        .hasOnlyElementsOfTypes(
            HeartbeatMonitor.Busy.class, Store.Read.class, ElectionCoordinator.LeaderHeard.class);
  }

  @Test
  void writesInTheMailboxBecomeOneAppend() throws InterruptedException {
    CountDownLatch beating = new CountDownLatch(1);
    CountDownLatch told = new CountDownLatch(1);
    ReplicaListener busy =
        Stage.listener(
            Input.Heartbeat.class,
            () -> {
              beating.countDown();
              await(told);
            });
    LoneReplicator replicator = replicator(ALONE, busy, Stage.raft().pendingBytes());
    replicator.lead();
    replicator.ref.tell(new Replicator.Heartbeat());
    beating.await();
    replicator.ref.tell(replicator.write(1, 10));
    replicator.ref.tell(replicator.write(2, 20));
    replicator.ref.tell(replicator.write(3, 30));
    told.countDown();

    List<Store.Apply> applied = only(Store.Apply.class, replicator.heard());

    assertThat(applied).hasSize(1);
    assertThat(applied.getFirst().entries()).hasSize(1);
    CommittedEntry entry = applied.getFirst().entries().getFirst();
    assertThat(entry.firstIndex()).isEqualTo(2);
    assertThat(entry.bursts())
        .containsExactly(
            LoneReplicator.burst(10), LoneReplicator.burst(20), LoneReplicator.burst(30));
  }

  private static void await(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Test
  void overTheLimitItIsBusyUntilWhatWaitsIsCommitted() {
    LoneReplicator replicator = replicator(BOTH, Stage.NOBODY_LISTENS, 1000);
    replicator.lead();
    replicator.tell(new Replicator.BecomeLeader(1, List.of(Stage.OTHER.id()), List.of()));
    assertThat(only(RejectedBurst.class, replicator.tell(replicator.write(1, 600)))).isEmpty();

    assertThat(only(RejectedBurst.class, replicator.tell(replicator.write(2, 600))))
        .containsExactly(new RejectedBurst(0, 2, new RejectedBurst.Reason.Busy()));

    replicator.tell(replicator.from(Stage.OTHER, new Message.Appended(1, 2, 0)));
    assertThat(only(RejectedBurst.class, replicator.tell(replicator.write(3, 600)))).isEmpty();
  }

  @Test
  void smallWritesHaveTheLimitBesideOneOversizedWriteWhoseEdgeGetsReports() {
    LoneReplicator replicator = replicator(BOTH, Stage.NOBODY_LISTENS, 1000);
    replicator.lead();
    replicator.tell(new Replicator.BecomeLeader(1, List.of(Stage.OTHER.id()), List.of()));
    assertThat(only(Answers.class, replicator.tell(new Replicator.Heartbeat()))).isEmpty();

    List<Object> heard =
        replicator.tell(
            replicator.write(1, LARGE),
            replicator.write(2, 600),
            replicator.write(3, 600),
            replicator.write(4, LARGE));

    assertThat(only(RejectedBurst.class, heard)).map(RejectedBurst::burst).containsExactly(3L, 4L);
    assertThat(only(Answers.class, replicator.tell(new Replicator.Heartbeat())))
        .containsExactly(new Answers(0, Answers.Progress.LONG_COMMAND));
  }

  @Test
  void writeThatAReshardingSlowsIsNoLackOfMemory() {
    LoneReplicator replicator = replicator(ALONE);
    replicator.lead();
    WriteThrottle throttle = new WriteThrottle(() -> 0);
    throttle.brake(1_000);
    replicator.table.throttleBy(throttle);
    assertThat(only(Store.Apply.class, replicator.tell(replicator.write(1, 50_000)))).hasSize(1);

    assertThat(only(Store.Apply.class, replicator.tell(replicator.write(2, 10)))).isEmpty();
    assertThat(replicator.caches.account().child(Use.REPLICATION).waits()).isZero();
  }

  /** Otherwise its batch would keep its locks for ever. */
  @Test
  void oneMessageOfACoordinatorMayExceedTheLimit() {
    LoneReplicator replicator = replicator(BOTH, Stage.NOBODY_LISTENS, 1000);
    replicator.lead();
    replicator.tell(new Replicator.BecomeLeader(1, List.of(Stage.OTHER.id()), List.of()));
    var release =
        new CommitMessage.Release(new BatchId(0, 1, 1), Optional.of(Bytes.wrap(new byte[2000])));
    BurstEncoder encoder = new BurstEncoder(1, WriteBounds.WIDEST);
    encoder.add(1, TransactionCodec.operation(release));
    Replicator.Write plain = replicator.write(1, 600);
    var large =
        new Replicator.Write(2, encoder.build(1), List.of(), plain.replyTo(), plain.rejectTo());

    assertThat(only(RejectedBurst.class, replicator.tell(plain, large))).isEmpty();
    assertThat(only(RejectedBurst.class, replicator.tell(large)))
        .containsExactly(new RejectedBurst(0, 2, new RejectedBurst.Reason.Busy()));
  }

  /** The store has got five such entries and applied none, so it is more than 16 MiB behind. */
  private static final int LARGE = 5 << 20;

  private static List<Object> catchUp(LoneReplicator replicator, List<Object> heard) {
    only(Store.Run.class, heard).forEach(run -> run.task().run());
    List<Object> after = new ArrayList<>(replicator.heard());
    after.addAll(replicator.heard());
    return after;
  }

  @Test
  void leaderHoldsWritesInTheirOrderWhileItsStoreIsFarBehind() {
    LoneReplicator replicator = replicator(ALONE, Stage.NOBODY_LISTENS, 5L * LARGE);
    replicator.lead();
    List<Object> heard = new ArrayList<>();
    for (int number = 1; number <= 5; number++) {
      heard.addAll(replicator.tell(replicator.write(number, LARGE)));
    }

    List<Object> held =
        replicator.tell(
            replicator.write(6, 10), replicator.write(7, 20), replicator.write(8, LARGE));

    assertThat(only(Store.Apply.class, held)).isEmpty();
    assertThat(only(RejectedBurst.class, held))
        .containsExactly(new RejectedBurst(0, 8, new RejectedBurst.Reason.Busy()));

    assertThat(only(Store.Apply.class, catchUp(replicator, heard)))
        .flatMap(Store.Apply::entries)
        .flatMap(CommittedEntry::bursts)
        .containsExactly(LoneReplicator.burst(10), LoneReplicator.burst(20));
  }

  @Test
  void followerIgnoresEntriesWhileItsStoreIsFarBehindAndThenAsksForThem() {
    LoneReplicator replicator = replicator(BOTH);
    Payload large = new Payload.Commands(List.of(LoneReplicator.burst(LARGE)));
    List<Object> heard = new ArrayList<>();
    for (int index = 1; index <= 5; index++) {
      heard.addAll(replicator.tell(append(replicator, new Entry(1, index, 0, large))));
    }

    List<Object> ignored =
        replicator.tell(
            append(replicator, new Entry(1, 6, 0, large)),
            append(replicator, new Entry(1, 7, 0, large)));

    Object unchanged = replicator.to(Stage.OTHER, new Message.Appended(1, 5, 0));
    assertThat(only(Replicator.FromPeer.class, ignored)).hasSize(2).allMatch(unchanged::equals);
    assertThat(only(Replicator.FromPeer.class, catchUp(replicator, heard)))
        .containsExactly(replicator.to(Stage.OTHER, new Message.Rejected(1, 6, 5, 1, 0)));
  }

  private static Replicator.FromPeer append(LoneReplicator replicator, Entry entry) {
    long previous = entry.first() - 1;
    return replicator.from(
        Stage.OTHER,
        new Message.Append(
            1, previous, Math.min(previous, 1), List.of(entry), entry.last(), 0, 0, 0));
  }

  @Test
  void readsAreRefusedWhileManyWaitForTheStore() {
    LoneReplicator replicator = replicator(ALONE, Stage.NOBODY_LISTENS, 1 << 20);
    replicator.lead();
    var get = new NumberedRead(1, new Operation.Get(Key.utf8("k".repeat(60_000))));
    List<NumberedRead> many = Collections.nCopies(20, get);
    var linearizable = new Replicator.Read(1, many, replicator.anyone(), replicator.anyone());
    var local = new Replicator.ReadLocal(many, replicator.anyone());
    List<Object> heard = replicator.tell(linearizable, local);

    List<Object> refused = replicator.tell(linearizable, local);

    assertThat(only(Store.Command.class, refused)).isEmpty();
    assertThat(only(RejectedBurst.class, refused))
        .containsExactly(new RejectedBurst(0, 1, new RejectedBurst.Reason.Busy()));
    assertThat(only(Answers.class, refused).getFirst().answers())
        .hasSize(20)
        .allMatch(answer -> answer.outcome() instanceof Outcome.Refused);
    var _ = catchUp(replicator, heard);
    assertThat(only(Store.Read.class, replicator.tell(linearizable))).hasSize(1);
  }

  @Test
  void messageForAnotherLineageOrIdentityIsIgnored() {
    LoneReplicator replicator = replicator(BOTH);
    Replicator.FromPeer mine = replicator.from(Stage.OTHER, BEAT);

    assertThat(
            replicator.tell(
                new Replicator.FromPeer(Stage.OTHER, mine.to(), mine.lineage() + 1, BEAT),
                new Replicator.FromPeer(Stage.OTHER, new NodeId("a", 99), mine.lineage(), BEAT)))
        .isEmpty();

    assertThat(replicator.tell(mine))
        .contains(
            new HeartbeatMonitor.LeaderHeard(Stage.OTHER.id()),
            replicator.to(Stage.OTHER, new Message.Appended(1, 0, 0)));
  }

  @Test
  void replicaThatStepsAsideBeginsNoTerm() {
    LoneReplicator replicator = replicator(ALONE);

    replicator.tell(new ShardReplica.StepAside());

    assertThat(replicator.lead()).isEmpty();
  }

  /** A leader of three, whose followers have its whole log. */
  private LoneReplicator leaderOfThree() {
    LoneReplicator replicator =
        replicator(Stage.initialVoters(Stage.SELF, Stage.OTHER, Stage.THIRD));
    replicator.tell(
        view(),
        new Replicator.BeginTerm(0, false),
        new Replicator.BecomeLeader(1, List.of(Stage.OTHER.id()), List.of()));
    Message hasAll = new Message.Appended(1, 1, 0);
    replicator.tell(replicator.from(Stage.OTHER, hasAll), replicator.from(Stage.THIRD, hasAll));
    return replicator;
  }

  /** Of three nodes, on their way out if they are among these. */
  private static ShardReplica.ViewChanged view(Peer... leaving) {
    return new ShardReplica.ViewChanged(
        new ClusterView(
            Stream.of(Stage.SELF, Stage.OTHER, Stage.THIRD)
                .map(peer ->
                    ViewNodes.of(peer.id(), peer.address(), true, List.of(leaving).contains(peer)))
                .toList()),
        new TreeSet<>());
  }

  private static Replicator.FromPeer campaignNow(LoneReplicator replicator, Peer target) {
    return replicator.to(target, new Message.CampaignNow(1, target.id()));
  }

  @Test
  void leaderTakesWritesAgainIfItsTransferTargetLeaves() {
    LoneReplicator replicator = leaderOfThree();
    Optional<NodeId> other = Optional.of(Stage.OTHER.id());
    assertThat(replicator.tell(new Replicator.TransferLeadership(other)))
        .contains(campaignNow(replicator, Stage.OTHER));
    assertThat(replicator.tell(view(), replicator.write(1, 10)))
        .contains(notLeader(1, Optional.empty()));

    List<Object> heard = replicator.tell(view(Stage.OTHER), replicator.write(2, 10));

    assertThat(only(RejectedBurst.class, heard)).isEmpty();
  }

  @Test
  void stoppingLeadersTransferToANodeThatStays() {
    LoneReplicator replicator = leaderOfThree();
    assertThat(replicator.tell(new ShardReplica.StepAside()))
        .contains(campaignNow(replicator, Stage.OTHER));

    assertThat(replicator.tell(view(Stage.SELF, Stage.OTHER)))
        .contains(campaignNow(replicator, Stage.THIRD));
  }

  @Test
  void aLeaderOfThePastDismissesNobody() {
    LoneReplicator replicator = replicator(BOTH);
    replicator.tell(new Replicator.TermSeen(5));

    assertThat(replicator.tell(new Replicator.Dismissed(4, false, true))).isEmpty();
    assertThat(replicator.tell(new Replicator.Dismissed(5, false, true)))
        .containsExactly("discard");
  }

  @Test
  void leaderAnswersThatAQuarantinedLogIsNotNeeded() {
    LoneReplicator replicator =
        replicator(Stage.initialVoters(Stage.SELF, Stage.OTHER, Stage.THIRD));
    Peer spare = new Peer(new NodeId("spare", 4), "127.0.0.1:4");
    Replicator.AskedIfNeeded asks = new Replicator.AskedIfNeeded(spare);
    replicator.tell(
        new Replicator.BeginTerm(0, false),
        new Replicator.BecomeLeader(1, List.of(Stage.OTHER.id()), List.of()));
    Message hasAll = new Message.Appended(1, 1, 0);
    replicator.tell(replicator.from(Stage.OTHER, hasAll));
    assertThat(only(ShardReplica.NotNeeded.class, replicator.tell(asks))).isEmpty();

    replicator.tell(replicator.from(Stage.THIRD, hasAll));

    assertThat(only(ShardReplica.NotNeeded.class, replicator.tell(asks)))
        .containsExactly(new ShardReplica.NotNeeded(spare.id()));
  }
}
