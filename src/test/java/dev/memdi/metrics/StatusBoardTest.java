package dev.memdi.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.admin.ShardState;
import dev.memdi.api.Burst;
import dev.memdi.api.Bytes;
import dev.memdi.api.Clock;
import dev.memdi.api.Durability;
import dev.memdi.api.EngineUsage;
import dev.memdi.api.Finding;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.NodeId;
import dev.memdi.api.NodeUsage;
import dev.memdi.api.Operation;
import dev.memdi.api.Status;
import dev.memdi.api.codec.BurstEncoder;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.config.ClusterSettings;
import dev.memdi.durable.IncompleteLogException;
import dev.memdi.durable.LogHealth;
import dev.memdi.durable.disk.RecoveryProgress;
import dev.memdi.durable.disk.RecoveryProgress.Phase;
import dev.memdi.engine.SimEngine;
import dev.memdi.placement.core.Space;
import dev.memdi.raft.core.Input;
import dev.memdi.raft.core.Inputs;
import dev.memdi.raft.core.Message;
import dev.memdi.raft.core.Parameters;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.SafetyRules;
import dev.memdi.raft.core.StepResult;
import dev.memdi.raft.core.log.Configuration;
import dev.memdi.raft.core.log.Log;
import dev.memdi.raft.core.log.Member;
import dev.memdi.raft.core.log.MembershipChange;
import dev.memdi.raft.core.log.Peer;
import dev.memdi.store.CommittedEntry;
import dev.memdi.store.StateMachine;
import dev.memdi.store.StateMachines;
import dev.memdi.store.StoreListener;
import dev.memdi.store.StoreRules;
import dev.memdi.store.capacity.DataMemory;
import dev.memdi.store.transaction.BatchId;
import dev.memdi.store.transaction.CommitMessage;
import dev.memdi.store.transaction.TransactionCodec;
import dev.memdi.table.MemoryTable;
import dev.memdi.table.layered.Delta;
import dev.memdi.table.layered.FlushRules;
import dev.memdi.table.layered.LayeredTable;
import dev.memdi.table.layered.ReplicaStores;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class StatusBoardTest {
  private static final NodeId SELF = new NodeId("n1", 7);
  private static final NodeId OTHER = new NodeId("n2", 8);
  private static final Peer SELF_PEER = new Peer(SELF, "n1:1");
  private static final Peer OTHER_PEER = new Peer(OTHER, "n2:1");
  private static final Configuration BOTH =
      Configuration.of(List.of(Member.voter(SELF_PEER), Member.voter(OTHER_PEER)));
  private static final Parameters PARAMETERS =
      new Parameters(
          100_000_000, 0.01, true, 200_000_000, 150_000_000, 400, 800, 2, 3, false, false);
  private static final ClusterSettings TWO_SHARDS =
      new ClusterSettings(
          "127.0.0.1",
          1,
          List.of(),
          3,
          3,
          Keyspaces.single(2, Durability.MEMORY),
          List.of(),
          Duration.ofSeconds(2),
          ClusterSettings.Leaders.AUTO,
          new ClusterSettings.Link(true, 0, 16 << 20),
          new ClusterSettings.Discovery(List.of(), "", Optional.empty(), true, false, ""),
          List.of());

  private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
  private final TestClock clock = new TestClock();
  private final DataMemory memory = new DataMemory(1_000_000);
  private final StatusBoard board = new StatusBoard(SELF, "1.2", TWO_SHARDS, memory, clock, meters);
  private RaftCore core = blank(Configuration.of(List.of(Member.voter(SELF_PEER))));

  private static final class TestClock implements Clock {
    private long nanos = 5;

    @Override
    public long nanos() {
      return nanos;
    }

    @Override
    public long epochMillis() {
      return 0;
    }
  }

  private static RaftCore blank(Configuration configuration) {
    return RaftCore.blank(SELF, PARAMETERS, SafetyRules.RAFT, configuration, 0, 1_000);
  }

  /** One step of shard 1's replica, and whatever it has to make durable. */
  private void step(Input input) {
    StepResult step = core.step(clock.nanos, input);
    board.stepped(1, core, input, step);
    core = step.next();
  }

  @Test
  void replicaReplaysUntilItHasAppliedTheLongLogThatItStartedWith() {
    StateMachine state = new StateMachine(1, 0, StoreRules.SOUND, new MemoryTable());
    lead();
    step(new Input.Propose(List.of(new Burst(1, Bytes.wrap(new byte[2 << 20])))));
    assertThat(board.isBehind(1)).as("with a log that has grown since the start").isFalse();

    board.suspended(1, new IOException("the disk is full"));
    step(new Input.Heartbeat());
    assertThat(board.isBehind(1)).isTrue();

    for (long index = 1; index <= 2; index++) {
      assertThat(board.isBehind(1)).isTrue();
      state.apply(index, 0, List.of(), StateMachines.NOBODY);
      board.storeListener(1).applied(index, index, state);
    }
    assertThat(board.isBehind(1)).isFalse();
  }

  @Test
  void startShowsTheReplicaThatIsFurthestBehind() {
    RecoveryProgress first = new RecoveryProgress("shard 0");
    RecoveryProgress second = new RecoveryProgress("shard 1");
    board.recovering(0, first);
    board.recovering(1, second);
    assertThat(board.node().readiness()).startsWith("opening the log of shard ");
    assertThat(board.findings().current()).as("as when a keyspace is created").isEmpty();

    first.at(Phase.LOADING, 1, 10);
    second.at(Phase.READING, 5, 10);
    assertThat(board.node().readiness())
        .isEqualTo("reading the log of shard 1: 50 % (the slowest of 2)");

    lead();
    first.at(Phase.LOADING, 10, 10);
    String last = "loading the snapshot of shard 0: 99 %";
    assertThat(board.node().readiness()).isEqualTo(last);
    assertThat(board.findings().current())
        .containsExactly(new Finding(Finding.Kind.REPLAYING, last));

    board.recovered(0);
    assertThat(board.progress()).as("before its first step").isEmpty();
    assertThat(board.hasJustRecovered(0)).isTrue();

    board.recovering(0, first);
    board.failed(0, new IllegalStateException());
    assertThat(board.node().readiness()).contains("has failed");
  }

  @Test
  void replayIsMeasuredInBytes() {
    List<Burst> small = List.of(new Burst(1, Bytes.wrap(new byte[1 << 20])));
    lead();
    step(new Input.Propose(small));
    step(new Input.Persisted(core.log().lastIndex(), 1, 1));
    step(new Input.Propose(List.of(new Burst(1, Bytes.wrap(new byte[2 << 20])))));
    board.suspended(1, new IncompleteLogException("restarted", new IllegalStateException()));
    step(new Input.Heartbeat());
    assertThat(board.progress()).isEmpty();

    board.storeListener(1).appliedEntry(CommittedEntry.of(2, 0, small));

    assertThat(board.progress()).contains("replaying the log of shard 1: 33 %");
  }

  private void receive(long index, int chunk, int chunks) {
    Log.Base base = new Log.Base(index, 1, 0, BOTH);
    step(
        new Input.Received(
            OTHER, new Message.SnapshotChunk(1, base, chunk, chunks, Bytes.EMPTY, 0, 0)));
  }

  /** Under load, each node may lag in some shard, and a load balancer would then have none. */
  @Test
  void voterThatHasCaughtUpOnceStaysReadyWhileASnapshotArrives() {
    core = blank(BOTH);
    receive(100, 0, 1);

    receive(200, 0, 4);

    assertThat(board.isBehind(1)).isFalse();
  }

  @Test
  void transferOfALostLeaderIsNoProgress() {
    core = blank(BOTH);
    receive(100, 0, 4);

    board.leaderMissing(1, Optional.of("n2 is silent"));

    assertThat(board.progress()).isEmpty();
  }

  @Test
  void progressOfOneReplicaHidesNoFailureOfAnother() {
    board.recovering(1, new RecoveryProgress("shard 1"));

    board.failed(0, new IllegalStateException());

    assertThat(board.node().readiness()).contains("shard 0 has failed");
  }

  @Test
  void startingVoterIsBehindWhileASnapshotArrives() {
    core = blank(BOTH);
    for (int chunk = 0; chunk < 4; chunk++) {
      assertThat(board.isBehind(1)).isEqualTo(chunk > 0);
      assertThat(board.progress().orElse(""))
          .isEqualTo(chunk == 0 ? "" : "receiving a snapshot of shard 1: " + 25 * chunk + " %");
      receive(100, chunk, 4);
    }
    assertThat(board.isBehind(1)).isFalse();
    assertThat(board.progress()).isEmpty();
  }

  @Test
  void onlyTheServingGenerationCountsForReadinessAndProblems() {
    Keyspace old = TWO_SHARDS.keyspaces().byDefault();
    Keyspace next = new ShardGeneration(1024, 1).applyTo(old);
    board.created(next);
    board.shardStates().set(next, ShardState.SERVING);
    board.shardStates().set(old, ShardState.STANDBY);
    board.leaderMissing(0, Optional.of("its voters have restarted"));
    board.stepped(1024, core, new Input.Heartbeat(), core.step(clock.nanos, new Input.Heartbeat()));
    assertThat(board.node().readiness()).isEqualTo("shard 1024 has no leader");

    lead();
    board.stepped(1024, core, new Input.Heartbeat(), core.step(clock.nanos, new Input.Heartbeat()));
    assertThat(board.node().ready()).isTrue();
    assertThat(problems()).isEmpty();

    board.shardStates().set(old, ShardState.DROPPED);
    board.dropped(old);
    assertThat(board.node().ready()).isTrue();
    assertThat(meters.getMeters()).noneMatch(meter -> "0".equals(meter.getId().getTag("shard")));

    board.failed(1024, new IllegalStateException());
    assertThat(board.node().readiness()).contains("shard 1024 has failed");
  }

  private List<Finding.Kind> problems() {
    return board.findings().current().stream().map(Finding::kind).toList();
  }

  @Test
  void lockThatOneBatchHoldsForLongWithoutWorkIsAProblem() {
    StateMachine state = new StateMachine(1, 0, StoreRules.SOUND, new MemoryTable());
    lead();
    apply(state, new CommitMessage.Lock(new BatchId(0, 1, 1), List.of(), true));
    clock.nanos += Duration.ofSeconds(9).toNanos();
    apply(state, new CommitMessage.Lock(new BatchId(0, 1, 2), List.of(), true));
    clock.nanos += Duration.ofSeconds(9).toNanos();
    apply(state, new CommitMessage.Lock(new BatchId(0, 1, 2), List.of(), true));
    assertThat(problems()).isEmpty();

    clock.nanos += Duration.ofSeconds(2).toNanos();
    assertThat(problems()).as("the batch has renewed its lock").isEmpty();
    clock.nanos += Duration.ofSeconds(9).toNanos();
    assertThat(problems()).containsExactly(Finding.Kind.LOCK_HELD);
    assertThat(board.findings().current().getFirst().text()).contains("it needs shard 0");
    assertThat(meters.get("memdi.store.lock.seconds").tag("shard", "1").gauge().value())
        .isEqualTo(20);

    apply(state, new CommitMessage.Release(new BatchId(0, 1, 2), Optional.empty()));
    assertThat(problems()).isEmpty();
  }

  private void apply(StateMachine state, CommitMessage message) {
    long index = state.appliedIndex() + 1;
    BurstEncoder burst = new BurstEncoder(1);
    burst.add(index, TransactionCodec.operation(message));
    state.apply(index, 0, List.of(burst.build(index)), StateMachines.NOBODY);
    board.storeListener(1).applied(index, index, state);
  }

  @Test
  void failedLogStaysAProblemBetweenItsAttempts() {
    board.suspended(1, new IOException("the disk is full"));
    clock.nanos += LogHealth.AFTER_FAILURE.toNanos();
    assertThat(problems()).containsExactly(Finding.Kind.LOG_FAILED);

    board.suspended(1, new IOException("the disk is full"));
    lead();
    assertThat(problems()).containsExactly(Finding.Kind.LOG_FAILED);
    assertThat(board.hasFailingDisk()).isTrue();

    clock.nanos += LogHealth.AFTER_FAILURE.toNanos();
    assertThat(problems()).isEmpty();
    assertThat(board.hasFailingDisk()).isFalse();
  }

  @Test
  void failedReplicaAndMissingLeadersAreProblems() {
    board.failed(0, new IllegalStateException());
    board.leaderMissing(1, Optional.of("b is silent"));
    board.leaderMissing(Keyspaces.SYSTEM_SHARD, Optional.of("b is silent"));

    assertThat(problems())
        .containsExactly(
            Finding.Kind.NO_LEADER, Finding.Kind.REPLICA_FAILED, Finding.Kind.NO_CATALOG);
  }

  private void lead() {
    step(new Input.BeginTerm(0, false));
    step(Inputs.becomeLeader(1, List.of(SELF)));
    step(new Input.Persisted(core.log().lastIndex(), 1, 1));
  }

  private double counter(String name) {
    return meters.get(name).tag("shard", "1").counter().count();
  }

  private double gauge(String name) {
    return meters.get(name).tag("shard", "1").gauge().value();
  }

  @Test
  void onlyALeaderReportsTheSizeOfItsShard() {
    NodeUsage usage = board.usage();
    assertThat(usage.memory()).isEqualTo(new Status.Memory(0, 1_000_000));
    assertThat(usage.leads()).isEmpty();

    lead();

    assertThat(board.usage().leads()).containsExactly(new NodeUsage.ShardSize(1, 0, 0));
  }

  @Test
  void ofWhatItHasNotSeenItSaysThatItIsUnborn() {
    Status.Replica replica = board.replica(0).orElseThrow();

    assertThat(replica.role()).isEqualTo(Status.Role.UNBORN);
    assertThat(replica.leader()).isEmpty();
    assertThat(replica.peers()).isEmpty();
    assertThat(gauge("memdi.raft.role")).isZero();
  }

  /** A node that was removed and started again is ready when the others have all replicas. */
  @Test
  void replicaThatWasDiscardedIsUnborn() {
    StateMachine state = new StateMachine(1, 1 << 10, StoreRules.SOUND, new MemoryTable());
    state.apply(1, 1_000, List.of(BurstEncoder.expire(5)), StateMachines.NOBODY);
    lead();
    board.storeListener(1).applied(1, 1, state);

    board.blank(1);

    Status.Replica replica = board.replica(1).orElseThrow();
    assertThat(replica.role()).isEqualTo(Status.Role.UNBORN);
    assertThat(replica.appliedIndex()).isZero();
    assertThat(gauge("memdi.raft.term")).isZero();
  }

  @Test
  void aDamagedLogIsToldOfUntilItIsDisposedOf() {
    lead();
    board.quarantined(1, Optional.of("data/damaged-x"));

    assertThat(board.replica(1).orElseThrow().recall()).isEqualTo(Status.Recall.DAMAGED);
    assertThat(gauge("memdi.raft.set.aside")).isEqualTo(1);

    board.quarantined(0, Optional.of("data/damaged-y"));
    assertThat(board.node().readiness()).endsWith("; its damaged log is in quarantine");

    board.quarantined(1, Optional.empty());
    assertThat(board.replica(1).orElseThrow().recall()).isEqualTo(Status.Recall.COMPLETE);
    assertThat(gauge("memdi.raft.set.aside")).isZero();
  }

  @Test
  void reportsWhatAReplicaWithoutALeaderWaitsFor() {
    board.leaderMissing(1, Optional.of("no answer from n2"));
    assertThat(board.leaderMissing(1)).contains("no answer from n2");
    assertThat(board.leaderMissing(0)).isEmpty();
    assertThat(gauge("memdi.raft.leader.missing")).isEqualTo(1);

    board.leaderMissing(1, Optional.empty());
    assertThat(gauge("memdi.raft.leader.missing")).isZero();
  }

  @Test
  void reportsWhyALogCannotBeUsedUntilItsReplicaHasALeader() {
    board.suspended(1, new IllegalStateException(new IOException("No space left on device")));
    board.blank(1);
    step(new Input.BeginTerm(0, false));

    assertThat(board.logFailure())
        .contains("the log of shard 1 can't be used: No space left on device");

    step(Inputs.becomeLeader(1, List.of(SELF)));

    assertThat(board.logFailure()).isEmpty();
  }

  /** The others heal it: if it waits, it waits for them. */
  @Test
  void damagedLogIsNoReasonToWait() {
    board.suspended(1, new IncompleteLogException("a gap", new IOException("a gap")));

    assertThat(board.logFailure()).isEmpty();
  }

  @Test
  void tellsOfTheNode() {
    clock.nanos += 3_000_000_000L;

    Status.Node node = board.node();

    assertThat(node.id()).isEqualTo(SELF);
    assertThat(node.version()).isEqualTo("1.2");
    assertThat(node.uptime()).isEqualTo(Duration.ofSeconds(3));
    assertThat(node.replicas()).extracting(Status.Replica::shard).containsExactly(0, 1);
    assertThat(node.ready()).isFalse();
    assertThat(node.readiness()).isEqualTo("waiting for 2 more nodes (expect=3)");
  }

  @Test
  void lagLeavesOutSkippedIndices() {
    step(new Input.BeginTerm(0, false));
    step(new Input.BecomeLeader(1, List.of(SELF), List.of(), 1L << 50));
    step(new Input.Persisted(core.log().lastIndex(), 1, 1));
    step(new Input.Change(new MembershipChange.AddLearner(OTHER_PEER)));
    assertThat(board.replica(1).orElseThrow().peers().getLast().lag()).contains(2L);

    step(new Input.SkipTo(1L << 51));
    assertThat(board.replica(1).orElseThrow().peers().getLast().lag()).contains(3L);
  }

  @Test
  void lagCountsTheWritesBeforeASkipAlsoWhenTheyAreCompacted() {
    step(new Input.BeginTerm(0, false));
    step(new Input.BecomeLeader(1, List.of(SELF), List.of(), 1L << 50));
    step(new Input.Propose(List.of(new Burst(500_000, Bytes.utf8("writes")))));
    step(new Input.Persisted(core.log().lastIndex(), 1, 1));
    step(new Input.Compact(core.log().lastIndex()));
    step(new Input.Change(new MembershipChange.AddLearner(OTHER_PEER)));

    for (int skips = 1; skips <= 2 * SkippedIndices.MAX; skips++) {
      step(new Input.SkipTo(core.log().lastIndex() + 1_000_000));
      assertThat(board.replica(1).orElseThrow().peers().getLast().lag()).contains(500_002L + skips);
    }
  }

  @Test
  void aLeaderKnowsHowFarItsMembersAre() {
    lead();
    step(new Input.Change(new MembershipChange.AddLearner(OTHER_PEER)));

    Status.Replica replica = board.replica(1).orElseThrow();

    assertThat(replica.role()).isEqualTo(Status.Role.LEADER);
    assertThat(replica.term()).isEqualTo(1);
    assertThat(replica.votedFor()).contains(SELF);
    assertThat(replica.leader()).contains(SELF);
    assertThat(replica.lastIndex()).isEqualTo(2);
    assertThat(replica.peers())
        .containsExactly(
            new Status.Peer(SELF, true, Optional.of(0L)),
            new Status.Peer(OTHER, false, Optional.of(2L)));
  }

  @Test
  void aMemberWithoutVoteIsALearnerAndWhoIsNoMemberIsUnborn() {
    core = blank(Configuration.of(List.of(Member.learner(SELF_PEER), Member.voter(OTHER_PEER))));
    step(new Input.TermSeen(4));
    assertThat(board.replica(1).orElseThrow().role()).isEqualTo(Status.Role.LEARNER);

    core = blank(Configuration.NONE);
    step(new Input.TermSeen(5));
    assertThat(board.replica(1).orElseThrow().role()).isEqualTo(Status.Role.UNBORN);
  }

  @Test
  void aShardThatServesBeforeItsReplicaReportsHasNotFailed() {
    Keyspace initial = board.keyspaceOf(0).orElseThrow();
    board.shardStates().set(new ShardGeneration(1024, 1).applyTo(initial), ShardState.SERVING);

    assertThat(board.node().readiness()).isEqualTo("starting the replica of shard 1024");
  }

  @Test
  void aFailedReplicaIsNoneAndTheNodeSaysSo() {
    lead();
    board.failed(1, new IllegalStateException("broken"));

    assertThat(board.replica(1)).isEmpty();
    assertThat(board.findings().current())
        .anyMatch(finding -> finding.kind() == Finding.Kind.REPLICA_FAILED);
    assertThat(board.node().replicas()).hasSize(1);
    assertThat(board.node().readiness())
        .isEqualTo("the replica of shard 1 has failed: restart the node");
    assertThat(gauge("memdi.raft.failed")).isEqualTo(1);
  }

  @Test
  void showsWhatTheStoreHasApplied() {
    StateMachine state = new StateMachine(1, 1 << 10, StoreRules.SOUND, new MemoryTable());
    state.apply(1, 1_000, List.of(BurstEncoder.expire(5)), StateMachines.NOBODY);

    board.storeListener(1).applied(1, 1, state);

    assertThat(board.replica(1).orElseThrow().appliedIndex()).isEqualTo(1);
    assertThat(gauge("memdi.raft.applied.index")).isEqualTo(1);
    assertThat(gauge("memdi.store.keys")).isZero();
  }

  @Test
  void aShardInMemoryHasNoPersistedIndex() {
    assertThat(meters.find("memdi.raft.persisted.index").tag("shard", "1").gauges()).isEmpty();
  }

  @Test
  void replicaInAnEngineCountsWithItsDeltaInMemoryAndWithItsStoresOnDisk() {
    SimEngine engine = new SimEngine(new SplittableRandom(1));
    ReplicaStores stores = new ReplicaStores("sim", engine, "r", () -> 1, FlushRules.SOUND);
    memory.share(1).storedIn(stores);
    StateMachine state = new StateMachine(1, 0, StoreRules.SOUND, new LayeredTable(stores));
    BurstEncoder writes = new BurstEncoder(1);
    writes.add(1, Operation.Set.of(Key.utf8("k"), Bytes.wrap(new byte[1000])));
    state.apply(1, 1_000, List.of(writes.build(1)), StateMachines.NOBODY);
    StoreListener listener = board.storeListener(1);
    listener.answering(state);
    assertThat(memory.used()).isGreaterThan(1000);

    Delta delta = state.capture(1 << 10).delta().orElseThrow();
    delta.flush();
    state.flushed(delta);
    listener.flushed(state);
    board.measured(7, 8, 9);

    long disk = stores.diskBytes();
    assertThat(disk).isGreaterThan(1000);
    assertThat(memory.used()).isZero();
    assertThat(board.placement().used()).isEqualTo(new Space(0, disk));
    var stored = new EngineUsage.Stored("default", "sim", disk);
    assertThat(board.engine())
        .contains(new EngineUsage(SELF.name(), 7, disk, 8, 9, false, List.of(stored)));
    assertThat(meters.get("memdi.engine.disk.bytes").tag("keyspace", "default").gauge().value())
        .isEqualTo(disk);
    assertThat(meters.get("memdi.engine.memory.bytes").gauge().value()).isEqualTo(7);
  }

  @Test
  void addsUpWhatTheDataOfAllShardsTakesBeforeTheAnswers() {
    StateMachine state = new StateMachine(1, 1 << 10, StoreRules.SOUND, new MemoryTable());
    BurstEncoder writes = new BurstEncoder(1);
    writes.add(1, Operation.Set.of(Key.utf8("k"), Bytes.wrap(new byte[1000])));
    state.apply(1, 1_000, List.of(writes.build(1)), StateMachines.NOBODY);

    board.storeListener(0).answering(state);
    board.storeListener(1).answering(state);
    board.storeListener(1).answering(state);
    assertThat(board.node().memory())
        .isEqualTo(new Status.Memory(2 * state.footprint(), 1_000_000));
    assertThat(meters.get("memdi.memory.used.bytes").gauge().value())
        .isEqualTo(2 * state.footprint());

    board.blank(0);
    assertThat(board.node().memory().used()).isEqualTo(state.footprint());
  }

  @Test
  void aReadThatWaitsForAnOfferIsStillByLease() {
    core = blank(Configuration.of(List.of(Member.voter(SELF_PEER), Member.voter(OTHER_PEER))));
    step(new Input.BeginTerm(0, false));
    step(Inputs.becomeLeader(1, List.of(OTHER)));
    step(new Input.Propose(List.of(BurstEncoder.expire(5)), List.of(OTHER), false, List.of()));
    step(new Input.Persisted(2, 1, 1));
    step(Inputs.read(1)); // before the lease
    step(new Input.Received(OTHER, new Message.Appended(1, 1, clock.nanos())));
    step(Inputs.read(2));
    step(new Input.Received(OTHER, new Message.Appended(1, 2, clock.nanos())));

    for (String by : List.of("lease", "index")) {
      assertThat(meters.get("memdi.raft.reads").tags("shard", "1", "by", by).counter().count())
          .as(by)
          .isEqualTo(1);
    }
  }

  @Test
  void countsWhatALeaderDoes() {
    lead();
    Burst burst = BurstEncoder.expire(5);
    step(new Input.Propose(List.of(burst, burst)));
    step(new Input.Persisted(core.log().lastIndex(), 1, 1));
    step(Inputs.read(1));

    assertThat(gauge("memdi.raft.role")).isEqualTo(4);
    assertThat(gauge("memdi.raft.term")).isEqualTo(1);
    assertThat(gauge("memdi.raft.commit.index")).isEqualTo(3);
    assertThat(gauge("memdi.raft.log.bytes")).isEqualTo(core.log().bytes());
    assertThat(counter("memdi.raft.elections")).isEqualTo(1);
    assertThat(counter("memdi.raft.leadership.changes")).isEqualTo(1);
    assertThat(counter("memdi.raft.proposals")).isEqualTo(2);
    assertThat(meters.get("memdi.raft.reads").tags("shard", "1", "by", "lease").counter().count())
        .isEqualTo(1);

    step(new Input.TermSeen(9));

    assertThat(counter("memdi.raft.leadership.changes")).isEqualTo(2);
  }

  @Test
  void prometheusSeesTheDocumentedNames() {
    PrometheusMeterRegistry prometheus = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    new StatusBoard(SELF, "1.2", TWO_SHARDS, memory, clock, prometheus);

    assertThat(prometheus.scrape())
        .contains(
            "memdi_raft_role{keyspace=\"default\",shard=\"0\"}",
            "memdi_raft_commit_index{keyspace=\"default\",shard=\"1\"}",
            "memdi_raft_leadership_changes_total{keyspace=\"default\",shard=\"1\"}",
            "memdi_raft_lost_writes_total{keyspace=\"default\",shard=\"0\"}",
            "memdi_raft_reads_total{by=\"index\",keyspace=\"default\",shard=\"0\"}",
            "memdi_memory_used_bytes ",
            "memdi_memory_limit_bytes ",
            "memdi_store_bytes{keyspace=\"default\",shard=\"0\"}");
  }
}
