package dev.memdi.durable.disk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.durable.journal.FragileDisk;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** A failed fsync of the directory also affects the other users of the disk. */
class SharedDiskTest {
  private final FragileDisk fragile = new FragileDisk();
  private final SharedDisk disk = new SharedDisk(fragile, Runnable::run);

  private boolean forceSucceeds() {
    return !disk.forceNames().toCompletableFuture().isCompletedExceptionally();
  }

  /** An fsync that may have lost what was named before it. */
  private void aForceFails() {
    fragile.forcesFail = true;
    assertThat(forceSucceeds()).isFalse();
    fragile.forcesFail = false;
  }

  @Test
  void nameIsNotDurableAfterAnotherUsersFsyncFailed() throws IOException {
    disk.create("journal-1.tmp", 0);
    disk.rename("journal-1.tmp", "journal-1.seg.zst");
    aForceFails();
    assertThat(forceSucceeds()).isFalse();
    assertThat(forceSucceeds()).isFalse();
  }

  @Test
  void removingTheDoubtfulNameLetsFsyncsSucceed() throws IOException {
    disk.create("journal-1.seg", 0);
    aForceFails();
    disk.delete("journal-1.seg");
    disk.create("journal-2.seg", 0);
    assertThat(forceSucceeds()).isTrue();
  }

  @Test
  void nameCreatedAfterTheFailureIsNotInDoubt() throws IOException {
    aForceFails();
    disk.create("journal-1.seg", 0);
    assertThat(forceSucceeds()).isTrue();
  }

  @Test
  void nameSyncedBeforeTheFailureIsNotInDoubt() throws IOException {
    disk.create("journal-1.seg", 0);
    assertThat(forceSucceeds()).isTrue();
    aForceFails();
    assertThat(forceSucceeds()).isTrue();
  }

  @Test
  void unfinishedFileNeedsNoDurableName() throws IOException {
    disk.create("journal-1.tmp", 0);
    aForceFails();
    assertThat(forceSucceeds()).isTrue();
    disk.rename("journal-1.tmp", "journal-1.seg.zst");
    assertThat(forceSucceeds()).isTrue();
  }
}
