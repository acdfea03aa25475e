package dev.memdi.durable;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.durable.disk.Disk;
import dev.memdi.durable.disk.DiskFile;
import dev.memdi.durable.disk.FileDisk;
import dev.memdi.durable.disk.SegmentName;
import dev.memdi.durable.disk.SharedDisk;
import dev.memdi.durable.disk.SnapshotName;
import dev.memdi.durable.journal.FragileDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Quarantines damaged logs: files of a real directory, and of a disk that fails. */
class QuarantineTest {
  private static final String ID = "memdi/a/default/0";
  private static final String ASIDE = "damaged-memdi%2fa%2fdefault%2f0";
  private static final String SEGMENT = SegmentName.plain(1);
  private static final String PACKED = SegmentName.packed(2);
  private static final String OWN = SnapshotName.of(ID, 7, 8).file();
  private static final String OTHERS = SnapshotName.of("memdi/a/default/1", 7, 8).file();

  @TempDir Path directory;
  private FileDisk disk;
  private Quarantine subdirectory;

  @BeforeEach
  void fill() throws IOException {
    disk = FileDisk.open(directory);
    subdirectory = new Quarantine(ID, List.of(disk));
    for (String name : List.of(SEGMENT, PACKED, OWN, OTHERS, "memdi.properties")) {
      write(disk, name, name);
    }
  }

  @AfterEach
  void close() throws IOException {
    disk.close();
  }

  private static void write(Disk disk, String name, String text) throws IOException {
    try (DiskFile file = disk.create(name, 0)) {
      file.write(ByteBuffer.wrap(text.getBytes(java.nio.charset.StandardCharsets.UTF_8)), 0);
    }
  }

  private static void keep(Quarantine subdirectory) throws IOException {
    assertThat(subdirectory.keep().toCompletableFuture()).isCompleted();
  }

