package dev.memdi.leaderless.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Key;
import dev.memdi.durable.DurableLog;
import dev.memdi.durable.journal.RetainedSegments;
import dev.memdi.engine.SimEngine;
import dev.memdi.leaderless.core.LeaderlessRules;
import dev.memdi.leaderless.core.PartitionState;
import dev.memdi.leaderless.core.StoredChange;
import dev.memdi.leaderless.core.StoredChange.Complete;
import dev.memdi.leaderless.core.TestValues;
import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.core.version.Version;
import dev.memdi.leaderless.data.PublishedKeys;
import dev.memdi.leaderless.data.VersionTable;
import dev.memdi.memory.Accounts;
import dev.memdi.table.layered.FlushRules;
import dev.memdi.table.layered.ReplicaStores;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.junit.jupiter.api.Test;

/** The test plays the durable log: it takes each command, and decides on the reply. */
class PartitionLogTest {
  private static final Complete COMPLETE = Complete.FROM_THE_START;
  private static final PartitionLogMessage LOST = new PartitionLogMessage.Lost();
  private static final PartitionLogMessage CONTINUE = new PartitionLogMessage.Continue();

  private record Sent(long ticket, List<StoredChange> changes) {}

  private final TestInbox<DurableLog.Command<PartitionEvent>> durable = TestInbox.create();
  private final List<Runnable> flushes = new ArrayList<>();
  private long logBytes = Long.MAX_VALUE;
  private PartitionState state;
  private PartitionLog log;

  private void start(Optional<ReplicaStores> stores, boolean isSync) {
    var table = new VersionTable((_, _, _) -> {}, new PublishedKeys(), stores);
    state = new PartitionState(1, () -> 1 << 20, table, LeaderlessRules.SOUND);
    log =
        new PartitionLog(
            new PartitionStorage("p", new DurableLog.Plugins("", ""), isSync, () -> logBytes),
            state,
            new RetainedSegments(),
            TestInbox.<DurableLog.Reply>create().getRef(),
            TestInbox.create().getRef(),
            stores
                .map(present -> new PartitionStorage.InEngine(table, present, () -> 0, () -> false))
                .map(engine -> new PartitionFlusher(engine, flushes::add, done -> log.on(done))),
            new LogMemory(Accounts.ample(), table));
    log.begin(opened(Complete.NOT, false));
  }

  private void startInHeap(boolean isSync) {
    start(Optional.empty(), isSync);
  }

  /** A snapshot is due after each write. */
  private void startInEngine() {
    var random = new SplittableRandom(1);
    var engine = new SimEngine(random.split());
    start(
        Optional.of(new ReplicaStores("sim", engine, "p", random::nextLong, FlushRules.SOUND)),
        false);
  }

  private PartitionLogMessage.Opened opened(Complete recorded, boolean replacesDamaged) {
    var found = new DurableLog.Recovered<>(new StoredPartition(), Optional.empty());
    return new PartitionLogMessage.Opened(durable.getRef(), found, recorded, replacesDamaged);
  }

  private void reopen(Complete recorded, boolean replacesDamaged) {
    log.on(LOST);
    log.on(opened(recorded, replacesDamaged));
    log.write(COMPLETE, false);
  }

  private void set(String name) {
    Key key = Key.utf8(name);
    DotSet dot = DotSet.of(TestValues.set(state, key, 1, Version.NO_DEADLINE, key.bytes()));
    log.unsaved().add(Map.of(key, dot));
    log.write(COMPLETE, false);
  }

  private Sent append() {
    var sent = (DurableLog.Append<PartitionEvent>) onlyCommand();
    return new Sent(sent.ticket(), sent.changes().stream().map(PartitionEvent::change).toList());
  }

  private Sent snapshot() {
    var sent = (DurableLog.SaveSnapshot<PartitionEvent>) onlyCommand();
    return new Sent(sent.ticket(), sent.changes().stream().map(PartitionEvent::change).toList());
  }

  private DurableLog.Command<PartitionEvent> onlyCommand() {
    List<DurableLog.Command<PartitionEvent>> all = durable.getAllReceived();
    assertThat(all).hasSize(1);
    return all.getFirst();
  }

  private static PartitionLogMessage done(Sent batch) {
    return new PartitionLogMessage.Replied(new DurableLog.Done(batch.ticket()));
  }

  private static PartitionLogMessage saved(Sent batch) {
    return new PartitionLogMessage.Replied(new DurableLog.SnapshotSaved(batch.ticket()));
  }

  private static PartitionLogMessage failed(Sent batch) {
    return new PartitionLogMessage.Replied(
        new DurableLog.SnapshotFailed(batch.ticket(), new IOException("no space")));
  }

  private void save(Sent batch) {
    log.on(done(batch));
    log.on(saved(batch));
  }

  /** Only the heap has the write, and the first snapshot waits for its replies. */
  private Sent beginSalvage() {
    startInEngine();
    log.on(LOST);
    set("a");
    assertThat(log.salvage(CONTINUE)).isFalse();
    assertThat(log.salvage(opened(Complete.NOT, false))).isFalse();
    return snapshot();
  }

  @Test
  void lateConfirmationOfAFailedLogConfirmsNoOtherBatch() {
    startInHeap(true);
    set("a");
    Sent first = append();
    set("b");
    reopen(Complete.NOT, false);
    Sent second = append();
    assertThat(second.changes()).contains(first.changes().getFirst());

    assertThat(log.on(done(first))).isFalse();
    assertThat(log.onDisk()).isEqualTo(DotSet.NONE);

    assertThat(log.on(done(second))).isTrue();
    assertThat(log.onDisk()).isEqualTo(state.versionVector());
  }

