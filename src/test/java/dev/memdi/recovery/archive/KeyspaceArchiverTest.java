package dev.memdi.recovery.archive;

import static dev.memdi.recovery.archive.KeyspaceArchiver.Task.BASE;
import static dev.memdi.recovery.archive.KeyspaceArchiver.Task.NONE;
import static dev.memdi.recovery.archive.KeyspaceArchiver.Task.POINT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.memdi.api.Burst;
import dev.memdi.api.Bytes;
import dev.memdi.api.codec.BurstEncoder;
import dev.memdi.raft.LogPage;
import dev.memdi.raft.SnapshotExporter;
import dev.memdi.raft.core.log.Entry;
import dev.memdi.raft.core.log.LogPosition;
import dev.memdi.raft.core.log.Payload;
import dev.memdi.recovery.archive.feed.RestorePoint;
import dev.memdi.store.transaction.BatchId;
import dev.memdi.store.transaction.CommitMessage;
import dev.memdi.store.transaction.TransactionCodec;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeyspaceArchiverTest {
  private final MapStore store = new MapStore();
  private final ScriptedKeyspace keyspace = new ScriptedKeyspace(store, "default");

  KeyspaceArchiverTest() throws IOException {}

  private KeyspaceArchiver.Task due() {
    keyspace.follow();
    return keyspace.archiver.due(keyspace.now);
  }

  @Test
  void onlyWritesCallForAPoint() throws IOException {
    assertThat(due()).isEqualTo(BASE);
    keyspace.base();
    BurstEncoder ofPoint = new BurstEncoder(2);
    var id = new BatchId(0, 1, 1);
    ofPoint.add(1, TransactionCodec.operation(new CommitMessage.Lock(id, List.of(), true)));
    ofPoint.add(2, TransactionCodec.operation(new CommitMessage.Release(id, Optional.empty())));
    keyspace.now += Duration.ofDays(3).toMillis();
    keyspace.append(0, Payload.NO_OP);
    keyspace.append(1, new Payload.Commands(List.of(ofPoint.build(1))));
    assertThat(due()).isEqualTo(NONE);
    assertThat(keyspace.archiver.coveredAt())
        .as("an idle archive does not age")
        .isEqualTo(keyspace.now);
  }

  @Test
  void aCommandOfALaterReleaseIsArchivedAsAWrite() throws IOException {
    keyspace.base();
    var unknown = new Payload.Commands(List.of(new Burst(1, Bytes.wrap(new byte[] {127, 127}))));
    var after = keyspace.archiver.cursor().orElseThrow();
    var page =
        new LogPage(LogPage.Status.COMPLETE, List.of(new Entry(1, after.index(0) + 1, 0, unknown)));
    keyspace.archiver.received(
        after, List.of(page, LogPage.of(LogPage.Status.COMPLETE)), keyspace.now);
    assertThat(keyspace.archiver.due(keyspace.now)).isEqualTo(POINT);
  }

  @Test
  void aBaseWhoseLastPartFailsIsNotCompleteAndLeavesNothing() throws IOException {
    var base = new BaseId(1, 1);
    var writer =
        new BaseWriter(
            store, "default", base, 1, new ArchivePolicy(Duration.ZERO, Duration.ZERO, 1, 0));
    writer.add(new SnapshotExporter.Chunk(LogPosition.NOWHERE, 0, 0, 2, 0, Bytes.EMPTY));
    String taken = ObjectNames.part("default", base, 1, true);
    store.create(taken, Bytes.EMPTY);
    assertThatIOException()
        .isThrownBy(() ->
            writer.add(new SnapshotExporter.Chunk(LogPosition.NOWHERE, 0, 1, 2, 0, Bytes.EMPTY)));
    assertThat(writer.isComplete()).isFalse();
    writer.abort();
    assertThat(store.objects).containsOnlyKeys(taken);
  }

  @Test
  void aWriteAgesUntilItsPointIsStored() throws IOException {
    long covered = keyspace.base();
    keyspace.set("a", "1");
    assertThat(due()).isEqualTo(POINT);
    keyspace.archiver.opened(keyspace.present(), OptionalLong.empty(), keyspace.now);
    keyspace.follow();
    assertThat(keyspace.archiver.coveredAt()).isEqualTo(covered);
    keyspace.upload();
    assertThat(keyspace.archiver.coveredAt()).isEqualTo(keyspace.now);
    keyspace.set("a", "2");
    assertThat(due()).as("before its time").isEqualTo(NONE);
  }

  @Test
  void pointsWithoutABaseCoverNothing() throws IOException {
    long covered = keyspace.base();
    keyspace.loseLog();
    assertThat(due()).isEqualTo(BASE);
    keyspace.archiver.opened(keyspace.present(), OptionalLong.of(1), keyspace.now);
    keyspace.archiver.baseFailed(keyspace.now);
    keyspace.now += ScriptedKeyspace.EVERY;
    keyspace.set("a", "1");
    keyspace.point();
    assertThat(due()).isEqualTo(BASE);
    assertThat(keyspace.archiver.coveredAt()).isEqualTo(covered);
    assertThat(keyspace.archive().spans()).singleElement().matches(span -> span.points() == 1);
  }

  @Test
  void aNewBaseFollowsADayAnUpgradeAndMuchLog() throws IOException {
    keyspace.base();
    keyspace.set("a", "1");
    keyspace.point();
    assertThat(due()).isEqualTo(NONE);
    keyspace.now += Duration.ofDays(1).toMillis();
    keyspace.point();
    assertThat(due()).isEqualTo(BASE);

    keyspace.base();
    keyspace.release = "9.9";
    keyspace.point();
    assertThat(due()).isEqualTo(BASE);

    keyspace.base();
    byte[] noise = new byte[1 << 19];
    for (int write = 0; write < 3; write++) {
      new Random(write).nextBytes(noise);
      keyspace.set("a", Base64.getEncoder().encodeToString(noise));
    }
    keyspace.point();
    keyspace.archiver = keyspace.newArchiver();
    assertThat(due()).as("also after a restart").isEqualTo(BASE);
  }

  @Test
  void noSegmentBeforeThatOfABaseHasEntriesAfterItsPoint() throws IOException {
    keyspace.base();
    for (int writes : List.of(500, 20)) {
      keyspace.archiver.askingForBase();
      RestorePoint point = keyspace.present();
      new Random(1).longs(writes).forEach(number -> keyspace.set("a", "" + number));
      keyspace.follow();
      keyspace.archiver.opened(point, OptionalLong.of(1), keyspace.now);
      assertThat(keyspace.archiver.baseToStore().isPresent())
          .as("a segment waits for the point, unless it has grown too large")
          .isEqualTo(writes == 20);
    }
  }

  @Test
  void aRestartedArchiverContinuesWithoutABase() throws IOException {
    keyspace.base();
    keyspace.set("a", "1");
    keyspace.point();
    keyspace.set("a", "2");
    keyspace.archiver = keyspace.newArchiver();
    assertThat(due()).isEqualTo(POINT);
    keyspace.point();
    assertThat(keyspace.archive().spans()).singleElement().matches(span -> span.points() == 3);

    store.delete(ObjectNames.segment("default", 2));
    keyspace.archiver = keyspace.newArchiver();
    assertThat(due()).as("unless an object is lost").isEqualTo(BASE);
  }

  @Test
  void aPointOfAnotherTermIsGivenUpAndRefusalsBackOff() throws IOException {
    keyspace.base();
    keyspace.set("a", "1");
    RestorePoint ofOldTerm = keyspace.present();
    ScriptedKeyspace other = new ScriptedKeyspace(new MapStore(), "default");
    other.base();
    other.term = 2;
    other.set("a", "2");
    other.archiver.opened(ofOldTerm, OptionalLong.empty(), other.now);
    other.follow();
    assertThat(other.archiver.uploads()).isEmpty();
    assertThat(other.archiver.due(other.now + 500)).isEqualTo(POINT);
    other.archiver.refused(other.now);
    assertThat(other.archiver.due(other.now + 500)).isEqualTo(NONE);
  }

  @Test
  void pointFromTheFutureDoesNotShiftTheTimesOfLaterPoints() throws IOException {
    long before = keyspace.base();
    RestorePoint ahead = keyspace.present().at(keyspace.now + Duration.ofDays(365).toMillis());
    keyspace.archiver.opened(ahead, OptionalLong.empty(), keyspace.now);
    keyspace.set("a", "1");
    keyspace.point();

    assertThat(due()).isEqualTo(BASE);
    List<Long> times = List.of(before, keyspace.base(), keyspace.point(), keyspace.point());
    for (long time : times) {
      assertThat(keyspace.archive().lastPointUntil(time).orElseThrow().point().millis())
          .isEqualTo(time);
    }
    assertThat(keyspace.archive().lastMillis()).isEqualTo(times.getLast());
  }

  /** Retention would take a new chain of that time for an old one, and delete all before it. */
  @Test
  void timesKeepRisingIfAllClocksHaveFallenBack() throws IOException {
    long last = keyspace.base();
    keyspace.now -= Duration.ofDays(365).toMillis();
    keyspace.archiver = keyspace.newArchiver();
    keyspace.point();

    assertThat(keyspace.archive().lastMillis()).isEqualTo(last + 1);
  }

  @Test
  void aSearchReadsFewHeadsAndTimesRiseIfAClockFallsBack() throws IOException {
    keyspace.base();
    for (int point = 0; point < 200; point++) {
      keyspace.point();
    }
    long last = keyspace.point();
    keyspace.now -= 60_000;
    keyspace.point();
    store.reads = 0;
    long wanted = ScriptedKeyspace.START + 77 * ScriptedKeyspace.EVERY;
    assertThat(keyspace.archive().lastPointUntil(wanted + 9_999).orElseThrow().point().millis())
        .isEqualTo(wanted);
    assertThat(store.reads).isLessThan(15);
    assertThat(keyspace.archive().spans().getLast().last().millis()).isEqualTo(last + 1);
  }

  @Test
  void retentionKeepsTheNewestPointAndABaseThatIsInProgress() throws IOException {
    keyspace.base();
    keyspace.set("a", "1");
    long kept = keyspace.base();
    String inFlight = ObjectNames.part("default", new BaseId(3, 5), 0, false);
    store.create(inFlight, Bytes.EMPTY);
    store.create("default/notes.txt", Bytes.EMPTY);
    assertThat(ArchiveRetention.expired(keyspace.archive(), kept - 1, ArchiveRules.SOUND))
        .isEmpty();

    ArchiveRetention.expired(keyspace.archive(), Long.MAX_VALUE, ArchiveRules.SOUND)
        .forEach(store::delete);
    assertThat(store.objects.keySet())
        .contains(inFlight, "default/notes.txt")
        .noneMatch(name -> name.contains("/000000000001"));
    assertThat(keyspace.archive().spans())
        .singleElement()
        .matches(span -> span.first().millis() == kept);
  }

  @Test
  void aSpoolKeepsItsOrderBeyondTheHeapAndShowsNoFile(@TempDir Path scratch) throws IOException {
    List<Bytes> all =
        List.of(
            Bytes.utf8("one"),
            Bytes.wrap(new byte[(1 << 20) + 5]),
            Bytes.utf8("2"),
            Bytes.utf8("three"));
    try (Spool spool = new Spool(scratch, 4)) {
      for (Bytes bytes : all) {
        spool.add(bytes);
      }
      assertThat(scratch).isEmptyDirectory();
      for (Bytes bytes : all) {
        assertThat(spool.first()).isEqualTo(bytes);
        spool.removeFirst();
      }
      assertThat(spool.bytes()).isZero();
    }
  }
}