  private List<String> content() throws IOException {
    try (Stream<Path> files = Files.list(directory.resolve(ASIDE))) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    }
  }

  @Test
  void segmentsAndItsOwnSnapshotsAreKeptWhateverBecomesOfTheLog() throws IOException {
    assertThat(subdirectory.place()).isEmpty();

    keep(subdirectory);

    assertThat(subdirectory.place()).contains(directory.resolve(ASIDE).toString());
    assertThat(disk.list())
        .as("what is read as the log")
        .containsExactly(SEGMENT, PACKED, "memdi.properties", OWN, OTHERS);
    for (String name : disk.list()) {
      disk.delete(name);
    }
    assertThat(content()).containsExactly(SEGMENT, PACKED, OWN);
    assertThat(directory.resolve(ASIDE).resolve(SEGMENT)).hasContent(SEGMENT);
  }

  @Test
  void firstQuarantinedLogStaysUntilItIsDisposedOf() throws IOException {
    keep(subdirectory);
    write(disk, SegmentName.plain(3), "later");

    keep(subdirectory);
    assertThat(content()).containsExactly(SEGMENT, PACKED, OWN);

    assertThat(subdirectory.markReplaced().toCompletableFuture()).isCompleted();
    assertThat(subdirectory.dispose().toCompletableFuture()).isCompleted();
    assertThat(directory.resolve(ASIDE)).doesNotExist();
    assertThat(subdirectory.place()).isEmpty();
    keep(subdirectory);
    assertThat(content()).containsExactly(SEGMENT, PACKED, SegmentName.plain(3), OWN);
  }

  @Test
  void laterLogsGetNumbersAndNoneIsDiscardedWithoutOne() throws IOException {
    for (int log = 1; log <= 9; log++) {
      write(disk, SegmentName.plain(10 + log), "later");
      assertThat(subdirectory.keepBesideEarlier().toCompletableFuture()).isCompleted();
      assertThat(subdirectory.keepBesideEarlier().toCompletableFuture())
          .as("repeated")
          .isCompleted();
      assertThat(subdirectory.markReplaced().toCompletableFuture()).isCompleted();
    }
    assertThat(content()).doesNotContain(SegmentName.plain(12));
    assertThat(directory.resolve(ASIDE + "-2").resolve(SegmentName.plain(12))).exists();

    assertThatThrownBy(subdirectory::keepBesideEarlier).hasMessageContaining("move them away");
    assertThat(subdirectory.isBeingDiscarded()).isFalse();

    disk.deleteDirectory(ASIDE);
    assertThat(subdirectory.place()).contains(directory.resolve(ASIDE + "-2").toString());
    assertThat(subdirectory.dispose().toCompletableFuture()).isCompleted();
    assertThat(subdirectory.place()).isEmpty();
  }

  @Test
  void failedAttemptLeavesAnEarlierLogAlone() throws IOException {
    FragileDisk fragile = new FragileDisk();
    write(fragile, SEGMENT, "records");
    Quarantine there = new Quarantine(ID, List.of(new SharedDisk(fragile, Runnable::run)));
    keep(there);
    assertThat(there.markReplaced().toCompletableFuture()).isCompleted();
    fragile.forcesFail = true;

    assertThat(there.keep().toCompletableFuture()).isCompletedExceptionally();

    assertThat(there.place()).isPresent();
  }

  @Test
  void unfinishedQuarantineOfAnEarlierRunIsRetried() throws IOException {
    Path unfinished = Files.createDirectory(directory.resolve(ASIDE + ".new"));
    Files.writeString(unfinished.resolve("of old"), "rest");
    assertThat(subdirectory.place()).isEmpty();

    keep(subdirectory);

    assertThat(content()).containsExactly(SEGMENT, PACKED, OWN);
    assertThat(unfinished).doesNotExist();
  }

  @Test
  void aFileThatIsGoneMeanwhileLeavesNothingHalfDone() throws IOException {
    assertThatThrownBy(() -> disk.linkInto(List.of(SEGMENT, "gone"), ASIDE))
        .isInstanceOf(NoSuchFileException.class);

    assertThat(subdirectory.place()).isEmpty();
    keep(subdirectory);
    assertThat(content()).containsExactly(SEGMENT, PACKED, OWN);
  }

  @Test
  void unsyncedLinksDoNotCountAsQuarantined() throws IOException {
    FragileDisk fragile = new FragileDisk();
    write(fragile, SEGMENT, "records");
    Quarantine there = new Quarantine(ID, List.of(new SharedDisk(fragile, Runnable::run)));
    fragile.forcesFail = true;

    assertThat(there.keep().toCompletableFuture()).isCompletedExceptionally();
    assertThat(there.place()).isEmpty();
    fragile.forcesFail = false;
    keep(there);

    assertThat(new Quarantine(ID, List.of(fragile.crash(new SplittableRandom(1)))).place())
        .contains(Path.of("memory", ASIDE).toString());
  }

  @Test
  void discardMarkSurvivesFailuresAndCrashesUntilTheLogIsReplaced() throws IOException {
    FragileDisk fragile = new FragileDisk();
    write(fragile, SEGMENT, "records");
    Quarantine there = new Quarantine(ID, List.of(new SharedDisk(fragile, Runnable::run)));
    assertThat(there.isBeingDiscarded()).isFalse();
    keep(there);
    fragile.delete(SEGMENT);
    fragile.forcesFail = true;
    assertThat(there.keep().toCompletableFuture()).isCompletedExceptionally();
    fragile.forcesFail = false;

    FragileDisk later = fragile.crash(new SplittableRandom(1));
    Quarantine found = new Quarantine(ID, List.of(new SharedDisk(later, Runnable::run)));

    assertThat(found.isBeingDiscarded()).isTrue();
    assertThat(found.place()).as("what was kept before").isPresent();
    assertThat(found.markReplaced().toCompletableFuture()).isCompleted();
    Quarantine last = new Quarantine(ID, List.of(later.crash(new SplittableRandom(2))));
    assertThat(last.isBeingDiscarded()).isFalse();
    assertThat(last.place()).isPresent();
  }

  /** Otherwise the new log would be discarded with all that it has acknowledged. */
  @Test
  void replacementCountsOnlyOnceItIsDurable() throws IOException {
    FragileDisk fragile = new FragileDisk();
    write(fragile, SEGMENT, "records");
    Quarantine there = new Quarantine(ID, List.of(new SharedDisk(fragile, Runnable::run)));
    keep(there);
    fragile.forcesFail = true;

    assertThat(there.markReplaced().toCompletableFuture()).isCompletedExceptionally();
    assertThat(there.isBeingDiscarded()).isTrue();

    fragile.forcesFail = false;
    assertThat(there.markReplaced().toCompletableFuture()).isCompleted();
    assertThat(
            new Quarantine(ID, List.of(fragile.crash(new SplittableRandom(1)))).isBeingDiscarded())
        .isFalse();
  }
}
