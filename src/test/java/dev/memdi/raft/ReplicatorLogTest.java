package dev.memdi.raft;

import static dev.memdi.raft.LoneReplicator.only;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.codec.BurstEncoder;
import dev.memdi.durable.DurableLog;
import dev.memdi.durable.journal.RetainedSegments;
import dev.memdi.memory.ChildAccount;
import dev.memdi.memory.Use;
import dev.memdi.raft.core.DurableChange;
import dev.memdi.raft.core.DurableState;
import dev.memdi.raft.core.Effect;
import dev.memdi.raft.core.Input;
import dev.memdi.raft.core.Message;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.ShardBootstrap;
import dev.memdi.raft.core.StepResult;
import dev.memdi.raft.core.VoteRequest;
import dev.memdi.raft.core.log.Entry;
import dev.memdi.raft.core.log.Log;
import dev.memdi.raft.core.log.Payload;
import dev.memdi.raft.environment.ReplicaBudget;
import dev.memdi.raft.environment.ReplicaListener;
import dev.memdi.raft.storage.LogEvent;
import dev.memdi.store.CommittedEntry;
import dev.memdi.store.DirectDelivery;
import dev.memdi.store.IndexHosts;
import dev.memdi.store.PublishedTable;
import dev.memdi.store.ShardSnapshot;
import dev.memdi.store.StateMachine;
import dev.memdi.store.Store;
import dev.memdi.store.StoreBounds;
import dev.memdi.store.StoreListener;
import dev.memdi.store.StoreRules;
import dev.memdi.table.MemoryTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.LongStream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A replicator alone, and what it does not do before its log, which the test is, has done. */
class ReplicatorLogTest {
  private static final ActorTestKit KIT =
      ActorTestKit.create(ConfigFactory.parseString("pekko.loglevel = OFF"));
  private static final ShardBootstrap.InitialVoters ALL =
      Stage.initialVoters(Stage.SELF, Stage.OTHER, Stage.THIRD);
  private static final Log.Base BASE = new Log.Base(5, 1, 0, ALL.configuration());
  private static final StateMachine.OutcomeListener NO_LISTENER =
      new StateMachine.OutcomeListener() {
        @Override
        public void answered(int burst, long sequence, Outcome outcome) {}

        @Override
        public void expired(long untilMillis) {}
      };
  private static final Bytes CHUNK = snapshotAt(BASE.index()).chunk(0);

  private final List<Long> persisted = new CopyOnWriteArrayList<>();
  private final LoneReplicator replicator =
      new LoneReplicator(KIT, ALL, Stage.raftWithPending(1000), new Listener(), true);

  private final class Listener implements ReplicaListener {
    @Override
    public void stepped(int shard, RaftCore before, Input input, StepResult step) {}

    @Override
    public void persisted(int shard, long index) {
      persisted.add(index);
    }
  }

  @AfterEach
  void stop() {
    replicator.stop();
  }

  @AfterAll
  static void shutDown() {
    KIT.shutdownTestKit();
  }

  private static ShardSnapshot snapshotAt(long index) {
    ActorRef<Store.Command> store =
        KIT.spawn(
            Store.create(
                0,
                new Stage.HandClock(),
                StoreRules.SOUND,
                StoreBounds.DEFAULT,
                Optional.empty(),
                burst -> {},
                new DirectDelivery(),
                Optional.empty(),
                new PublishedTable(),
                IndexHosts.unused(new Stage.HandClock()),
                new StoreListener() {}));
    List<CommittedEntry> entries = new ArrayList<>();
    for (long i = 1; i <= index; i++) {
      entries.add(CommittedEntry.empty(i, 0));
    }
    TestProbe<ShardSnapshot> snapshot = KIT.createTestProbe();
    store.tell(new Store.Apply(entries));
    store.tell(new Store.Capture(snapshot.getRef(), true));
    return snapshot.receiveMessage();
  }

