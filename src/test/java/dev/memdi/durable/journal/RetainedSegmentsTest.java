package dev.memdi.durable.journal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.durable.disk.SegmentName;
import dev.memdi.testing.FewerTries;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.lifecycle.AddLifecycleHook;

/**
 * Busy and quiet logs in one journal. A log whose share is too large deletes its events, as for a
 * snapshot: then the disk stays bounded, whatever is written, and through crashes.
 */
@AddLifecycleHook(FewerTries.class)
class RetainedSegmentsTest {
  private static final long SEGMENT = 16 * 1024;
  private static final long LOG_BYTES = 32 * 1024;
  private static final List<String> IDS = List.of("busy", "quiet", "rare", "once");

  /** One that is written to, one that was begun since the last look, and what they outgrow. */
  private static final long BOUND = IDS.size() * LOG_BYTES + 3 * SEGMENT;

  private FragileDisk disk = new FragileDisk();
  private LogDriver log = new LogDriver(disk, SEGMENT);

  @Property(tries = 50)
  void theDiskIsBounded(@ForAll long seed) throws IOException {
    var random = new SplittableRandom(seed);
    disk = new FragileDisk();
    log = new LogDriver(disk, SEGMENT, seed);
    write("once", "x");
    for (int i = 0; i < 1500; i++) {
      write("busy", "b".repeat(random.nextInt(600)));
      if (random.nextInt(15) == 0) {
        write("quiet", "q");
      }
      if (random.nextInt(150) == 0) {
        write("rare", "r");
      }
      if (random.nextInt(300) == 0) {
        disk = disk.crash(random);
        log = new LogDriver(disk, SEGMENT, random.nextLong());
      }
      assertThat(bytes()).isLessThan(BOUND);
    }
    assertThat(new HashSet<>(disk.list())).doesNotContain(SegmentName.plain(1));
  }

  @Example
  void droppedLogsDoNotRaiseTheBoundForEver() throws IOException {
    for (int i = 0; i < 50; i++) {
      write("dropped" + i, "d".repeat(300));
      log.delete("dropped" + i, 1).get();
    }
    write("once", "x");
    for (int i = 0; i < 1500; i++) {
      write("busy", "b".repeat(600));
      assertThat(bytes()).isLessThan(BOUND + SegmentCatalog.MAX_EMPTY_LOGS * LOG_BYTES);
    }
  }

  private void write(String id, String text) throws IOException {
    List<String> before = disk.list();
    long number = log.highest(id).get() + 1;
    log.write(id, number, text).get();
    if (!disk.list().equals(before)) {
      for (Map.Entry<String, Long> share : log.log.catalog().shares().entrySet()) {
        if (share.getValue() > LOG_BYTES) {
          log.delete(share.getKey(), log.highest(share.getKey()).get()).get();
        }
      }
    }
  }

  private long bytes() {
    return disk.list().stream().mapToLong(name -> disk.bytes(name).length).sum();
  }
}
