package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Durability;
import dev.memdi.sim.engine.LinkProfile;
import dev.memdi.sim.engine.RunTrace;
import dev.memdi.sim.engine.World;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A new cluster waits for no timeout, and also starts on a slow machine. */
class FirstElectionTest {
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration WITHIN = Duration.ofSeconds(20);
  private static final int SEEDS = 3;

  @ParameterizedTest(name = "{0} nodes, {1}")
  @CsvSource({"1, MEMORY", "1, SYNC", "3, MEMORY", "3, SYNC"})
  void preferredNodesLeadBeforeAnyTimeoutAndTheCatalogFollows(int nodes, Durability durability) {
    run(
        nodes,
        durability,
        "spread",
        (world, cluster) -> {
          if (nodes > 1) { // no shard bootstraps before all views are complete
            world.network().split(Set.of(world.node("n1")));
            world.run(Duration.ofSeconds(3));
            world.network().heal();
          }

          world.run(ELECTION_TIMEOUT);
          assertThat(cluster.leaderOf(0)).contains(world.node("n1"));
          assertThat(cluster.leaderOf(1)).contains(world.node(nodes == 1 ? "n1" : "n2"));

          assertThat(
                  world.runUntil(
                      () -> allCachedCatalogsListAllNodes(cluster), Duration.ofMillis(400)))
              .isTrue();
        });
  }

  @Test
  void leadersThatAreToGatherBeginOnOneNode() {
    run(
        3,
        Durability.MEMORY,
        "auto",
        (world, cluster) -> {
          for (int shard : List.of(1, 0)) {
            assertThat(world.runUntil(() -> cluster.leaderOf(shard).isPresent(), WITHIN)).isTrue();
            assertThat(cluster.leaderOf(shard)).contains(world.node("n1"));
          }
        });
  }

  /** Nodes answer that slowly while their JVMs start on a busy machine. */
  @Test
  @Tag("long")
  void shardsBootstrapThoughAnswersTakeLongerThanThePauseBetweenProposals() {
    run(
        3,
        Durability.MEMORY,
        "auto",
        (world, cluster) -> {
          Duration delay = Duration.ofMillis(300);
          world.network().profile(LinkProfile.PERFECT.withDelay(delay, delay));

          assertThat(world.runUntil(() -> cluster.leaderOf(0).isPresent(), WITHIN)).isTrue();
        });
  }

  private static boolean allCachedCatalogsListAllNodes(Cluster cluster) {
    return cluster.lives().stream()
        .map(life -> life.catalog().orElseThrow().cached().get())
        .allMatch(copy -> cluster.lives().stream().allMatch(life -> copy.has(life.id())));
  }

  private static void run(
      int nodes, Durability durability, String leaders, BiConsumer<World, Cluster> course) {
    Scenario scenario =
        new Scenario(nodes, nodes, 2, 0, Duration.ZERO, durability, Optional.empty(), Bug.NONE);
    for (int seed = 1; seed <= SEEDS; seed++) {
      try (World world = new World(seed, RunTrace.ofHash())) {
        Watchers watchers = new Watchers(world, new Coverage(), scenario.bug().lossRules());
        Cluster cluster =
            new Cluster(
                world,
                scenario,
                watchers,
                true,
                ConfigFactory.parseString("memdi.cluster.leaders = " + leaders));
        cluster.remind();
        course.accept(world, cluster);
      }
    }
  }
}
