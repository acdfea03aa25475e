package dev.memdi.placement.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.placement.core.Decision.Cause;
import dev.memdi.placement.core.Decision.Reassign;
import dev.memdi.placement.core.ShardAssignment.Reason;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Each of three nodes leads one shard. */
class LeaderBalanceTest extends PlannedCluster {
  @BeforeEach
  void oneShardEach() {
    nodes("a", "b", "c");
    for (int i = 0; i < 3; i++) {
      shard(i, true, "a", "b", "c");
      load(i, 1_000, true);
    }
  }

  private void load(int shard, long load, boolean isSteady) {
    ShardReport old = told.get(shard);
    told.put(
        shard,
        new ShardReport(
            shard, 1, old.size(), load, old.voters(), old.answering(), old.idleMillis(), isSteady));
  }

  private void lead(int shard, String node, Reason why) {
    ShardAssignment old = shards.get(shard).assignment();
    shards.put(
        shard,
        new CatalogShard(shard, 3, true, old.changed(old.nodes(), node, why, old.since()), ""));
  }

  @Test
  void leadersThatAnEarlierReleaseMovedToTheirRequestsSpreadAgain() {
    lead(1, "c", Reason.REQUESTS);
    lead(2, "c", Reason.REQUESTS);

    Reassign change = (Reassign) next();

    assertThat(change.after().lead()).isEqualTo("b");
    assertThat(change.after().why()).isEqualTo(Reason.LEADERS);
    shards.put(change.shard(), new CatalogShard(change.shard(), 3, true, change.after(), ""));
    assertHolds(next(), Cause.BALANCED);
  }

  @Test
  void aNodeThatIsAwayLeadsAgainWhenItIsBack() {
    lead(1, "a", Reason.LEADERS);
    silence("a", 60);

    assertThat(next()).isNotInstanceOf(Reassign.class);
  }

  @Test
  void sickNodeGetsNoLeader() {
    lead(1, "c", Reason.LEADERS);
    sick.add("b");

    assertHolds(next(), Cause.BALANCED);
  }

  @Test
  void aLeaderStaysUntilItsLoadIsSteady() {
    for (int i = 0; i < 3; i++) {
      load(i, 1_000, false);
    }
    lead(1, "c", Reason.LEADERS);
    assertHolds(next(), Cause.BALANCED);

    load(1, 1_000, true);
    assertThat(next()).isInstanceOf(Reassign.class);
  }

  @Test
  void noLeaderMovesIfBalancingIsOff() {
    settings =
        new PlacementSettings(
            settings.replaceInMemoryAfter(),
            settings.replaceOnDiskAfter(),
            false,
            settings.reportInterval());
    lead(1, "c", Reason.LEADERS);

    assertHolds(next(), Cause.BALANCED);
  }
}
