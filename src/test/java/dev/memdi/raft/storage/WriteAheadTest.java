package dev.memdi.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Burst;
import dev.memdi.api.Bytes;
import dev.memdi.api.codec.BurstEncoder;
import dev.memdi.durable.journal.Chunked;
import dev.memdi.raft.Stage;
import dev.memdi.raft.core.DurableChange;
import dev.memdi.raft.core.DurableState;
import dev.memdi.raft.core.Effect;
import dev.memdi.raft.core.Message;
import dev.memdi.raft.core.Parameters;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.SafetyRules;
import dev.memdi.raft.core.StepResult;
import dev.memdi.raft.core.log.Configuration;
import dev.memdi.raft.core.log.Entry;
import dev.memdi.raft.core.log.Log;
import dev.memdi.raft.core.log.Payload;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Batches of changes, their order, and the effects that wait for them. */
class WriteAheadTest {
  private static final Parameters PARAMETERS =
      new Parameters(100, 0.1, true, 200, 150, 400, 800, 2, 3, false, false);
  private static final int MEBIBYTE = 1 << 20;
  private static final Chunked SNAPSHOT =
      new Chunked(
          "head",
          new Chunked.Chunks() {
            @Override
            public int count() {
              return 1;
            }

            @Override
            public Bytes chunk(int number) {
              return Bytes.utf8("chunk");
            }

            @Override
            public void release() {}
          });

  private final WriteAhead writeAhead = new WriteAhead(0, 0, 0, Optional.empty());
  private Log log = Log.startingAt(new Log.Base(0, 0, 0, Configuration.NONE));

  private Entry entry(int bytes) {
    Burst burst =
        new Burst(1, Bytes.wrap(Arrays.copyOf(BurstEncoder.forget(0).bytes().array(), bytes)));
    return new Entry(4, log.lastIndex() + 1, 0, new Payload.Commands(List.of(burst)));
  }

  private RaftCore core() {
    DurableState state =
        new DurableState(Optional.empty(), false, 4, Optional.of(Stage.OTHER.id()), log, false);
    return RaftCore.recovered(Stage.SELF.id(), PARAMETERS, SafetyRules.RAFT, state, 1, 0, 0);
  }

  private static Effect effect(long number) {
    return new Effect.Campaign(number);
  }

  private DurableChange appends(int bytes) {
    Entry entry = entry(bytes);
    log = log.append(entry);
    return new DurableChange.EntriesAppended(List.of(entry));
  }

  private void add(List<DurableChange> changes, Effect... effects) {
    writeAhead.add(
        new StepResult(core(), changes, List.of(), List.of(effects)), Optional.empty(), 0);
  }

  private static DurableChange term(long term) {
    return new DurableChange.TermAdvanced(term, Optional.empty());
  }

  private WriteAhead.Batch next() {
    return writeAhead.next(0).orElseThrow();
  }

  @Test
  void aStepThatWantsNothingDurableMakesNoBatch() {
    writeAhead.add(
        new StepResult(core(), List.of(), List.of(effect(1)), List.of()), Optional.empty(), 0);

    assertThat(writeAhead.next(0)).isEmpty();
  }

  @Test
  void answersToHeartbeatsDoNotPileUpWhileTheDiskHangs() {
    Effect answer = new Effect.Send(Stage.OTHER.id(), new Message.Appended(4, 0, 0));
    add(List.of(term(4)), answer);
    WriteAhead.Batch hung = next();
    for (int i = 0; i < 10_000; i++) {
      add(List.of(), answer);
    }
    add(List.of(term(5)), effect(1));

    assertThat(writeAhead.done(hung.ticket())).isPresent();
    assertThat(next().effects()).hasSizeLessThan(2_000).contains(answer).endsWith(effect(1));
  }

  @Test
  void waitingChangesBecomeDurableTogetherAndInOrder() {
    DurableChange first = appends(10);
    add(List.of(term(4), first), effect(1), effect(2));
    add(List.of(), effect(3));
    DurableChange second = appends(10);
    add(List.of(second), effect(4));

    WriteAhead.Batch batch = next();

    assertThat(batch.changes()).containsExactly(term(4), first, second);
    assertThat(batch.effects()).containsExactly(effect(1), effect(2), effect(3), effect(4));
    assertThat(batch.lastIndex()).isEqualTo(2);
    assertThat(batch.lastTerm()).isEqualTo(4);
    assertThat(batch.snapshot()).isEmpty();
  }

  @Test
  void oneBatchIsOnItsWayAtATime() {
    add(List.of(term(1)), effect(1));
    WriteAhead.Batch first = next();
    add(List.of(term(2)), effect(2));
    add(List.of(term(3)), effect(3));
    assertThat(writeAhead.next(0)).isEmpty();

    assertThat(writeAhead.done(first.ticket())).contains(first);

    WriteAhead.Batch second = next();
    assertThat(first.changes()).containsExactly(term(1));
    assertThat(second.changes()).containsExactly(term(2), term(3));
    assertThat(second.effects()).containsExactly(effect(2), effect(3));
    assertThat(second.ticket()).isNotEqualTo(first.ticket());
  }

