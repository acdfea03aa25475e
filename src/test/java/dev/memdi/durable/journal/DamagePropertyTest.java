package dev.memdi.durable.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.api.jdk.Digests;
import dev.memdi.durable.DurableLog;
import dev.memdi.durable.disk.SegmentName;
import dev.memdi.testing.FewerTries;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.lifecycle.AddLifecycleHook;
import org.junit.jupiter.api.Test;

/**
 * Bits that flip: each is reported for the logs that it concerns, or changes nothing that is read.
 */
@AddLifecycleHook(FewerTries.class)
class DamagePropertyTest {
  private static final long SEGMENT = 8 * 1024;

  @Property(tries = 500)
  void aDamagedSectorIsReportedOrHarmless(@ForAll long seed) throws IOException {
    var random = new SplittableRandom(seed);
    FragileDisk disk = new FragileDisk();
    Map<String, List<String>> written = fill(disk, random);
    if (random.nextBoolean()) {
      var idle = new LogDriver(disk, SEGMENT, random.nextLong());
      idle.highest("a").get();
      if (random.nextBoolean()) {
        idle.pack();
      }
      idle.log.close();
    }
    FragileDisk damaged = disk.restart();
    List<String> files = damaged.list();
    String hit = files.get(random.nextInt(files.size()));
    byte[] bytes = damaged.bytes(hit);
    int at = random.nextInt(bytes.length);
    // In the last file a stretch may take the last record and all that marks it as synced: that
    // can't be told from a write that a crash cut short.
    int length = hit.equals(files.getLast()) ? 1 : random.nextInt(1, 600);
    for (int i = at; i < Math.min(bytes.length, at + length); i++) {
      bytes[i] ^= (byte) (1 << random.nextInt(8));
    }
    judge(new LogDriver(damaged, SEGMENT), written);
  }

  private static Map<String, List<String>> fill(FragileDisk disk, SplittableRandom random)
      throws IOException {
    Map<String, List<String>> written = new LinkedHashMap<>();
    var log = new LogDriver(disk, SEGMENT, random.nextLong());
    int writes = random.nextInt(1, 60);
    for (int i = 0; i < writes; i++) {
      String id = List.of("a", "b", "c").get(random.nextInt(3));
      List<String> events = written.computeIfAbsent(id, _ -> new ArrayList<>());
      String text = "e" + i + "x".repeat(random.nextInt(700));
      int number = events.size() + 1;
      log.write(id, number, text).get();
      events.add(number + "-" + number + ":" + text);
    }
    return written;
  }

  private static void judge(LogDriver log, Map<String, List<String>> written) {
    written.forEach((id, events) -> {
      try {
        assertThat(log.read(id)).isEqualTo(events);
      } catch (IOException e) {
        assertThat(cause(e)).isInstanceOf(JournalDamagedException.class);
        assertThat(cause(e)).hasMessageContaining("journal-0").hasMessageContaining("byte");
      }
    });
  }

  private static Throwable cause(IOException e) {
    return e instanceof JournalDamagedException || e.getCause() == null ? e : e.getCause();
  }

  @Test
  void damageToOneIsNoneOfTheOthersBusiness() throws IOException {
    FragileDisk disk = new FragileDisk();
    var log = new LogDriver(disk, SEGMENT);
    log.write("a", 1, "this one is hit").get();
    log.write("b", 1, "b").get();
    log.write("a", 2, "a").get();
    FragileDisk damaged = disk.restart();
    flip(damaged, "this one");
    var again = new LogDriver(damaged, SEGMENT);
    assertThat(again.read("b")).containsExactly("1-1:b");
    assertThat(again.warnings).anyMatch(warning -> warning.startsWith("damaged: journal-0"));
    assertDamaged(again, "a");
    // What is not wanted is not missed.
    assertThat(again.read("a", 2, 2)).containsExactly("2-2:a");
  }

  @Test
  void logThatMayHaveLostEventsIsNotRecovered() throws IOException {
    FragileDisk disk = new FragileDisk();
    var log = new LogDriver(disk, SEGMENT);
    log.write("before", 1, "one").get();
    log.write("proven", 1, "one").get();
    log.write("unknown", 1, "one").get();
    log.write("proven", 2, "two").get();
    FragileDisk damaged = disk.restart();
    flip(damaged, "unknown");
    for (int life = 0; life < 3; life++) {
      var again = new LogDriver(damaged, SEGMENT);
      assertThat(again.read("proven")).hasSize(2 + life);
      assertDamaged(again, "before");
      assertDamaged(again, "unknown");
      assertDamaged(again, "never heard of");
      assertThat(again.write("never heard of", 1, "refused").failure())
          .isInstanceOf(JournalDamagedException.class);
      assertDamaged(again, "never heard of");
      again.write("proven", 3 + life, "more").get();
      again.log.close();
      damaged = damaged.restart();
    }
  }