  /** The first entries of term 1. */
  private static Entry entry(long index) {
    return new Entry(1, index, 0, Payload.NO_OP);
  }

  private Replicator.FromPeer append(long index) {
    return replicator.from(
        Stage.OTHER,
        new Message.Append(
            1, index - 1, index == 1 ? 0 : 1, List.of(entry(index)), 0, index * 10, 0, 0));
  }

  private Replicator.FromPeer appended(long index) {
    return replicator.to(Stage.OTHER, new Message.Appended(1, index, index * 10));
  }

  private Replicator.FromPeer chunk(Bytes bytes) {
    return replicator.from(Stage.OTHER, new Message.SnapshotChunk(1, BASE, 0, 1, bytes, 50, 0));
  }

  private static List<DurableChange> changes(List<LogEvent> events) {
    return events.stream().map(LogEvent::change).toList();
  }

  private static List<DurableChange> changes(DurableLog.Append<LogEvent> append) {
    return changes(append.changes());
  }

  @SuppressWarnings("unchecked") // the log of a replica holds nothing else
  private static List<DurableLog.Append<LogEvent>> appends(List<Object> heard) {
    return only(DurableLog.Append.class, heard).stream()
        .map(append -> (DurableLog.Append<LogEvent>) append)
        .toList();
  }

  @SuppressWarnings("unchecked")
  private static DurableLog.SaveSnapshot<LogEvent> keep(List<Object> heard) {
    return (DurableLog.SaveSnapshot<LogEvent>)
        only(DurableLog.SaveSnapshot.class, heard).getFirst();
  }

  private List<Object> done(DurableLog.Append<LogEvent> append) {
    append.replyTo().tell(new DurableLog.Done(append.ticket()));
    return replicator.heard();
  }

  private static List<Replicator.FromPeer> sent(List<Object> heard) {
    return only(Replicator.FromPeer.class, heard);
  }

  @Test
  void aVoteIsNotAnsweredBeforeItIsDurable() {
    VoteRequest voteRequest = new VoteRequest(Stage.OTHER.id(), 1, 0, 0, false);

    List<Object> heard =
        replicator.tell(new Replicator.ConsiderVote(Stage.OTHER, voteRequest, false));

    DurableLog.Append<LogEvent> append = appends(heard).getFirst();
    assertThat(changes(append))
        .containsExactly(new DurableChange.TermAdvanced(1, Optional.of(Stage.OTHER.id())));
    assertThat(only(ElectionCoordinator.VoteDecided.class, heard)).isEmpty();
    assertThat(only(ElectionCoordinator.VoteDecided.class, done(append)))
        .containsExactly(
            new ElectionCoordinator.VoteDecided(
                Stage.OTHER,
                new Effect.Answer(voteRequest, false, true, true, 1, OptionalLong.empty())));
  }

  @Test
  void theListenerHearsOfAnIndexOnlyWhenTheLogHasIt() {
    DurableLog.Append<LogEvent> first = appends(replicator.tell(append(1), append(2))).getFirst();
    assertThat(persisted).containsExactly(0L);

    DurableLog.Append<LogEvent> second = appends(done(first)).getFirst();
    assertThat(persisted).containsExactly(0L, 1L);

    done(second);
    assertThat(persisted).containsExactly(0L, 1L, 2L);
  }

  @Test
  void anOpinionThatPromisesNothingIsAnsweredAtOnce() {
    VoteRequest voteRequest = new VoteRequest(Stage.OTHER.id(), 1, 0, 0, false);

    List<Object> heard =
        replicator.tell(new Replicator.ConsiderVote(Stage.OTHER, voteRequest, true));

    assertThat(appends(heard)).isEmpty();
    assertThat(only(ElectionCoordinator.VoteDecided.class, heard)).hasSize(1);
  }