  @Test
  void anEffectWithoutAChangeWaitsForTheChangesBeforeIt() {
    add(List.of(term(1)), effect(1));
    WriteAhead.Batch first = next();
    add(List.of(), effect(2));
    assertThat(writeAhead.next(0)).isEmpty();

    assertThat(writeAhead.done(first.ticket()).orElseThrow().effects()).containsExactly(effect(1));

    WriteAhead.Batch second = next();
    assertThat(second.changes()).isEmpty();
    assertThat(second.effects()).containsExactly(effect(2));
  }

  @Test
  void anotherTicketFinishesNothing() {
    add(List.of(term(1)), effect(1));
    WriteAhead.Batch batch = next();

    assertThat(writeAhead.done(batch.ticket() + 1)).isEmpty();
    assertThat(writeAhead.snapshotSaved(batch.ticket())).isEmpty(); // it has no snapshot
    add(List.of(term(2)));
    assertThat(writeAhead.next(0)).isEmpty();

    assertThat(writeAhead.done(batch.ticket())).contains(batch);
    assertThat(writeAhead.done(batch.ticket())).isEmpty(); // only once
  }

  @Test
  void aBatchThatIsFullIsFollowedByAnother() {
    DurableChange large = appends(5 * MEBIBYTE);
    add(List.of(term(4), large), effect(1)); // a step is not cut
    add(List.of(term(5)), effect(2));

    WriteAhead.Batch first = next();
    assertThat(first.changes()).containsExactly(term(4), large);
    assertThat(first.effects()).containsExactly(effect(1));
    writeAhead.done(first.ticket());
    assertThat(next().changes()).containsExactly(term(5));
  }

  @Test
  void bytesWaitUntilTheirBatchIsOnItsWay() {
    assertThat(writeAhead.waitingBytes()).isZero();
    add(List.of(appends(MEBIBYTE)));
    assertThat(writeAhead.waitingBytes()).isBetween((long) MEBIBYTE, MEBIBYTE + 1000L);
    WriteAhead.Batch batch = next();
    assertThat(writeAhead.waitingBytes()).isZero();
    add(List.of(appends(5 * MEBIBYTE)));
    add(List.of(appends(MEBIBYTE)));
    assertThat(writeAhead.waitingBytes()).isBetween(6L * MEBIBYTE, 6L * MEBIBYTE + 1000);
    writeAhead.done(batch.ticket());
    next();
    assertThat(writeAhead.waitingBytes()).isBetween((long) MEBIBYTE, MEBIBYTE + 1000L);
  }

  @Test
  void theEffectsOfAnInstalledSnapshotWaitUntilItIsKept() {
    Log.Base base = new Log.Base(9, 4, 0, Configuration.NONE);
    log = Log.startingAt(base);
    add(List.of(term(4)), effect(1));
    writeAhead.add(
        new StepResult(
            core(),
            List.of(new DurableChange.SnapshotInstalled(base)),
            List.of(),
            List.of(effect(2))),
        Optional.of(SNAPSHOT),
        0);
    add(List.of(term(5)), effect(3));

    WriteAhead.Batch batch = next();

    // the snapshot itself says what was installed
    assertThat(batch.changes())
        .containsExactly(term(4), new DurableChange.TermAdvanced(4, Optional.of(Stage.OTHER.id())));
    assertThat(batch.snapshot()).contains(SNAPSHOT);
    assertThat(batch.lastIndex()).isEqualTo(9);
    assertThat(writeAhead.done(batch.ticket())).isEmpty();
    assertThat(writeAhead.next(0)).isEmpty();
    assertThat(writeAhead.snapshotSaved(batch.ticket()).orElseThrow().effects())
        .containsExactly(effect(1), effect(2));
    assertThat(next().effects()).containsExactly(effect(3));
  }

  @Test
  void withoutTheSnapshotThatItInstalledAReplicaCannotContinue() {
    writeAhead.add(
        new StepResult(core(), List.of(), List.of(), List.of(effect(1))), Optional.of(SNAPSHOT), 0);
    WriteAhead.Batch batch = next();

    assertThat(writeAhead.snapshotFailed(batch.ticket())).isFalse();
  }

  @Test
  void nothingWaitsForASnapshotThatOnlySavesSpace() {
    add(List.of(term(1)), effect(1));
    writeAhead.add(SNAPSHOT, core());
    add(List.of(term(2)), effect(2));

    WriteAhead.Batch batch = next();
    assertThat(batch.snapshot()).contains(SNAPSHOT);
    assertThat(writeAhead.done(batch.ticket()).orElseThrow().effects()).containsExactly(effect(1));
    WriteAhead.Batch behind = next(); // and whether it is kept is not known yet
    assertThat(behind.changes()).containsExactly(term(2));
    assertThat(writeAhead.snapshotFailed(batch.ticket())).isTrue();
    assertThat(writeAhead.done(behind.ticket())).contains(behind);
  }

