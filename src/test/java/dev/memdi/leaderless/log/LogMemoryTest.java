package dev.memdi.leaderless.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.leaderless.core.version.Dot;
import dev.memdi.leaderless.core.version.Version;
import dev.memdi.leaderless.data.PublishedKeys;
import dev.memdi.leaderless.data.SharedTable;
import dev.memdi.leaderless.data.VersionTable;
import dev.memdi.memory.Accounts;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.memory.Reservation;
import dev.memdi.memory.Use;
import java.util.List;
import org.junit.jupiter.api.Test;

class LogMemoryTest {
  private static final int VALUE = 100_000;

  private static final List<Version> VERSIONS =
      List.of(new Version(new Dot(1, 1), 1, Version.NO_DEADLINE, Bytes.wrap(new byte[VALUE])));

  private final MemoryAccount account = Accounts.ample();
  private final VersionTable table = SharedTable.of(new PublishedKeys());
  private final LogMemory memory = new LogMemory(account, table);

  private void write(int keys) {
    for (int i = 0; i < keys; i++) {
      table.put(Key.utf8("k" + i), VERSIONS);
    }
    memory.count(true);
  }

  private long used(Use use) {
    return account.child(use).used();
  }

  @Test
  void writesCountUntilTheirOwnBatchIsOnDisk() {
    write(10);
    memory.batchBegun();
    write(20);
    assertThat(used(Use.REPLICATION)).isBetween(88L * VALUE, 92L * VALUE);

    memory.batchWritten();
    memory.count(true);
    assertThat(used(Use.REPLICATION)).isBetween(58L * VALUE, 62L * VALUE);

    memory.count(false);
    assertThat(used(Use.REPLICATION)).as("after the log has failed").isZero();
  }

  @Test
  void snapshotCountsTheReplacedValuesUpToItsTable() {
    write(10);
    memory.snapshotBegun(0);
    write(4);
    assertThat(used(Use.SNAPSHOTS)).isBetween(3L * VALUE, 4L * VALUE);

    write(10);
    write(10);
    assertThat(used(Use.SNAPSHOTS)).isBetween(9L * VALUE, 10L * VALUE);

    memory.snapshotEnded();
    memory.count(true);
    assertThat(used(Use.SNAPSHOTS)).isZero();
  }

  @Test
  void snapshotCountsItsPageUntilItEnds() {
    write(10);
    memory.batchBegun();
    memory.snapshotBegun(10L * VALUE);
    memory.batchWritten();
    memory.count(true);
    assertThat(used(Use.REPLICATION)).isBetween(29L * VALUE, 31L * VALUE);

    memory.snapshotEnded();
    memory.count(true);
    assertThat(used(Use.REPLICATION)).isZero();
  }

  @Test
  void writesWaitOnlyForMemoryThatTheirOwnLogWillFree() {
    Reservation others = Accounts.fill(account, Use.REPLICATION);
    memory.count(true);
    assertThat(memory.isShort()).isFalse();

    write(1);
    assertThat(memory.isShort()).isTrue();

    memory.batchBegun();
    memory.batchWritten();
    memory.count(true);
    assertThat(memory.isShort()).isFalse();
    assertThat(others.child().waits()).isEqualTo(1);
  }
}