  @Test
  void theOwnVoteIsDurableBeforeTheCampaignKnowsOfIt() {
    List<Object> heard = replicator.tell(new Replicator.BeginTerm(0, false));

    DurableLog.Append<LogEvent> append = appends(heard).getFirst();
    assertThat(changes(append))
        .containsExactly(new DurableChange.TermAdvanced(1, Optional.of(Stage.SELF.id())));
    assertThat(only(ElectionCoordinator.TermBegun.class, heard)).isEmpty();
    assertThat(only(ElectionCoordinator.TermBegun.class, done(append))).hasSize(1);
  }

  @Test
  void followerAcknowledgesEntriesOnceTheyAreDurable() {
    List<Object> heard = replicator.tell(append(1));

    // that the leader lives need not wait
    assertThat(heard).contains(new HeartbeatMonitor.LeaderHeard(Stage.OTHER.id()));
    DurableLog.Append<LogEvent> append = appends(heard).getFirst();
    assertThat(changes(append))
        .containsExactly(
            new DurableChange.TermAdvanced(1, Optional.empty()),
            new DurableChange.EntriesAppended(List.of(entry(1))));
    assertThat(sent(heard)).isEmpty();
    assertThat(sent(done(append))).containsExactly(appended(1));
  }

  @Test
  void oneBatchIsOnItsWayAtATimeAndEffectsKeepTheirOrder() {
    DurableLog.Append<LogEvent> first = appends(replicator.tell(append(1))).getFirst();
    assertThat(replicator.tell(append(2), append(3))).isEmpty();

    List<Object> heard = done(first);

    assertThat(sent(heard)).containsExactly(appended(1));
    assertThat(appends(heard)).hasSize(1);
    DurableLog.Append<LogEvent> second = appends(heard).getFirst();
    assertThat(changes(second))
        .containsExactly(
            new DurableChange.EntriesAppended(List.of(entry(2))),
            new DurableChange.EntriesAppended(List.of(entry(3))));
    assertThat(sent(done(second))).containsExactly(appended(2), appended(3));
  }

  @Test
  void heartbeatIsAnsweredWithoutAcknowledgementWhileTheLogWrites() {
    done(appends(replicator.tell(append(1))).getFirst()); // and so is the term
    DurableLog.Append<LogEvent> second = appends(replicator.tell(append(2))).getFirst();
    Message.Append beat = new Message.Append(1, 2, 1, List.of(), 0, 99, 0, 0);

    List<Object> heard = replicator.tell(replicator.from(Stage.OTHER, beat));

    assertThat(sent(heard))
        .containsExactly(replicator.to(Stage.OTHER, new Message.Appended(1, 0, 99)));
    assertThat(sent(done(second)))
        .containsExactly(appended(2), replicator.to(Stage.OTHER, new Message.Appended(1, 2, 99)));
  }

  @Test
  void anAnswerThatChangesNothingWaitsForWhatCameBeforeIt() {
    DurableLog.Append<LogEvent> first = appends(replicator.tell(append(1))).getFirst();

    assertThat(sent(replicator.tell(append(1)))).isEmpty(); // again: it is in the log already

    assertThat(sent(done(first))).containsExactly(appended(1), appended(1));
    assertThat(sent(replicator.tell(append(1)))).containsExactly(appended(1));
  }

  @Test
  void aLeaderSendsWhileItsOwnDiskIsStillWriting() {
    done(appends(replicator.tell(new Replicator.BeginTerm(0, false))).getFirst());

    List<Object> heard =
        replicator.tell(new Replicator.BecomeLeader(1, List.of(Stage.OTHER.id()), List.of()));

    assertThat(sent(heard)).hasSize(2);
    DurableLog.Append<LogEvent> noOp = appends(heard).getFirst();
    // one word is no majority of three; with that of the own disk it is
    heard = replicator.tell(replicator.from(Stage.OTHER, new Message.Appended(1, 1, 0)));
    assertThat(only(Store.Apply.class, heard)).isEmpty();
    assertThat(only(Store.Apply.class, done(noOp)))
        .containsExactly(new Store.Apply(List.of(CommittedEntry.empty(1, 0))));
  }

