package dev.memdi.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Burst;
import dev.memdi.api.Bytes;
import dev.memdi.api.NodeId;
import dev.memdi.config.RaftSettings;
import dev.memdi.raft.core.Input;
import dev.memdi.raft.core.Subject;
import dev.memdi.raft.core.log.Configuration;
import dev.memdi.raft.core.log.Entry;
import dev.memdi.raft.core.log.Log;
import dev.memdi.raft.core.log.Member;
import dev.memdi.raft.core.log.Payload;
import dev.memdi.raft.core.log.Peer;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CompactionTest {
  private static final long HANDED_OVER = 40;

  /** Two MiB, in entries of 64 KiB. */
  private static Log log(String... members) {
    Configuration configuration =
        Configuration.of(
            Stream.of(members)
                .map(name -> Member.voter(new Peer(new NodeId(name, 1), name + ":1")))
                .toList());
    Log log = Log.startingAt(new Log.Base(10, 1, 0, configuration));
    for (int index = 11; index <= 42; index++) {
      Burst burst = new Burst(1, Bytes.wrap(new byte[64 << 10]));
      log = log.append(new Entry(1, index, 0, new Payload.Commands(List.of(burst))));
    }
    return log;
  }

  private static RaftSettings.Snapshot limit(long memoryLogBytes) {
    return new RaftSettings.Snapshot(1 << 30, memoryLogBytes, 1000, 1 << 10);
  }

  @Test
  void halfOfWhatIsAppliedGoesWhenThereIsMuchOfIt() {
    assertThat(new Compaction().due(log("a", "b"), HANDED_OVER, limit(1 << 20)))
        .contains(new Input.Compact(25));
    assertThat(new Compaction().due(log("a", "b"), HANDED_OVER, limit(4 << 20))).isEmpty();
  }

  @Test
  void aLogThatNobodyElseCouldWantIsShort() {
    assertThat(new Compaction().due(log("a"), HANDED_OVER, limit(4 << 20)))
        .contains(new Input.Compact(25));
  }

  @Test
  void largeEntryStaysUntilTheSlowerFollowerHasItAndThenGoes() {
    Subject leader = Subject.leader("b", "c");
    leader.propose("x".repeat(4 << 20));
    leader.persisted().acknowledged("c");
    Compaction compaction = new Compaction();
    long last = leader.core.commit();
    Log log = leader.core.log();
    log.between(0, last).forEach(entry -> compaction.committed(entry, 16 << 20));

    assertThat(compaction.neededAfter(leader.core, leader.now, () -> 0)).isEqualTo(last - 1);
    assertThat(compaction.neededAfter(leader.core, leader.now + 60_000_000_000L, () -> 0))
        .as("for a silent follower")
        .isGreaterThan(last);
    assertThat(compaction.due(log.compactTo(last - 1), last - 1, limit(1 << 20))).isEmpty();

    leader.acknowledged("b");
    assertThat(compaction.neededAfter(leader.core, leader.now, () -> 0)).isGreaterThan(last);
    assertThat(compaction.due(log.compactTo(last - 1), last, limit(1 << 20)))
        .contains(new Input.Compact(last));
  }

  @Test
  void lastEntryGoesIfItIsFarAboveASmallShare() {
    Subject leader = Subject.leader("b", "c");
    leader.propose("x".repeat(5 << 19));
    leader.persisted().acknowledged("c");
    leader.acknowledged("b");
    Compaction compaction = new Compaction();
    long last = leader.core.commit();
    Log log = leader.core.log();
    log.between(0, last).forEach(entry -> compaction.committed(entry, 1 << 20));

    assertThat(compaction.due(log.compactTo(last - 1), last, limit(1 << 20)))
        .contains(new Input.Compact(last));
  }

  @Test
  void onlyALeaderWithALaggingMemberUsesItsWholeShare() {
    RaftSettings.Snapshot share = limit(16 << 20);
    Subject leader = Subject.leader("b", "c");
    for (int i = 0; i < 5; i++) {
      leader.propose("x".repeat(1 << 20));
    }
    leader.persisted().acknowledged("c");
    Log log = leader.core.log();

    assertThat(Compaction.limits(log, leader.core.role(), share)).isEqualTo(share);
    assertThat(Compaction.limits(log, Subject.ofThree().core.role(), share))
        .isEqualTo(limit(4 << 20));

    leader.acknowledged("b");
    assertThat(Compaction.limits(log, leader.core.role(), share)).isEqualTo(limit(4 << 20));
    assertThat(Compaction.limits(log, leader.core.role(), limit(1 << 20)))
        .isEqualTo(limit(1 << 20));
  }

  @Test
  void compactionIsRequestedOnce() {
    Compaction compaction = new Compaction();
    assertThat(compaction.due(log("a"), HANDED_OVER, limit(1 << 20))).isPresent();
    assertThat(compaction.due(log("a"), HANDED_OVER, limit(1 << 20))).isEmpty();
  }
}
