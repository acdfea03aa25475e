package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.api.Durability;
import dev.memdi.raft.core.SafetyRules;
import dev.memdi.sim.engine.PacketFate;
import dev.memdi.sim.engine.RunTrace;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.World;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** In a cluster without requests or pending work, only the leaders send heartbeats. */
class IdleClusterTest {
  private static final Duration SETTLED = Duration.ofSeconds(30);
  private static final Duration WATCHED = Duration.ofSeconds(10);
  private static final Duration HICCUP = Duration.ofMillis(950);
  private static final Duration AFTERWARDS = Duration.ofSeconds(3);

  private static final Bug WAKES_EVERY_SHARD =
      Bug.of(
          "sends heartbeats often to a member that was silent for a moment",
          new SafetyRules() {
            @Override
            public boolean mayRestWithout(long silentNanos) {
              return silentNanos < HICCUP.toNanos() / 2;
            }
          });

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("dev.memdi.sim.ScriptedRun#seeds")
  void aShardSendsOneBeatAndTwoAnswersForMostOfALease(long seed) {
    ScriptedRun.run(
        Scenario.threeNodes().withoutClients(),
        seed,
        it -> {
          it.world.run(SETTLED);
          long before = it.world.network().count(PacketFate.SENT);
          it.world.run(WATCHED);
          long sent = it.world.network().count(PacketFate.SENT) - before;

          assertThat(sent).isLessThanOrEqualTo(maxAtRest(it, WATCHED));
        });
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("dev.memdi.sim.ScriptedRun#seeds")
  @Tag("long")
  void shardsRestAlthoughANodePausesForAMoment(long seed) {
    ScriptedRun.run(Scenario.threeNodes().withoutClients(), seed, IdleClusterTest::followerPauses);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("dev.memdi.sim.ScriptedRun#seeds")
  void itIsNoticedIfAPauseWakesAllShards(long seed) {
    assertThatThrownBy(() ->
            ScriptedRun.run(
                Scenario.threeNodes().withoutClients().with(WAKES_EVERY_SHARD),
                seed,
                IdleClusterTest::followerPauses))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("messages after the pause");
  }

  private static void followerPauses(ScriptedRun it) {
    it.world.run(SETTLED);
    SimNode follower =
        it.world.nodes().stream()
            .filter(node ->
                IntStream.range(0, it.cluster.shards())
                    .noneMatch(
                        shard -> it.cluster.leaderOf(shard).filter(node::equals).isPresent()))
            .findFirst()
            .orElseThrow();
    follower.pause();
    it.world.run(HICCUP);
    follower.resume();
    long before = it.world.network().count(PacketFate.SENT);
    it.world.run(AFTERWARDS);
    assertThat(it.world.network().count(PacketFate.SENT) - before)
        .as("messages after the pause")
        .isLessThanOrEqualTo(maxAtRest(it, AFTERWARDS));
  }

  /** One heartbeat and two answers for most of a lease. */
  private static long maxAtRest(ScriptedRun it, Duration span) {
    long leases = span.dividedBy(it.cluster.settings().raft().lease());
    long followers = 2;
    long thereAndBack = 2;
    return it.cluster.shards() * followers * thereAndBack * leases * 3 / 2;
  }

  /** Nodes without replicas add nothing to what the leaders and the administrators send. */
  @ParameterizedTest
  @EnumSource(names = {"MEMORY", "SYNC"})
  @Tag("long")
  void blankReplicasSendNothingWhileTheShardIsFullyReplicated(Durability durability) {
    Scenario scenario = Scenario.withSpares().with(durability);
    try (World world = new World(1, RunTrace.ofHash())) {
      Watchers watchers = new Watchers(world, new Coverage(), scenario.bug().lossRules());
      Cluster cluster = new Cluster(world, scenario, watchers);
      cluster.remind();
      assertThat(world.runUntil(() -> cluster.isWhole(scenario.replicas()), SETTLED)).isTrue();
      world.run(SETTLED);
      long before = world.network().count(PacketFate.SENT);
      world.run(WATCHED);
      long sent = world.network().count(PacketFate.SENT) - before;

      long rounds = WATCHED.dividedBy(cluster.settings().raft().lease()) * 3 / 2;
      long heartbeats = cluster.shards() * (scenario.replicas() - 1) * 2 * rounds;
      long statusQueries = WATCHED.toSeconds() * scenario.nodes() * (scenario.nodes() - 1) * 2;
      assertThat(sent).isLessThanOrEqualTo(heartbeats + statusQueries);
    }
  }
}