  @Test
  void halfOfASnapshotIsFreedOnceEntriesHaveReplacedIt() {
    StateMachine state = new StateMachine(0, 0, StoreRules.SOUND, new MemoryTable());
    BurstEncoder writes = new BurstEncoder(1);
    for (int i = 1; i <= BASE.index(); i++) {
      writes.add(i, Operation.Set.of(Key.utf8("k" + i), Bytes.wrap(new byte[1000])));
    }
    state.apply(1, 0, List.of(writes.build(1)), NO_LISTENER);
    ShardSnapshot snapshot = state.capture(1000);
    for (int i = 0; i < snapshot.chunkCount() - 1; i++) {
      var chunk =
          new Message.SnapshotChunk(1, BASE, i, snapshot.chunkCount(), snapshot.chunk(i), 5, 0);
      replicator.tell(replicator.from(Stage.OTHER, chunk));
    }
    ChildAccount snapshots = replicator.caches.account().child(Use.SNAPSHOTS);
    assertThat(snapshots.used()).isPositive();

    List<Entry> entries =
        LongStream.rangeClosed(1, BASE.index()).mapToObj(ReplicatorLogTest::entry).toList();
    var append = new Message.Append(1, 0, 0, entries, BASE.index(), 10, 0, 0);
    replicator.tell(replicator.from(Stage.OTHER, append));

    assertThat(snapshots.used()).isZero();
  }

  @Test
  void aSnapshotFromTheLeaderIsAcknowledgedOnceItIsKept() {
    List<Object> heard = replicator.tell(chunk(CHUNK));

    assertThat(only(Store.Install.class, heard)).hasSize(1);
    DurableLog.SaveSnapshot<LogEvent> keep = keep(heard);
    assertThat(changes(keep.changes()).getLast())
        .isEqualTo(new DurableChange.TermAdvanced(1, Optional.empty()));
    assertThat(((DurableState) keep.snapshot().head()).log().base()).isEqualTo(BASE);
    assertThat(keep.snapshot().chunks().chunk(0)).isEqualTo(CHUNK);
    assertThat(keep.snapshot().chunks().isAwaited()).isTrue();
    assertThat(sent(heard)).isEmpty();
    keep.replyTo().tell(new DurableLog.Done(keep.ticket()));
    assertThat(sent(replicator.heard())).isEmpty();
    keep.replyTo().tell(new DurableLog.SnapshotSaved(keep.ticket()));
    assertThat(sent(replicator.heard()))
        .containsExactly(replicator.to(Stage.OTHER, new Message.Appended(1, 5, 50)));
  }

  private static void logIsOld() {
    RetainedSegments.tell(Map.of("log", Long.MAX_VALUE), KIT.system().classicSystem());
  }

  @Test
  void theEntriesOfAnOldSmallLogAreWrittenAgain() {
    done(appends(replicator.tell(append(1))).getFirst());
    logIsOld();

    DurableLog.Append<LogEvent> second = appends(replicator.tell(append(2))).getFirst();
    List<Object> heard = replicator.tell(append(3));
    assertThat(only(DurableLog.Rewrite.class, heard)).as("one batch at a time").isEmpty();
    heard = done(second);

    DurableLog.Rewrite<?> rewrite = only(DurableLog.Rewrite.class, heard).getFirst();
    assertThat(rewrite.changes())
        .isEqualTo(
            List.of(
                LogEvent.of(Stage.created(Stage.SELF, ALL)),
                LogEvent.of(new DurableChange.TermAdvanced(1, Optional.empty())),
                LogEvent.of(new DurableChange.EntriesAppended(List.of(entry(1), entry(2)))),
                LogEvent.of(new DurableChange.Settled())));
    assertThat(only(Store.Capture.class, heard)).isEmpty();
    rewrite.replyTo().tell(new DurableLog.Done(rewrite.ticket()));
    assertThat(changes(appends(replicator.heard()).getFirst()))
        .containsExactly(new DurableChange.EntriesAppended(List.of(entry(3))));
    assertThat(only(DurableLog.Rewrite.class, replicator.tell(append(4)))).isEmpty();
  }

