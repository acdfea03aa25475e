package dev.memdi.raft.environment;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Keyspaces;
import dev.memdi.config.RaftSettings;
import dev.memdi.config.Settings;
import dev.memdi.memory.Accounts;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReplicaBudgetTest {
  private static final long MIB = 1 << 20;

  private static CacheBudget caches(String memory) {
    Settings settings = Settings.from(ConfigFactory.parseString("memdi.limits.memory = " + memory));
    return new CacheBudget(
        settings.limits(), settings.raft(), settings.store().historyBytes(), Accounts.ample());
  }

  @Test
  void logGrowsAndShrinksWithTheTable() {
    var budget = new ReplicaBudget(caches("128GiB"), 0, 1, true);
    for (long table = 256 * MIB; table < 50_000 * MIB; table += table / 3) {
      RaftSettings.Snapshot log = budget.share(table).log();
      assertThat(log.logBytes()).isBetween(table / 4, table / 2);
      assertThat(log.logEntries()).isEqualTo(log.logBytes() / (64 * MIB) * 200_000);
    }
    assertThat(budget.share(0).log().logBytes()).isEqualTo(64 * MIB);
  }

  @Test
  void largeAndSmallLogsTogetherKeepTheirPartsOfTheMemory() {
    CacheBudget caches = caches("2GiB");
    var large = new ReplicaBudget(caches, 0, 1, true);
    var small = new ReplicaBudget(caches, 1, 8, true);
    IntStream.rangeClosed(2, 8).forEach(caches::started);

    CacheBudget.Share one = large.share(1024 * MIB);
    CacheBudget.Share each = small.share(0);

    assertThat(one.log().logBytes()).isEqualTo(256 * MIB).isEqualTo(8 * each.log().logBytes());
    assertThat(one.log().memoryLogBytes() + 8 * each.log().memoryLogBytes()).isLessThan(256 * MIB);
    assertThat(each.extraLogs()).isEqualTo(7);
    caches.stopped(0);
    assertThat(small.share(0).log().logBytes()).isEqualTo(64 * MIB);
  }

  @Test
  void oneShardKeepsAsManyChangesAsEight() {
    CacheBudget caches = caches("64GiB");
    CacheBudget.Share one = new ReplicaBudget(caches, 0, 1, false).share(0);
    CacheBudget.Share each = new ReplicaBudget(caches, 1, 8, false).share(0);

    assertThat(one.historyBytes()).isEqualTo(8 * each.historyBytes());
    assertThat(one.readerBytes()).isEqualTo(8 * each.readerBytes());
    assertThat(new ReplicaBudget(caches, Keyspaces.SYSTEM_SHARD, 1, false).share(0))
        .isEqualTo(each);
  }

  @Test
  void onlyLargeSnapshotsOfSmallChunksGetMoreWindows() {
    CacheBudget caches = caches("1GiB");
    var one = new ReplicaBudget(caches, 0, 1, true);

    assertThat(one.snapshotWindows(1000, 128 << 10)).isEqualTo(4);
    assertThat(one.snapshotWindows(1000, 4 * MIB)).isOne();
    assertThat(one.snapshotWindows(10, 128 << 10)).isOne();
    assertThat(new ReplicaBudget(caches, 1, 8, true).snapshotWindows(1000, 128 << 10)).isOne();
  }
}