  @Test
  void discardedLogStartsEmptyAndStaysIntact() throws IOException {
    FragileDisk disk = new FragileDisk();
    var log = new LogDriver(disk, SEGMENT);
    log.write("hit", 1, "one").get();
    log.write("hit", 2, "two").get();
    log.write("another", 1, "one").get();
    FragileDisk damaged = disk.restart();
    flip(damaged, "hit");

    var again = new LogDriver(damaged, SEGMENT);
    for (String id : List.of("hit", "never heard of")) {
      assertDamaged(again, id);
      again.delete(id, Long.MAX_VALUE).get();
      assertThat(again.read(id)).isEmpty();
      long next = again.highest(id).get() + 1;
      again.write(id, next, "new").get();
      again.log.close();
      damaged = damaged.restart();
      again = new LogDriver(damaged, SEGMENT);
      assertThat(again.read(id)).containsExactly(next + "-" + next + ":new");
    }
  }

  @Test
  void indexThatRotsAfterTheStartIsReplacedByTheRecords() throws IOException {
    FragileDisk disk = threeSegments();
    var log = new LogDriver(disk, SEGMENT);
    List<String> events = log.read("a");
    Footer.Summary summary = log.plan("a", 1, 1).get().parts().getFirst().summary();
    byte[] bytes = disk.bytes(SegmentName.plain(1));

    bytes[(int) summary.block().offset()] ^= 1;
    assertThat(log.read("a")).hasSize(9).isEqualTo(events);

    bytes[(int) summary.lastOffset()] ^= 1;
    assertThatThrownBy(() -> log.read("a", 1, 3)).isInstanceOf(JournalDamagedException.class);
  }

  @Test
  void missingSegmentIsDamageAndNoReplaySkipsIt() throws IOException {
    for (int missing = 1; missing <= 2; missing++) {
      FragileDisk disk = threeSegments();
      disk.delete(SegmentName.plain(missing));

      assertThat(new LogDriver(disk, SEGMENT).highest("a").failure())
          .hasMessageContaining("are missing");
      ReplayPlan plan = ReplayPlan.of("a", 0, Long.MAX_VALUE, JournalRecovery.read(disk));
      var cursor = new ReplayCursor(plan, new ReplayCursor.SharedWindow());
      for (int event = 1; event <= 3 * (missing - 1); event++) {
        assertThat(cursor.next().head().first()).isEqualTo(event);
      }
      assertThatThrownBy(cursor::next).hasMessageContaining("follows event");
    }
  }

  @Test
  void lostLastEventsAreMissedIfADeletionHasRecordedTheirNumber() throws IOException {
    FragileDisk disk = threeSegments();
    new LogDriver(disk, SEGMENT).delete("a", 1).get();
    FragileDisk damaged = disk.restart();
    damaged.delete(SegmentName.plain(3));

    assertDamaged(new LogDriver(damaged, SEGMENT), "a");
  }

  @Test
  void recordLostBetweenTwoOthersStopsWritesAndPartialDeletions() throws IOException {
    FragileDisk disk = new FragileDisk();
    var log = new LogDriver(disk, SEGMENT);
    log.write("a", 1, "one").get();
    log.write("a", 2, "two").get();
    long second = log.plan("a", 2, 2).get().parts().getFirst().summary().lastOffset();
    log.write("a", 3, "three").get();
    FragileDisk damaged = disk.restart();
    damaged.bytes(SegmentName.plain(1))[(int) second] ^= 1;

    var again = new LogDriver(damaged, SEGMENT);

    assertThat(again.write("a", 4, "four").failure()).isInstanceOf(JournalDamagedException.class);
    assertThat(again.delete("a", 3).failure()).isInstanceOf(JournalDamagedException.class);
    assertThat(again.plan("a", 3, 3).failure()).isInstanceOf(JournalDamagedException.class);
  }

  @Test
  void segmentNeedsOneCopyOfItsHeaderAndIsKeptWithoutAny() throws IOException {
    FragileDisk disk = threeSegments();
    String last = SegmentName.plain(3);

    disk.bytes(last)[20] ^= 1;
    assertThat(new LogDriver(disk, SEGMENT).read("a")).hasSize(9);

    disk.bytes(last)[SegmentHeader.BYTES / 2 + 20] ^= 1;
    assertDamaged(new LogDriver(disk, SEGMENT), "a");
    assertThat(disk.list()).contains(last);
  }

  /** As damage, it would be discarded. */
  @Test
  void segmentOfANewerFormatIsRefusedAndIsNoDamage() throws IOException {
    FragileDisk disk = threeSegments();
    byte[] bytes = disk.bytes(SegmentName.plain(3));
    ByteBuffer.wrap(bytes).putInt(8, 2).putInt(28, Digests.crc32c(bytes, 0, 28));

    Throwable failure = new LogDriver(disk, SEGMENT).highest("a").failure();

    assertThat(failure).hasMessageContaining("format version 2");
    assertThat(DurableLog.isDamage(failure)).isFalse();
    assertThat(JournalRecovery.read(disk).damage("a")).as("for a reader").isNotNull();
  }

