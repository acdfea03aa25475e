package dev.memdi.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.api.ClusterView;
import dev.memdi.api.Sickness;
import dev.memdi.config.Settings;
import dev.memdi.memory.Accounts;
import dev.memdi.raft.core.log.Log;
import dev.memdi.raft.environment.CacheBudget;
import dev.memdi.raft.maintenance.LogRetention;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A leader in memory sends b a snapshot. Its log has 1 MiB of its own, and a budget of 2 MiB. */
class LogRetentionTest {
  private static final int KIB = 1 << 10;
  private static final int CHUNKS = 12;

  private final Settings settings =
      Settings.from(ConfigFactory.parseString("memdi.limits.memory = 8MiB"));
  private final CacheBudget caches =
      new CacheBudget(settings.limits(), settings.raft(), 0, Accounts.ample());
  private final LogRetention retention = new LogRetention(0, caches, Optional.empty(), () -> false);
  private final Subject leader = Subject.leader("b", "c");
  private Log.Base base = beginSnapshot();

  private Log.Base beginSnapshot() {
    write(1);
    leader.tell(new Input.Compact(leader.core.commit()));
    leader.hear("b", new Message.Rejected(1, leader.progress("b").next() - 1, 0, 0, leader.now));
    leader.tell(new Input.Heartbeat());
    Log.Base taken = leader.core.log().baseAt(leader.core.commit());
    leader.tell(Inputs.snapshotTaken(taken, CHUNKS));
    assertThat(review()).isTrue();
    return taken;
  }

  private void write(int kib) {
    leader.propose("x".repeat(kib * KIB - 48)); // with the overhead of its entry
    leader.persisted().acknowledged("c");
  }

  private boolean review() {
    return retention.review(leader.core, leader.now, false, leader.core.commit());
  }

  private long capacityKib() {
    assertThat(review()).isTrue();
    return retention.room() / KIB;
  }

  private void has(int chunks) {
    leader.hear("b", new Message.SnapshotProgress(1, base.index(), chunks, leader.now));
    assertThat(review()).isTrue();
  }

  @Test
  void noWriteWaitsForTheSnapshotOfASickMember() {
    write(1024);
    retention.lags().viewChanged(ClusterView.EMPTY.withSick(Map.of("b", Sickness.SLOW_DISK)));

    has(1);

    assertThat(retention.room()).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void budgetOpensWithTheChunks() {
    write(1024);
    assertThat(capacityKib()).isZero();

    has(4);
    assertThat(capacityKib()).isEqualTo(512);

    caches.retains(1, true);
    has(8);
    assertThat(capacityKib()).as("shared with another shard").isEqualTo(512 + 256);
  }

  @Test
  void receiverThatStartsAgainOpensNothingTwiceAndLosesItsSnapshot() {
    has(4);
    write(1024 + 513);
    for (int i = 0; i < 3; i++) {
      leader.after(190);
      has(0);
      has(4);
      assertThat(capacityKib()).isNegative();
    }

    leader.after(190);
    assertThat(review()).isFalse();

    leader.tell(new Input.GiveUpSnapshot());
    assertThat(leader.leaderRole().snapshot()).isInstanceOf(Role.SnapshotState.None.class);
    assertThat(review()).isTrue();
    base = beginSnapshot();
    assertThat(retention.room()).as("writes do not wait again").isEqualTo(Long.MAX_VALUE);
    has(1);
    assertThat(capacityKib()).isEqualTo(1024 + 128);
  }

  @Test
  void snapshotWaitsWithoutKeepingTheLogWhileAnotherBlocksWrites() {
    assertThat(capacityKib()).isEqualTo(1024);
    assertThat(caches.takeTurn(1)).isTrue();

    assertThat(review()).isFalse();
    leader.tell(new Input.GiveUpSnapshot());
    base = beginSnapshot();
    assertThat(retention.withholdsChunks()).isTrue();
    assertThat(retention.room()).isEqualTo(Long.MAX_VALUE);
    write(1025);
    assertThat(review()).isFalse();

    caches.endTurn(1);
    assertThat(capacityKib()).isEqualTo(1024);
    assertThat(retention.withholdsChunks()).isFalse();
    assertThat(caches.takeTurn(1)).isFalse();
    leader.acknowledged("b");
    assertThat(review()).isTrue();
    assertThat(caches.takeTurn(1)).isTrue();
  }

  @Test
  void writesThatOutrunTheSnapshotEndItAndThenWaitLonger() {
    long hold = retention.longestHold(leader.core);
    has(1);
    write(2000);
    assertThat(capacityKib()).isNegative();

    write(100);

    assertThat(review()).isFalse();
    assertThat(retention.longestHold(leader.core)).isEqualTo(2 * hold);
  }

  @Test
  void writesContinueWhileTheReceiverStoresTheSnapshot() {
    has(CHUNKS - 1);
    write((int) capacityKib());

    leader.after(leader.core.parameters().storingNanos() / 4_000_000);

    assertThat(capacityKib()).isEqualTo(256);
  }

  @Test
  void afterItsSnapshotAMemberKeepsItsEntriesAndGainsOnTheWrites() {
    write(512);
    long first = leader.core.commit();
    write(512);
    leader.acknowledged("b", base.index());
    assertThat(capacityKib()).isZero();
    assertThat(retention.needsAfter()).isEqualTo(base.index());

    leader.acknowledged("b", first);
    assertThat(capacityKib()).isEqualTo(256);
    assertThat(retention.needsAfter()).isEqualTo(first);

    leader.acknowledged("b");
    assertThat(retention.review(leader.core, leader.now, true, leader.core.commit())).isTrue();
    assertThat(retention.room()).isEqualTo(Long.MAX_VALUE);
    assertThat(retention.needsAfter()).isEqualTo(Long.MAX_VALUE);
  }
}
