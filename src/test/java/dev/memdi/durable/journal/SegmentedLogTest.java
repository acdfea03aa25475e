package dev.memdi.durable.journal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.durable.disk.Disk;
import dev.memdi.durable.disk.DiskFile;
import dev.memdi.durable.disk.SegmentName;
import dev.memdi.sim.disk.SimDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class SegmentedLogTest {
  private static final long SEGMENT = 16 * 1024;

  private final FragileDisk disk = new FragileDisk();
  private final LogDriver log = new LogDriver(disk, SEGMENT);

  @Test
  void waitingWritesShareOneFsync() throws IOException {
    log.write("a", 1, "one").get();
    int before = disk.forces;
    var first = log.queue(false, LogDriver.events("a", 2, 2, "two"));
    var second = log.queue(false, LogDriver.events("b", 1, 3, "three"));
    log.log.turn();
    first.get();
    second.get();
    assertThat(disk.forces - before).isEqualTo(1);
    assertThat(log.read("a")).containsExactly("1-1:one", "2-2:two");
    assertThat(log.read("b")).containsExactly("1-3:three");
  }

  @Test
  void nothingIsConfirmedBeforeItIsForcedUnlessItMayWait() throws IOException {
    log.write("a", 1, "one").get();
    disk.slow = true;
    var forced = log.queue(false, LogDriver.events("a", 2, 2, "two"));
    var waiting = log.queue(true, LogDriver.events("b", 1, 1, "may wait"));
    log.log.turn();
    assertThat(waiting.isDone()).isTrue();
    assertThat(forced.isSettled()).isFalse();
    var later = log.write("a", 3, "three");
    disk.complete();
    assertThat(forced.isDone()).isTrue();
    assertThat(later.isSettled()).isFalse();
    disk.complete();
    assertThat(later.isDone()).isTrue();
  }

  @Test
  void unforcedWritesAreSyncedOnRequest() throws IOException {
    log.queue(true, LogDriver.events("a", 1, 1, "one"));
    log.log.turn();
    assertThat(log.log.hasUnforced()).isTrue();
    log.log.submit(new JournalRequest.Force());
    log.log.turn();
    assertThat(log.log.hasUnforced()).isFalse();
    assertThat(new LogDriver(disk.crash(new SplittableRandom(3)), SEGMENT).read("a"))
        .containsExactly("1-1:one");
  }

  @Test
  void aRecordLargerThanASegmentHasOneOfItsOwn() throws IOException {
    String large = "x".repeat((int) (5 * SEGMENT));
    log.write("a", 1, "one").get();
    log.write("a", 2, large).get();
    log.write("a", 3, "three").get();
    var again = new LogDriver(disk.restart(), SEGMENT);
    assertThat(again.read("a")).containsExactly("1-1:one", "2-2:" + large, "3-3:three");
  }

  @Test
  void aSecondWriterOfTheSameNumbersIsRefused() throws IOException {
    log.write("a", 1, "one").get();
    log.write("a", 2, "two").get();
    assertThat(log.write("a", 2, "other").failure()).hasMessageContaining("two writers");
    assertThat(log.read("a")).containsExactly("1-1:one", "2-2:two");
  }

  @Test
  void aFullDiskFailsWritesLosesNothingAndRecoversWithoutARestart() throws IOException {
    log.write("a", 1, "one").get();
    disk.full = true;
    String large = "x".repeat(20_000);
    assertThat(log.write("a", 2, large).failure())
        .hasMessageContaining("No space left")
        .hasMessageContaining("memory");
    assertThat(log.read("a")).containsExactly("1-1:one");
    disk.full = false;
    log.write("a", 2, large).get();
    assertThat(log.read("a")).containsExactly("1-1:one", "2-2:" + large);
    assertThat(new LogDriver(disk.restart(), SEGMENT).read("a")).hasSize(2);
  }

  @Test
  void reserveIsDeletedOnlyWhenAFullDiskNeedsANewSegment() throws IOException {
    disk.create("reserve", 0).close();
    log.write("a", 1, "one").get();
    disk.full = true;
    log.write("a", 2, "two").get();
    assertThat(disk.list()).contains("reserve");
    log.write("a", 3, "x".repeat(20_000)).get();
    assertThat(disk.list()).doesNotContain("reserve");
  }

  @Test
  void aLargeWriteIsAnsweredWhenTheDiskRefusesIt() throws IOException {
    var roomy = new LogDriver(disk, 1 << 20);
    roomy.write("a", 1, "one").get();
    disk.writesFail = true;
    assertThat(roomy.write("a", 2, "x".repeat(300_000)).failure())
        .hasMessageContaining("can't write to the journal");
  }

  @Test
  void bytesOfAFailedFsyncAreNeverReadAgain() throws IOException {
    log.write("a", 1, "one").get();
    disk.slow = true;
    var failing = log.write("a", 2, "two");
    disk.slow = false;
    disk.forcesFail = true;
    disk.failForces();
    assertThat(failing.failure()).hasMessageContaining("may be found after a restart");
    assertThat(log.write("b", 1, "refused").failure()).hasMessageContaining("Input/output");
    disk.forcesFail = false;
    assertThat(log.write("a", 2, "not recovered").failure())
        .hasMessageContaining("has to recover first");
    assertThat(log.read("a")).containsExactly("1-1:one");
    log.write("a", 2, "another").get();
    log.write("b", 1, "b").failure();
    log.read("b");
    log.write("b", 1, "b").get();
    assertThat(log.read("a")).containsExactly("1-1:one", "2-2:another");
    var again = new LogDriver(disk.restart(), SEGMENT);
    assertThat(again.read("a")).containsExactly("1-1:one", "2-2:another");
    assertThat(again.read("b")).containsExactly("1-1:b");
  }

  /** After a failed fsync, the system's cache has bytes that no later fsync writes. */
  @Test
  void recordsThatWereReplayedAfterAFailedFsyncSurviveAPowerLoss() throws IOException {
    String large = "x".repeat(8_000);
    var machine = new SimDisk(new SplittableRandom(1));
    Disk open = machine.open();
    var first = new LogDriver(open, SEGMENT);
    first.write("a", 1, "one").get();
    first.queue(true, LogDriver.events("a", 2, 2, large));
    first.log.turn();
    machine.troubles().failForces(1);
    assertThat(open.open(SegmentName.plain(1)).force()).isCompletedExceptionally();
    machine.release(); // the process ends before it can repair the segment
    machine.troubles().failForces(0);

    var second = new LogDriver(machine.open(), SEGMENT);
    assertThat(second.read("a")).containsExactly("1-1:one", "2-2:" + large);
    machine.crash();

    var third = new LogDriver(machine.open(), SEGMENT);
    assertThat(third.read("a")).containsExactly("1-1:one", "2-2:" + large);
  }

  /** Once another segment follows, a torn index counts as damage. */
  @Test
  void indexThatWasReadAfterAFailedFsyncSurvivesAPowerLoss() throws IOException {
    log.write("a", 1, "one").get();
    log.log.close();
    byte[] sealed = disk.bytes(SegmentName.plain(1));
    int index = (int) ByteBuffer.wrap(sealed).getLong(sealed.length - Footer.TRAILER);
    for (int seed = 0; seed < 16; seed++) {
      var machine = new SimDisk(new SplittableRandom(seed));
      Disk open = machine.open();
      DiskFile file = open.create(SegmentName.plain(1), 0);
      file.write(ByteBuffer.wrap(sealed, 0, index), 0);
      assertThat(file.force().thenCompose(_ -> open.forceNames())).isCompleted();
      file.write(ByteBuffer.wrap(sealed, index, sealed.length - index), index);
      machine.troubles().failForces(1);
      assertThat(file.force()).isCompletedExceptionally();
      machine.troubles().failForces(0);

      new LogDriver(open, SEGMENT).write("b", 1, "b").get();
      machine.crash();

      assertThat(new LogDriver(machine.open(), SEGMENT).read("a")).containsExactly("1-1:one");
    }
  }

  @Test
  void anUnusedSegmentThatWasNotDeletedIsNoDamage() throws IOException {
    for (int operations = 0; operations < 20; operations++) {
      FragileDisk failing = new FragileDisk();
      var first = new LogDriver(failing, SEGMENT);
      first.write("a", 1, "one").get();
      failing.operationsLeft = operations;
      var _ = first.write("large", 1, "x".repeat((int) SEGMENT));
      failing.operationsLeft = Integer.MAX_VALUE;
      var _ = first.write("refused or not", 1, "x");
      first.write("b", 1, "b").get();

      var again = new LogDriver(failing.restart(), SEGMENT);
      assertThat(again.read("a")).as("after %d operations", operations).containsExactly("1-1:one");
      assertThat(again.read("b")).containsExactly("1-1:b");
    }
  }

  @Test
  void lostUnforcedEventsAreNotOverwritten() throws IOException {
    log.write("a", 1, "one").get();
    log.queue(true, LogDriver.events("a", 2, 2, "two")).isSettled();
    log.log.turn();
    disk.slow = true;
    var other = log.write("b", 1, "other");
    disk.slow = false;
    disk.failForces();
    assertThat(other.failure()).hasMessageContaining("Input/output");
    // Its actor still believes in number 2.
    assertThat(log.write("a", 3, "three").failure()).hasMessageContaining("recover first");
    assertThat(log.highest("a").get()).isEqualTo(1);
    log.write("a", 2, "two again").get();
    assertThat(log.read("a")).containsExactly("1-1:one", "2-2:two again");
  }

  @Test
  void deletionKeepsTheHighestNumberAndReturnsTheSpace() throws IOException {
    String text = "x".repeat(1000);
    for (int i = 1; i <= 100; i++) {
      log.write("a", i, text).get();
    }
    log.write("b", 1, "b").get();
    int before = disk.list().size();
    log.delete("a", 100).get();
    log.log.turn();
    assertThat(disk.list().size()).isLessThan(before);
    assertThat(disk.list()).hasSizeLessThanOrEqualTo(2);
    assertThat(log.highest("a").get()).isEqualTo(100);
    var again = new LogDriver(disk.restart(), SEGMENT);
    assertThat(again.highest("a").get()).isEqualTo(100);
    assertThat(again.read("a")).isEmpty();
    assertThat(again.read("b")).containsExactly("1-1:b");
    again.write("a", 101, "new").get();
    assertThat(new LogDriver(disk.restart(), SEGMENT).highest("a").get()).isEqualTo(100);
    assertThat(again.read("a")).containsExactly("101-101:new");
  }

  @Test
  void deletionsThatOverlapDropEachSegmentOnce() throws IOException {
    for (int i = 1; i <= 100; i++) {
      log.write("a", i, "x".repeat(1000)).get();
    }
    disk.slow = true;
    var first = log.delete("a", 90);
    var second = log.delete("a", 100);
    disk.slow = false;

    disk.complete();

    first.get();
    second.get();
    assertThat(disk.deleted).hasSizeGreaterThan(4).doesNotHaveDuplicates();
  }

  @Test
  void aReplayReadsTheSegmentsOfItsPersistenceIdOnly() throws IOException {
    for (int i = 1; i <= 50; i++) {
      log.write("a", i, "x".repeat(1000)).get();
    }
    log.write("b", 1, "b").get();
    assertThat(log.plan("b", 1, 9).get().parts()).hasSize(1);
    assertThat(log.plan("a", 50, 50).get().parts()).hasSize(1);
    assertThat(log.read("a", 20, 21)).hasSize(2);
  }

  @Test
  void coldSegmentsAreCompressedAndReadAsBefore() throws IOException {
    for (int i = 1; i <= 50; i++) {
      log.write("a", i, "x".repeat(1000)).get();
    }
    ReplayPlan planned = log.plan("a", 1, 50).get();
    log.pack();
    assertThat(disk.list()).hasSize(5).filteredOn(SegmentName::isPacked).hasSize(4);
    assertThat(log.read("a")).hasSize(50);
    // One that began before continues with the original.
    assertThat(new ReplayCursor(planned, new ReplayCursor.SharedWindow()).next()).isNotNull();
    var again = new LogDriver(disk.restart(), SEGMENT);
    assertThat(again.read("a")).hasSize(50);
    again.delete("a", 49).get();
    again.log.turn();
    assertThat(again.read("a")).hasSize(1);
    assertThat(again.highest("a").get()).isEqualTo(50);
  }

  @Test
  void aCrashWhileCompressingLeavesTheOriginal() throws IOException {
    for (int i = 1; i <= 50; i++) {
      log.write("a", i, "x".repeat(1000)).get();
    }
    for (int operations = 0; operations < 25; operations++) {
      FragileDisk copy = disk.restart();
      copy.operationsLeft = operations;
      try {

        var driver = new LogDriver(copy, SEGMENT);
        driver.highest("a");
        driver.pack();
      } catch (IOException e) {
        assertThat(e).hasMessageContaining("stopped");
      }
      FragileDisk after = copy.crash(new SplittableRandom(operations));
      assertThat(new LogDriver(after, SEGMENT).read("a")).hasSize(50);
    }
  }

  /** The first write is still in the buffer when the second one seals the segment. */
  @Test
  void batchThatSpansTwoSegmentsKeepsExactlyWhatItConfirms() throws IOException {
    String large = "x".repeat((int) SEGMENT);
    Set<List<Boolean>> seen = new HashSet<>();
    for (int operation = 0; operation < 16; operation++) {
      FragileDisk failing = new FragileDisk();
      var first = new LogDriver(failing, SEGMENT);
      first.write("earlier", 1, "one").get();
      var small = first.queue(false, LogDriver.events("small", 1, 1, "one"));
      var rolling = first.queue(false, LogDriver.events("large", 1, 1, large));
      failing.operationsLeft = operation;
      first.log.turn();
      failing.operationsLeft = Integer.MAX_VALUE;
      var _ = first.write("refused or not", 1, "x");
      first.write("later", 1, "one").get();

      var again = new LogDriver(failing.crash(new SplittableRandom(operation)), SEGMENT);
      assertThat(again.read("small")).hasSize(small.isDone() ? 1 : 0);
      assertThat(again.read("large")).hasSize(rolling.isDone() ? 1 : 0);
      seen.add(List.of(small.isDone(), rolling.isDone()));
    }
    assertThat(seen).containsOnly(List.of(false, false), List.of(true, false), List.of(true, true));
  }

  @Test
  void recordThatBypassesTheBufferKeepsItsPlaceInTheBatch() throws IOException {
    var roomy = new LogDriver(disk, 1 << 20);
    String large = "x".repeat(300_001);
    roomy.queue(false, LogDriver.events("a", 1, 1, "one"));
    roomy.queue(false, LogDriver.events("a", 2, 2, large));
    roomy.write("a", 3, "three").get();

    assertThat(new LogDriver(disk.restart(), SEGMENT).read("a"))
        .containsExactly("1-1:one", "2-2:" + large, "3-3:three");
  }

  @Test
  void tornBodyRightAfterTheSyncedPartIsNoDamage() throws IOException {
    log.write("a", 1, "one").get();
    log.queue(true, LogDriver.events("a", 2, 2, "x".repeat((int) SEGMENT)));
    log.log.turn();
    disk.bytes(SegmentName.plain(2))[(int) SEGMENT] = 0;

    assertThat(new LogDriver(disk, SEGMENT).read("a")).containsExactly("1-1:one");
  }

  @Test
  void deletionSurvivesAFailedWriteToItsSegment() throws IOException {
    log.write("a", 1, "x".repeat((int) SEGMENT)).get();
    log.write("b", 1, "b").get();
    log.delete("a", 1).get();
    assertThat(disk.list()).containsExactly(SegmentName.plain(2));
    disk.slow = true;
    var failing = log.write("b", 2, "two");
    disk.slow = false;
    disk.failForces();
    assertThat(failing.failure()).hasMessageContaining("Input/output");

    assertThat(new LogDriver(disk.restart(), SEGMENT).highest("a").get()).isEqualTo(1);
  }

  @Test
  void writeAfterARefusedOneIsRefusedUntilItsWriterRecovers() throws IOException {
    log.write("a", 1, "one").get();
    assertThat(log.write("a", 1, "other").failure()).hasMessageContaining("two writers");

    assertThat(log.write("a", 2, "follows other").failure()).hasMessageContaining("recover first");
  }

  @Test
  void failedDeletionIsNotAppliedByALaterFsync() throws IOException {
    log.write("a", 1, "one").get();
    disk.forcesFail = true;
    assertThat(log.delete("a", 1).failure()).hasMessageContaining("Input/output");
    disk.forcesFail = false;

    log.write("b", 1, "b").get();

    assertThat(log.read("a")).containsExactly("1-1:one");
  }

  /** A log that began at 1 again would hide its new events behind its snapshot. */
  @Test
  void highestNumberOutlivesTheSegmentThatRecordedTheDeletion() throws IOException {
    log.write("a", 1, "x".repeat(1000)).get();
    log.delete("a", 1).get();
    log.write("b", 1, "x".repeat((int) SEGMENT)).get();
    log.write("b", 2, "two").get();
    log.delete("b", 1).get();
    assertThat(disk.list()).containsExactly(SegmentName.plain(3));

    assertThat(new LogDriver(disk.restart(), SEGMENT).highest("a").get()).isEqualTo(1);
  }

  @Test
  void leftoversOfACrashAreDeletedByTheNextStartButNotByAReader() throws IOException {
    log.write("a", 1, "one").get();
    log.log.close();
    for (String name :
        List.of(SegmentName.unfinished(1), SegmentName.packed(1), SegmentName.plain(2))) {
      disk.create(name, SEGMENT).close();
    }

    try (ReadOnlyJournal reader = new ReadOnlyJournal(disk)) {
      assertThat(reader.highest("a")).isEqualTo(1);
      assertThat(reader.damage("a")).isEmpty();
    }
    assertThat(disk.list()).hasSize(4);

    var again = new LogDriver(disk, SEGMENT);
    assertThat(again.read("a")).containsExactly("1-1:one");
    assertThat(disk.list()).containsExactly(SegmentName.plain(1));
    again.write("a", 2, "two").get();
    assertThat(disk.list())
        .as("the unused name, whose deletion may not last")
        .containsExactly(SegmentName.plain(1), SegmentName.plain(2));
  }

  @Test
  void indexWithoutItsTrailerIsWrittenAgainAndIsNoDamage() throws IOException {
    log.write("a", 1, "one").get();
    log.log.close();
    byte[] sealed = disk.bytes(SegmentName.plain(1)).clone();
    disk.open(SegmentName.plain(1)).truncate(sealed.length - Footer.TRAILER);

    assertThat(new LogDriver(disk, SEGMENT).read("a")).containsExactly("1-1:one");

    assertThat(disk.bytes(SegmentName.plain(1))).isEqualTo(sealed);
  }

  @Test
  void originalSegmentStaysIfTheNameOfItsCompressedCopyIsNotSynced() throws IOException {
    log.write("a", 1, "one").get();
    log.write("a", 2, "x".repeat((int) SEGMENT)).get();
    disk.forcesFail = true;

    log.pack();

    assertThat(disk.list()).containsExactly(SegmentName.plain(1), SegmentName.plain(2));
    assertThat(log.read("a")).hasSize(2);
  }

  @Test
  void aLogThatWasClosedIsReadFromItsIndexesAlone() throws IOException {
    for (int i = 1; i <= 50; i++) {
      log.write("a", i, "x".repeat(1000)).get();
    }
    log.log.close();
    assertThat(log.write("a", 51, "late").failure()).hasMessageContaining("closed");
    var again = new LogDriver(disk.restart(), SEGMENT);
    assertThat(again.read("a")).hasSize(50);
    assertThat(again.warnings).isEmpty();
    assertThat(again.log.catalog().segments())
        .allSatisfy(segment -> assertThat(segment.live()).isNull());
  }

  @Test
  void replaysInStepReadTheJournalOnce() throws IOException {
    int logs = 8;
    int events = 200;
    String text = "x".repeat(500);
    var large = new LogDriver(disk, 1 << 18);
    for (int i = 1; i <= events; i++) {
      for (int id = 0; id < logs; id++) {
        large.write("log" + id, i, text).get();
      }
    }
    FragileDisk after = disk.restart();
    var again = new LogDriver(after, 1 << 18);
    var window = new ReplayCursor.SharedWindow();
    var replays = new PriorityQueue<ReplayCursor>(ReplayCursor.BY_PLACE);
    for (int id = 0; id < logs; id++) {
      again.highest("log" + id).get();
      var cursor = new ReplayCursor(again.plan("log" + id, 1, Long.MAX_VALUE).get(), window);
      assertThat(cursor.hasNext()).isTrue();
      replays.add(cursor);
    }
    long before = after.bytesRead;
    int found = 0;
    while (!replays.isEmpty()) {
      ReplayCursor first = replays.remove();
      assertThat(first.next()).isNotNull();
      found++;
      if (first.hasNext()) {
        replays.add(first);
      }
    }
    assertThat(found).isEqualTo(logs * events);
    assertThat(after.bytesRead - before).isLessThan(2L * logs * events * text.length());
  }
}