  @Test
  void damagedCompressedBlockHidesOnlyItsOwnRecords() throws IOException {
    FragileDisk disk = new FragileDisk();
    var log = new LogDriver(disk, 1 << 18);
    String large = "x".repeat(PackedSource.BLOCK);
    log.write("hit", 1, large).get();
    log.write("spared", 1, large).get();
    log.log.close();
    var packing = new LogDriver(disk, SEGMENT);
    packing.highest("hit").get();
    packing.pack();
    disk.bytes(SegmentName.packed(1))[SegmentHeader.BYTES + 4] ^= 1;

    var again = new LogDriver(disk, SEGMENT);

    assertDamaged(again, "hit");
    assertThat(again.read("spared")).containsExactly("1-1:" + large);
  }

  /** The index of the repaired segment would hide that a record is missing. */
  @Test
  void damageThatARepairFindsIsStillKnownAfterARestart() throws IOException {
    FragileDisk disk = new FragileDisk();
    var log = new LogDriver(disk, SEGMENT);
    log.write("hit", 1, "one").get();
    log.write("another", 1, "one").get();
    flip(disk, "hit");
    disk.slow = true;
    var failing = log.write("another", 2, "two");
    disk.slow = false;
    disk.failForces();
    assertThat(failing.failure()).hasMessageContaining("Input/output");

    assertThat(new LogDriver(disk.restart(), SEGMENT).highest("hit").failure())
        .isInstanceOf(JournalDamagedException.class);
  }

  /** Only the mark that an idle writer adds tells this damage from a torn write. */
  @Test
  void damageToTheLastConfirmedRecordIsReported() throws IOException {
    FragileDisk disk = new FragileDisk();
    new LogDriver(disk, SEGMENT).write("a", 1, "confirmed").get();
    flip(disk, "confirmed");

    assertDamaged(new LogDriver(disk.restart(), SEGMENT), "a");
  }

  @Test
  void damageNextToATornWriteIsNotCutOffWithIt() throws IOException {
    FragileDisk disk = new FragileDisk();
    var log = new LogDriver(disk, SEGMENT);
    log.write("a", 1, "confirmed").get();
    log.queue(true, LogDriver.events("torn", 1, 1, "one"));
    log.queue(true, LogDriver.events("intact", 1, 1, "one"));
    long intact = log.plan("intact", 1, 1).get().parts().getFirst().summary().lastOffset();
    Arrays.fill(disk.bytes(SegmentName.plain(1)), SegmentHeader.BYTES, (int) intact, (byte) 0);

    var again = new LogDriver(disk, SEGMENT);

    assertDamaged(again, "a");
    assertThat(again.log.catalog().highest("intact")).as("after the torn write").isZero();
  }

  @Test
  void zerosInsteadOfTheRecordsOfAnEarlierSegmentAreNoUnusedSpace() throws IOException {
    FragileDisk disk = threeSegments();
    byte[] bytes = disk.bytes(SegmentName.plain(1));
    Arrays.fill(bytes, SegmentHeader.BYTES, bytes.length, (byte) 0);

    assertDamaged(new LogDriver(disk, SEGMENT), "b");
  }

  @Test
  void damagedRecordSparesOtherLogsAlsoWhenItsSegmentIsNoLongerTheLast() throws IOException {
    FragileDisk disk = new FragileDisk();
    var log = new LogDriver(disk, SEGMENT);
    log.write("quiet", 1, "one").get();
    log.write("a", 1, "this one is hit").get();
    flip(disk, "this one");
    new LogDriver(disk, SEGMENT).write("later", 1, "one").get();

    assertThat(new LogDriver(disk, SEGMENT).read("quiet")).containsExactly("1-1:one");
  }

  /** Without the segment, a log that had its only events in the hole would look new. */
  @Test
  void segmentWithAHoleIsNeverDeleted() throws IOException {
    FragileDisk disk = new FragileDisk();
    var log = new LogDriver(disk, SEGMENT);
    log.write("hit", 1, "one").get();
    log.write("another", 1, "x".repeat(1000)).get();
    flip(disk, "hit");

    var again = new LogDriver(disk, SEGMENT);
    again.delete("another", 1).get();

    assertThat(again.log.catalog().segments())
        .filteredOn(again.log.catalog()::isDead)
        .extracting(Segment::number)
        .doesNotContain(1L);
    assertDamaged(new LogDriver(disk, SEGMENT), "hit");
  }

  /** A closed journal with three events of "a" in each segment, and one of "b" in the first. */
  private static FragileDisk threeSegments() throws IOException {
    FragileDisk disk = new FragileDisk();
    var log = new LogDriver(disk, SEGMENT);
    log.write("b", 1, "b").get();
    for (int i = 1; i <= 9; i++) {
      log.write("a", i, "x".repeat(1200)).get();
    }
    log.log.close();
    assertThat(disk.list()).hasSize(3);
    return disk;
  }

  private static void flip(FragileDisk disk, String text) {
    byte[] bytes = disk.bytes(disk.list().getFirst());
    int at = new String(bytes, java.nio.charset.StandardCharsets.ISO_8859_1).indexOf(text);
    bytes[at] ^= 4;
  }

  private static void assertDamaged(LogDriver log, String id) {
    try {
      assertThat(log.read(id)).as("what is read of " + id).isNull();
    } catch (IOException e) {
      assertThat(cause(e)).isInstanceOf(JournalDamagedException.class);
    }
  }
}
