package dev.memdi.raft.environment;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.config.Settings;
import dev.memdi.memory.Accounts;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.memory.Use;
import dev.memdi.raft.storage.Flusher;
import org.junit.jupiter.api.Test;

/** However many replicas a node has, and whenever it gets them, their caches stay bounded. */
class CacheBudgetTest {
  private static final long MIB = 1 << 20;

  private final CacheBudget budget = budget("1GiB");

  private static CacheBudget budget(String memory) {
    Settings settings = Settings.from(ConfigFactory.parseString("memdi.limits.memory = " + memory));
    return new CacheBudget(
        settings.limits(), settings.raft(), settings.store().historyBytes(), Accounts.ample());
  }

  private static void assertShare(CacheBudget budget, long disk, long memory, long history) {
    CacheBudget.Share share = budget.share();
    assertThat(share.log().logBytes()).isEqualTo(disk * MIB);
    assertThat(share.log().memoryLogBytes()).isEqualTo(memory * MIB);
    assertThat(share.historyBytes()).isEqualTo(history * MIB);
  }

  @Test
  void aFewReplicasKeepWhatIsConfigured() {
    assertShare(budget, 64, 16, 16);
    for (int shard = 0; shard < 4; shard++) {
      budget.started(shard);
    }
    assertShare(budget, 64, 16, 16);
  }

  @Test
  void manyReplicasDivideWhatTheNodeHasUntilSomeAreGone() {
    for (int shard = 0; shard < 64; shard++) {
      budget.started(shard);
    }
    assertShare(budget, 4, 2, 2);

    for (int shard = 0; shard < 60; shard++) {
      budget.stopped(shard);
      budget.stopped(shard); // as when it had ended already
    }
    assertShare(budget, 64, 16, 16);
  }

  @Test
  void largeWorkCanCountOnLogsOnlyWhileNoLeaderRetainsOne() {
    MemoryAccount account = budget.account();
    long idle = account.affordable();
    account.reserve(Use.LOGS).set(account.rules().guarantee(Use.LOGS) + 20 * MIB);
    assertThat(account.affordable()).isEqualTo(idle);

    budget.retains(1, true);
    budget.retains(2, true);
    budget.retains(1, false);
    assertThat(account.affordable()).isEqualTo(idle - 20 * MIB);

    budget.stopped(2);
    assertThat(account.affordable()).isEqualTo(idle);
  }

  /** That is the memory for data in a heap of 256 MiB. */
  @Test
  void deltasAndRetainedLogsFitASmallHeapWhateverTheNumberOfShards() {
    CacheBudget small = budget("112MiB");
    for (int shards = 1; shards <= 64; shards++) {
      small.started(shards);
      small.retains(shards, true);
      long deltas = 2 * Flusher.limit(small.share().engineLog()); // one is being flushed
      long logs = 2 * small.retainedBytes(); // while a spill waits for the disk
      assertThat(shards * (deltas + logs)).isLessThanOrEqualTo(112 * MIB);
    }
  }

  @Test
  void aLogHoldsAtLeastWhatIsOnItsWayToAFollower() {
    CacheBudget small = budget("16MiB");
    for (int shard = 0; shard < 64; shard++) {
      small.started(shard);
    }
    assertThat(small.share().log().memoryLogBytes()).isEqualTo(MIB);
  }
}
