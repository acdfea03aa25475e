package dev.memdi.placement.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testing.TestProfile;
import java.util.Locale;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The balancer's plan in whole clusters, in virtual time. A failure names its seed; {@code
 * -Dplacement.seed=7 -Dplacement.seeds=1} runs that one alone.
 */
class PlacementSimulationTest {
  private static final long FIRST = Long.getLong("placement.seed", 0);
  private static final long SEEDS = Long.getLong("placement.seeds", TestProfile.count(1, 30));

  /** The least that can be copied is what the new nodes hold in the end. */
  @ParameterizedTest(name = "{0} to {1} nodes with {2} shards")
  @CsvSource({"3, 4, 8, 1.1", "3, 5, 8, 1.1", "9, 10, 64, 1.1"})
  @Tag("long")
  void newNodesFillWithoutNeedlessMoves(int from, int to, int shards, double max) {
    for (long seed = FIRST; seed < FIRST + 5; seed++) {
      PlacementSimulation world =
          PlacementScenario.cluster(
              seed, PlacementBug.NONE, from, 1, shards, PlacementScenario.GIB, false);
      world.runToRest();
      world.countAnew();
      PlacementScenario.join(world, to - from, 1);

      long seconds = world.runToRest();

      FinalChecks.check(world);
      print(world, from + " -> " + to, seconds, (double) (to - from) / to * 3);
      PlacementCheck.HARDLY_MORE_IS_COPIED_THAN_NEEDED.that(
          copies(world) <= max * 3 * (to - from) / to, "%.2f copies of all data", copies(world));
    }
  }

  @Test
  @Tag("long")
  void thousandNodesComeToRestWhenSomeJoinAndSomeDie() {
    PlacementSimulation world =
        PlacementScenario.cluster(
            FIRST, PlacementBug.NONE, 1_000, 10, 2_000, PlacementScenario.GIB / 16, false);
    world.askSeconds = 5;
    world.adoptAll();
    world.run(30);
    PlacementScenario.join(world, 10, 10);
    world.kill(PlacementScenario.node(17));
    world.kill(PlacementScenario.node(503));

    long seconds = world.runToRest();

    FinalChecks.check(world);
    print(world, "1,000 -> 1,010", seconds, 0.03);
  }

  @Test
  void everySeedComesToRestAndEndsBalanced() {
    for (long seed = FIRST; seed < FIRST + SEEDS; seed++) {
      run(seed, PlacementBug.NONE);
    }
  }

  @Test
  @Tag("long")
  void oneSeedRunTwiceIsTheSameRun() {
    assertThat(run(FIRST, PlacementBug.NONE).decisions)
        .isNotEmpty()
        .isEqualTo(run(FIRST, PlacementBug.NONE).decisions);
  }

  static PlacementSimulation run(long seed, PlacementBug bug) {
    Random draws = new Random(~seed);
    int zones = 1 + draws.nextInt(3);
    int nodes = 3 + draws.nextInt(8);
    long size = PlacementScenario.GIB >> draws.nextInt(5);
    PlacementSimulation world =
        PlacementScenario.cluster(
            seed, bug, nodes, zones, 4 + draws.nextInt(20), size, draws.nextBoolean());
    try {
      world.run(60);
      PlacementFaults faults = new PlacementFaults(world, zones);
      faults.run();
      world.runToRest();
      FinalChecks.check(world);
      faults.changeBalancerAtRest();
    } catch (PlacementCheck.Failed e) {
      throw e.in("seed %d, %d nodes in %d zones".formatted(seed, nodes, zones));
    }
    return world;
  }

  private static double copies(PlacementSimulation world) {
    return (double) world.copiedBytes / world.shards.values().stream().mapToLong(s -> s.size).sum();
  }

  private static void print(
      PlacementSimulation world, String what, long seconds, double minReplicas) {
    if (Boolean.getBoolean("placement.print")) {
      System.out.printf(
          Locale.ROOT,
          "%s: %d moves, %.2f copies of all data (%.2f is the least), %d s, %s%n",
          what,
          world.decisions.stream().filter(change -> !change.after().why().isOfLeader()).count(),
          copies(world),
          minReplicas,
          seconds,
          FinalChecks.spread(world));
    }
  }
}
