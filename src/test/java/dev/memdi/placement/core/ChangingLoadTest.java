package dev.memdi.placement.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testing.TestProfile;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Leaders spread by their load, and come to rest. */
@Tag("long")
class ChangingLoadTest {
  private static final long SEEDS = Long.getLong("placement.seeds", TestProfile.count(6, 60));

  @Test
  void leadersComeToRestAfterLoadsChange() {
    int changes = 0;
    for (long seed = 0; seed < SEEDS; seed++) {
      Random draws = new Random(~seed);
      int nodes = 3 + draws.nextInt(4);
      PlacementSimulation world =
          PlacementScenario.cluster(
              seed,
              PlacementBug.NONE,
              nodes,
              1,
              1 + draws.nextInt(24),
              PlacementScenario.GIB >> 8,
              true);
      world.reports.noise = 0.02;
      try {
        for (int i = 0; i < 3; i++) {
          changeLoads(world, draws);
          world.runToRest();
          LeaderChecks.check(world);
          staysAtRest(world);
        }
      } catch (PlacementCheck.Failed e) {
        throw e.in("seed %d, %d nodes".formatted(seed, nodes));
      }
      changes +=
          (int)
              world.decisions.stream()
                  .filter(change -> change.after().why() == ShardAssignment.Reason.LEADERS)
                  .count();
    }
    assertThat(changes).isGreaterThan((int) SEEDS);
  }

  /** Some shards have far more requests than others. */
  private static void changeLoads(PlacementSimulation world, Random draws) {
    int doublings = draws.nextInt(16);
    for (ModelShard shard : world.shards.values()) {
      shard.load = draws.nextInt(5) == 0 ? 0 : draws.nextInt(20 << doublings);
    }
  }

  /** Reported loads vary, so one leader or two may still go. If one swings, there are six. */
  private static void staysAtRest(PlacementSimulation world) {
    int changes = world.decisions.size();
    world.run(3_600);
    PlacementCheck.WHAT_IS_AT_REST_STAYS_AT_REST.that(
        world.decisions.size() <= changes + 2, "%s, %d before", world.decisions, changes);
  }
}