  @Test
  void aSnapshotIsDueAfterSoManyBytesOrEntries() {
    assertThat(writeAhead.isSnapshotDue(0, 0)).isFalse();
    add(List.of(appends(100)));
    add(List.of(appends(100)));

    assertThat(writeAhead.isSnapshotDue(10_000, 2)).isFalse();
    assertThat(writeAhead.isSnapshotDue(10_000, 1)).isTrue();
    assertThat(writeAhead.isSnapshotDue(200, 10)).isTrue();
  }

  @Test
  void recoveredLogCountsTowardsTheNextSnapshot() {
    WriteAhead recovered = new WriteAhead(1000, 7, 0, Optional.empty());

    assertThat(recovered.isSnapshotDue(1000, 7)).isFalse();
    assertThat(recovered.isSnapshotDue(999, 7)).isTrue();
    assertThat(recovered.isSnapshotDue(1000, 6)).isTrue();
  }

  @Test
  void noneIsDueWhileOneIsBegun() {
    writeAhead.add(SNAPSHOT, core());
    WriteAhead.Batch batch = next();
    writeAhead.done(batch.ticket());
    add(List.of(appends(1000)));
    assertThat(writeAhead.isSnapshotDue(10, 10)).isFalse();

    assertThat(writeAhead.snapshotSaved(batch.ticket())).isEmpty(); // its effects are done

    assertThat(writeAhead.isSnapshotDue(10, 10)).isTrue();
    assertThat(writeAhead.isSnapshotDue(5000, 1)).isFalse(); // what came since counts
  }

  @Test
  void afterOneThatWasNotKeptAnotherIsDueInItsTurn() {
    writeAhead.add(SNAPSHOT, core());
    WriteAhead.Batch batch = next();
    writeAhead.done(batch.ticket());
    assertThat(writeAhead.snapshotFailed(batch.ticket())).isTrue();
    assertThat(writeAhead.isSnapshotDue(10, 10)).isFalse();

    add(List.of(appends(1000)));

    assertThat(writeAhead.isSnapshotDue(10, 10)).isTrue();
  }

  // ---- where the disk may lag behind

  private final WriteAhead lagging =
      new WriteAhead(0, 0, 0, Optional.of(new WriteAhead.Lag(100, 1000)));

  private boolean isDoneAtOnce(long now, DurableChange... changes) {
    StepResult step = new StepResult(core(), List.of(changes), List.of(), List.of(effect(1)));
    return lagging.add(step, Optional.empty(), now);
  }

  private WriteAhead.Batch nextOfLagging(long now) {
    return lagging.next(now).orElseThrow();
  }

  @Test
  void entriesAreAcknowledgedBeforeTheyAreWritten() {
    DurableChange entries = appends(10);

    assertThat(isDoneAtOnce(0, entries)).isTrue();

    WriteAhead.Batch batch = nextOfLagging(0);
    assertThat(batch.changes()).containsExactly(entries);
    assertThat(batch.effects()).isEmpty();
    assertThat(isDoneAtOnce(0, appends(10))).isTrue();
  }

  @Test
  void nothingIsSentBeforeATermIsWritten() {
    assertThat(isDoneAtOnce(0, term(5))).isFalse();
    WriteAhead.Batch batch = nextOfLagging(0);
    assertThat(isDoneAtOnce(0, appends(10))).as("while the term is on its way").isFalse();
    assertThat(isDoneAtOnce(0)).as("even if it says nothing of entries").isFalse();

    assertThat(lagging.done(batch.ticket()).orElseThrow().effects()).containsExactly(effect(1));
    assertThat(isDoneAtOnce(0, appends(10))).isTrue();
    assertThat(nextOfLagging(0).effects()).containsExactly(effect(1), effect(1));
  }

  @Test
  void changesOfMembersAndRemovalsAreWrittenFirst() {
    Entry change =
        new Entry(4, log.lastIndex() + 1, 0, new Payload.Reconfigure(Configuration.NONE));
    assertThat(isDoneAtOnce(0, new DurableChange.EntriesAppended(List.of(change)))).isFalse();
    lagging.done(nextOfLagging(0).ticket());
    assertThat(isDoneAtOnce(0, new DurableChange.TailRemoved(1))).isFalse();
  }

  @Test
  void acknowledgementsWaitForALogThatLagsTooFarInBytes() {
    assertThat(isDoneAtOnce(0, appends(40))).isTrue();
    WriteAhead.Batch first = nextOfLagging(0);
    assertThat(isDoneAtOnce(0, appends(40))).as("not more than the bound before it").isTrue();
    assertThat(isDoneAtOnce(0, appends(2))).isFalse();

    lagging.done(first.ticket());
    lagging.done(nextOfLagging(0).ticket());
    assertThat(isDoneAtOnce(0, appends(2))).isTrue();
  }

  @Test
  void acknowledgementsWaitForALogThatTakesTooLong() {
    assertThat(isDoneAtOnce(0, appends(2))).isTrue();
    nextOfLagging(10);

    assertThat(isDoneAtOnce(1010, appends(2))).isTrue();
    assertThat(isDoneAtOnce(1011, appends(2))).isFalse();
  }
}
