package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.sim.engine.SimNode;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Votes are slow because each is written to a slow disk first. Candidates and voters must wait for
 * the result, and not start another election meanwhile.
 */
@Tag("long")
class SlowDiskElectionTest {
  private static final Duration MIN = Duration.ofMillis(600);
  private static final Duration MAX = Duration.ofMillis(900);

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("dev.memdi.sim.ScriptedRun#seeds")
  void someoneIsElected(long seed) {
    assertThat(ScriptedRun.run(Scenario.threeNodes().onDisk(), seed, SlowDiskElectionTest::course))
        .isGreaterThan(50);
  }

  private static void course(ScriptedRun it) {
    SimNode leader = it.cluster.leaderOf(0).orElseThrow();
    it.world.nodes().forEach(node -> node.disks().troubles().delays(MIN, MAX));
    leader.kill();
    it.await(() -> it.cluster.leaderOf(0).filter(node -> node != leader).isPresent());
    it.world.nodes().forEach(node -> node.disks().troubles().delays(Duration.ZERO, Duration.ZERO));
    it.cluster.start(leader);
    it.world.run(MAX.multipliedBy(2)); // the last slow writes end, and clients continue
  }
}