  @Test
  void logThatReplacesADamagedOneHasNothingUntilItsOwnSnapshotIsSaved() {
    startInHeap(true);
    logBytes = 0;
    set("a");
    log.on(done(append()));
    set("b");
    Sent ofDamaged = snapshot();
    log.on(done(ofDamaged));
    logBytes = Long.MAX_VALUE;

    reopen(Complete.NOT, true);
    Sent own = snapshot();
    log.on(done(own));
    log.on(saved(ofDamaged));
    assertThat(log.onDisk()).isEqualTo(DotSet.NONE);
    assertThat(own.changes()).doesNotContain(COMPLETE);

    log.on(saved(own));
    assertThat(log.onDisk()).isEqualTo(state.versionVector());
    log.write(COMPLETE, false);
    assertThat(append().changes()).containsExactly(COMPLETE);
  }

  /** After a crash before the snapshot, the replica would count in quorums without its data. */
  @Test
  void failedBatchDoesNotMarkTheSuccessorOfADamagedLogAsComplete() {
    startInHeap(true);
    set("a");
    log.on(done(append()));
    Complete inNextEpoch = new Complete(true, 2);
    log.write(inNextEpoch, false);
    assertThat(append().changes()).containsExactly(inNextEpoch);

    reopen(Complete.NOT, true);

    assertThat(snapshot().changes()).containsExactly(Complete.NOT);
  }

  @Test
  void asyncLogThatHasFailedMayLackWhatItHasConfirmed() {
    startInHeap(false);
    set("a");
    log.on(done(append()));
    assertThat(log.onDisk()).isEqualTo(DotSet.NONE);

    reopen(Complete.NOT, false);
    Sent batch = snapshot();
    log.on(done(batch));
    assertThat(log.shutDown(COMPLETE)).isFalse();

    assertThat(append().changes()).doesNotContain(COMPLETE);
  }

  /** If its changes no longer counted, a rewrite of the log could delete them. */
  @Test
  void failedSnapshotIsStillDueAfterThePause() {
    startInHeap(true);
    logBytes = 0;
    set("a");
    log.on(done(append()));
    log.write(COMPLETE, false);
    Sent batch = snapshot();
    log.on(done(batch));
    log.on(failed(batch));
    log.write(COMPLETE, false);
    assertThat(durable.hasMessages()).isFalse();

    log.on(CONTINUE);
    log.write(COMPLETE, false);

    assertThat(snapshot().ticket()).isNotEqualTo(batch.ticket());
  }

  /** A reset would take the reply to an earlier snapshot, or its flush, for its own. */
  @Test
  void logIsIdleOnlyIfItIsOpenAndNoBatchSnapshotOrFlushIsInFlight() {
    startInEngine();
    log.write(COMPLETE, false);
    assertThat(log.isIdle()).isTrue();
    set("a");
    Sent batch = snapshot();
    log.on(done(batch));
    assertThat(log.isIdle()).as("during the snapshot").isFalse();
    log.on(saved(batch));
    assertThat(log.isIdle()).as("during the flush").isFalse();
    set("b");
    Sent next = append();
    flushes.removeFirst().run();
    assertThat(log.isIdle()).as("during a batch").isFalse();
    log.on(done(next));
    assertThat(log.isIdle()).isTrue();

    log.on(LOST);
    assertThat(log.isIdle()).isFalse();
  }

  @Test
  void salvageEndsOnlyWhenItsSnapshotIsSaved() {
    Sent batch = beginSalvage();

    assertThat(log.salvage(done(batch))).isFalse();
    assertThat(durable.hasMessages()).isFalse();

    assertThat(log.salvage(saved(batch))).isTrue();
  }

  @Test
  void salvageTriesAgainAfterAFailedSnapshotAndAfterAFailedLog() {
    Sent first = beginSalvage();
    assertThat(log.salvage(done(first))).isFalse();
    assertThat(log.salvage(failed(first))).isFalse();
    assertThat(log.awaitsRetry()).isTrue();
    assertThat(durable.hasMessages()).isFalse();

    assertThat(log.salvage(CONTINUE)).isFalse();
    Sent second = snapshot();
    assertThat(log.salvage(LOST)).isFalse();
    assertThat(log.salvage(opened(Complete.NOT, false))).isFalse();
    Sent third = snapshot();
    assertThat(log.salvage(saved(second))).isFalse();
    assertThat(log.salvage(done(third))).isFalse();

    assertThat(log.salvage(saved(third))).isTrue();
  }

  @Test
  void salvageDoesNotTakeAnEarlierSnapshotForItsOwn() {
    startInEngine();
    set("a");
    Sent earlier = snapshot();
    set("b");
    assertThat(log.salvage(done(earlier))).isFalse();
    assertThat(durable.hasMessages()).isFalse();

    assertThat(log.salvage(saved(earlier))).isFalse();
    Sent own = snapshot();
    assertThat(log.salvage(done(own))).isFalse();

    assertThat(log.salvage(saved(own))).isTrue();
  }

  /** The earlier flush could end last, and overwrite later values. */
  @Test
  void salvageWaitsForTheBatchButStartsNoFlushBesideAnEarlierOne() {
    startInEngine();
    set("a");
    save(snapshot());
    set("b");
    Sent batch = append();
    assertThat(log.salvage(CONTINUE)).isFalse();
    assertThat(durable.hasMessages()).isFalse();

    assertThat(log.salvage(done(batch))).isFalse();
    Sent own = snapshot();
    assertThat(log.salvage(done(own))).isFalse();
    assertThat(log.salvage(saved(own))).isTrue();

    assertThat(flushes).hasSize(1);
  }
}
