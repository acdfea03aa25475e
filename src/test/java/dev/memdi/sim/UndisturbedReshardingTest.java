package dev.memdi.sim;

import dev.memdi.sim.ReshardingRun.Phase;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Without faults, no client gets an error or a gap, and none waits for over a second. */
@Tag("long")
class UndisturbedReshardingTest {
  /** A follower that installs a snapshot gives its watches a gap, also without a resharding. */
  private static final String SETTINGS =
      "memdi.raft { snapshot { log-entries = 5000, log-bytes = 64MiB }, batch-bytes = 64KiB, window-bytes = 256KiB }";

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("dev.memdi.sim.ReshardingSimulationTest#seeds")
  void clientsNoticeOnlyAShortPause(long seed) {
    try (var run =
        new ReshardingRun(seed, ReshardingSimulationTest.scenarioOf(seed).ofOneShard(), SETTINGS)) {
      run.runMillis(3_000); // the nodes learn of each other, and the leaders settle
      ReshardingClients clients =
          ReshardingLoad.during(
              run, () -> List.of(8, 3, 1).forEach(shards -> reshard(run, shards)));
      clients.workers.assertNoneDoubled();
      run.cluster.responses().assertUndisturbed();
    }
  }

  private static void reshard(ReshardingRun run, int shards) {
    run.reshard(shards);
    run.runTo(Phase.READY);
    var early = new EarlyAckClients(run.world, run.cluster);
    early.play();
    run.runMillis(100);
    run.runTo(Phase.RECORDED);
    early.finish();
    run.runMillis(500);
  }
}