  @Test
  void nobodyWaitsForARoutineSnapshot() {
    Entry large = new Entry(1, 1, 0, new Payload.Commands(List.of(LoneReplicator.burst(5 << 20))));
    var append = new Message.Append(1, 0, 0, List.of(large), 1, 10, 0, 0);
    done(appends(replicator.tell(replicator.from(Stage.OTHER, append))).getFirst());
    logIsOld();
    List<Object> heard = replicator.tell(append(2));
    done(appends(heard).getFirst());

    only(Store.Capture.class, heard).getFirst().replyTo().tell(snapshotAt(1));

    assertThat(keep(replicator.heard()).snapshot().chunks().isAwaited()).isFalse();
  }

  @Test
  void logThatStaysOldQueuesOnlyOneRewrite() {
    DurableLog.Append<LogEvent> first = appends(replicator.tell(append(1))).getFirst();
    for (int index = 2; index <= 4; index++) {
      logIsOld();
      assertThat(only(Store.Capture.class, replicator.tell(append(index)))).isEmpty();
    }
    RetainedSegments.tell(Map.of(), KIT.system().classicSystem());

    List<Object> heard = done(appends(done(first)).getFirst());
    DurableLog.Rewrite<?> rewrite = only(DurableLog.Rewrite.class, heard).getFirst();
    rewrite.replyTo().tell(new DurableLog.Done(rewrite.ticket()));

    assertThat(only(DurableLog.Rewrite.class, done(appends(replicator.heard()).getFirst())))
        .isEmpty();
  }

  @Test
  void logIsNotOldWhileALargeTableMayFillTheJournal() {
    done(appends(replicator.tell(append(1))).getFirst());
    var _ = new ReplicaBudget(replicator.caches, 99, 1, true).share(512L << 20);
    long limit = replicator.caches.share().log().logBytes();

    // The two logs count as five.
    RetainedSegments.tell(Map.of("log", 2 * limit, "large", 0L), KIT.system().classicSystem());
    assertThat(only(DurableLog.Rewrite.class, done(appends(replicator.tell(append(2))).getFirst())))
        .isEmpty();
    RetainedSegments.tell(Map.of("log", 3 * limit, "large", 0L), KIT.system().classicSystem());
    assertThat(only(DurableLog.Rewrite.class, done(appends(replicator.tell(append(3))).getFirst())))
        .hasSize(1);
  }

  @Test
  void anOldLogIsCompactedWhileItsSnapshotOnDiskIsUncertain() {
    DurableLog.SaveSnapshot<LogEvent> keep = keep(replicator.tell(chunk(CHUNK)));
    logIsOld();

    keep.replyTo().tell(new DurableLog.Done(keep.ticket()));
    List<Object> heard = replicator.tell(append(6));

    assertThat(only(DurableLog.Rewrite.class, heard)).isEmpty();
    assertThat(only(Store.Capture.class, heard)).hasSize(1);
  }

  @Test
  @Tag("long")
  void theHistoryShrinksWhenTheNodeGetsMoreReplicas() {
    replicator.tell(append(1));
    for (int shard = 1; shard < 10_000; shard++) {
      replicator.caches.started(shard);
    }

    assertThat(only(Store.LimitHistory.class, replicator.tell(append(2))))
        .containsExactly(new Store.LimitHistory(replicator.caches.share().historyBytes()));
    assertThat(only(Store.LimitHistory.class, replicator.tell(append(3)))).isEmpty();
  }

