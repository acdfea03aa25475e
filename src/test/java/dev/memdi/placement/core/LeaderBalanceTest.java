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
      requests(i, 1_000, "a", 0);
    }
  }

  private void requests(int shard, long load, String node, int percent) {
    ShardReport old = told.get(shard);
    RequestOrigin origin =
        node.isEmpty() ? RequestOrigin.UNKNOWN : new RequestOrigin(node, percent);
    told.put(
        shard,
        new ShardReport(
            shard, 1, old.size(), load, old.voters(), old.answering(), old.idleMillis(), origin));
  }

  @Test
  void theNodeThatMostRequestsComeThroughLeads() {
    requests(1, 1_000, "c", 67);

    Reassign change = (Reassign) next();

    assertThat(change.after().why().isOfLeader()).isTrue();
    assertThat(change.shard()).isEqualTo(1);
    assertThat(change.after().lead()).isEqualTo("c");
    assertThat(change.after().why()).isEqualTo(Reason.REQUESTS);
  }

  @Test
  void noLeaderFollowsLessThanTwoThirds() {
    requests(1, 1_000, "c", 66);

    assertHolds(next(), Cause.BALANCED);
  }

  @Test
  void noLeaderFollowsAFewRequests() {
    for (int i = 0; i < 3; i++) {
      requests(i, 9, "c", 100);
    }

    assertHolds(next(), Cause.BALANCED);
  }

  @Test
  void noNodeLeadsAll() {
    for (int i = 0; i < 3; i++) {
      requests(i, 1_000, "c", 100);
    }
    Reassign first = (Reassign) next();
    shards.put(first.shard(), new CatalogShard(first.shard(), 3, true, first.after()));

    assertThat(first.after().lead()).isEqualTo("c");
    assertHolds(next(), Cause.BALANCED);
  }

  /** Clients that know the leaders ask them, wherever they are. */
  @Test
  void requestsThatFollowLeadersHoldNone() {
    shards.put(1, new CatalogShard(1, 3, true, shards.get(0).assignment())); // a leads two
    requests(0, 1_000, "a", 100);
    requests(1, 1_000, "a", 100);
    requests(2, 1_000, "c", 100);

    Reassign change = (Reassign) next();

    assertThat(change.after().lead()).isEqualTo("b");
    assertThat(change.after().why()).isEqualTo(Reason.LEADERS);
  }

  @Test
  void aNodeThatIsAwayLeadsAgainWhenItIsBack() {
    silence("a", 60);
    requests(0, 1_000, "b", 100); // which was elected

    assertThat(next()).isNotInstanceOf(Reassign.class);
  }

  @Test
  void aLeaderStaysUntilItIsKnownWhereItsRequestsComeIn() {
    for (int i = 0; i < 3; i++) {
      requests(i, i == 0 ? 0 : 1_000, "", 0);
    }
    shards.put(1, new CatalogShard(1, 3, true, shards.get(2).assignment())); // c leads two
    assertHolds(next(), Cause.BALANCED);

    requests(1, 1_000, "a", 0);
    assertThat(next()).isInstanceOf(Reassign.class);
  }

  @Test
  void noLeaderFollowsIfBalancingIsOff() {
    settings =
        new PlacementSettings(
            settings.replaceInMemoryAfter(),
            settings.replaceOnDiskAfter(),
            false,
            settings.reportInterval());
    requests(1, 1_000, "c", 100);

    assertHolds(next(), Cause.BALANCED);
  }
}
