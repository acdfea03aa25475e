package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.node.NodeGuardian;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Planned transfers of leadership avoid a replica that still builds a search index. */
class IndexedLeadersTest {
  @Test
  void preferredLeaderWaitsForItsIndex() {
    try (ReshardingRun run =
        new ReshardingRun(
            1, Scenario.threeNodes().ofOneShard(), "memdi.cluster.leaders = spread")) {
      run.runMillis(5000);
      Cluster.Life preferred = run.leaderOf(0);
      createIndexButNotOn(preferred, run);
      run.cluster.transferLeadership(preferred, 0, Optional.empty());
      run.runMillis(10_000);
      assertThat(run.leaderOf(0).id()).isNotEqualTo(preferred.id());

      run.await(
          "the leadership returns",
          () -> run.cluster.leaderOf(0).equals(Optional.of(preferred.machine())));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void stoppingLeaderChoosesTheFollowerWithAnIndex(int follower) {
    try (ReshardingRun run = new ReshardingRun(1, Scenario.threeNodes().ofOneShard())) {
      run.runMillis(5000);
      Cluster.Life leader = run.leaderOf(0);
      var followers = run.cluster.lives().stream().filter(it -> !it.equals(leader)).toList();
      createIndexButNotOn(followers.get(follower), run);
      leader.guardian().tell(new NodeGuardian.StepAside());
      run.runMillis(500);
      assertThat(run.leaderOf(0).id()).isEqualTo(followers.get(1 - follower).id());
    }
  }

  private static void createIndexButNotOn(Cluster.Life slow, ReshardingRun run) {
    slow.machine()
        .delayActors(name -> name.startsWith("indexer-") ? Duration.ofSeconds(15).toNanos() : 0);
    run.call(SearchRequests.operation(SearchRequests.INDEXES.getFirst()));
    run.runMillis(1000);
  }
}