  @Test
  void aSnapshotFromTheLeaderThatIsNotKeptEndsIt() {
    DurableLog.SaveSnapshot<LogEvent> keep = keep(replicator.tell(chunk(CHUNK)));

    keep.replyTo().tell(new DurableLog.Done(keep.ticket()));
    keep.replyTo()
        .tell(new DurableLog.SnapshotFailed(keep.ticket(), new IOException("no space left")));

    replicator.expectLogFailed();
    replicator.expectEnd();
  }

  @Test
  void theEdgeHearsOfTheEndAlsoWhileTheNodeStops() {
    replicator.ref.tell(new ShardReplica.Settle(replicator.anyone()));

    replicator.ref.tell(new Replicator.Suspend());

    replicator.expectEnd();
  }

  @ParameterizedTest
  @CsvSource({"5, 100, true", "3, 100, false", "5, 600, false"})
  void stopSavesASnapshotInPlaceOfALongLogIfThereIsTime(int logMib, long dataMib, boolean saves) {
    Entry large =
        new Entry(1, 1, 0, new Payload.Commands(List.of(LoneReplicator.burst(logMib << 20))));
    var append = new Message.Append(1, 0, 0, List.of(large), 1, 10, 0, 0);
    done(appends(replicator.tell(replicator.from(Stage.OTHER, append))).getFirst());
    replicator.memory.share(0).changed(dataMib << 20);

    replicator.ref.tell(new ShardReplica.Settle(replicator.anyone()));

    if (saves) {
      ((Store.Capture) replicator.nextAtHome()).replyTo().tell(snapshotAt(1));
      DurableLog.SaveSnapshot<LogEvent> keep = keep(List.of(replicator.nextAtHome()));
      assertThat(keep.snapshot().chunks().isAwaited()).isTrue();
      keep.replyTo().tell(new DurableLog.Done(keep.ticket()));
      keep.replyTo().tell(new DurableLog.SnapshotSaved(keep.ticket()));
    }
    assertThat(replicator.nextAtHome()).isEqualTo(new ShardReplica.Settled(0));
  }

  @Test
  void stopDoesNotWaitForAReplicaThatHasFailed() {
    TestProbe<ShardReplica.Settled> stop = KIT.createTestProbe();
    assertThat(appends(replicator.tell(append(1)))).as("unconfirmed").hasSize(1);
    replicator.ref.tell(new ShardReplica.Settle(stop.getRef()));

    replicator.ref.tell(new Replicator.Suspend());

    stop.expectMessageClass(ShardReplica.Settled.class);
  }

  @Test
  void aDamagedChunkIsAsGoodAsLost() {
    byte[] damaged = CHUNK.array().clone();
    damaged[damaged.length - 1]++;

    assertThat(replicator.tell(chunk(Bytes.wrap(damaged)))).isEmpty();

    assertThat(only(Store.Install.class, replicator.tell(chunk(CHUNK)))).hasSize(1);
  }

  @Test
  void bytesThatWaitForTheOwnDiskCountAgainstTheLimit() {
    done(appends(replicator.tell(new Replicator.BeginTerm(0, false))).getFirst());
    List<Object> heard =
        replicator.tell(new Replicator.BecomeLeader(1, List.of(Stage.OTHER.id()), List.of()));
    DurableLog.Append<LogEvent> noOp = appends(heard).getFirst();
    assertThat(only(RejectedBurst.class, replicator.tell(replicator.write(1, 600)))).isEmpty();
    // committed without this disk, which has not even begun with it
    heard =
        replicator.tell(
            replicator.from(Stage.OTHER, new Message.Appended(1, 2, 0)),
            replicator.from(Stage.THIRD, new Message.Appended(1, 2, 0)));
    assertThat(only(Store.Apply.class, heard)).isNotEmpty();

    assertThat(only(RejectedBurst.class, replicator.tell(replicator.write(2, 600))))
        .containsExactly(new RejectedBurst(0, 2, new RejectedBurst.Reason.Busy()));

    done(noOp);
    assertThat(only(RejectedBurst.class, replicator.tell(replicator.write(3, 600)))).isEmpty();
  }
}
