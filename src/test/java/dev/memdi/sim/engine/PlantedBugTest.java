package dev.memdi.sim.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testing.TestProfile;
import java.time.Duration;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The simulator finds bugs that need a rare order of events, and reproduces them. */
class PlantedBugTest {
  private static final int SEEDS = 30;

  @Test
  void aQuorumThatIsNoMajorityIsFoundOut() {
    var scenario = new QuorumScenario(1, 60);
    long found =
        LongStream.range(0, SEEDS)
            .filter(seed -> !scenario.run(seed, RunTrace.ofHash()).staleReads().isEmpty())
            .count();

    assertThat(found).isGreaterThan(SEEDS / 2);
  }

  @Test
  void theSeedOfAFailureReplaysIt() {
    var scenario = new QuorumScenario(1, 60).with(FaultPlan.of(Duration.ofSeconds(3)));
    long seed =
        LongStream.range(0, SEEDS)
            .filter(s -> !scenario.run(s, RunTrace.ofHash()).staleReads().isEmpty())
            .findFirst()
            .orElseThrow();

    assertThat(scenario.run(seed, RunTrace.ofHash()))
        .isEqualTo(scenario.run(seed, RunTrace.ofHash()));
  }

  @Test
  void aMajorityNeverReadsStale() {
    var scenario =
        new QuorumScenario(QuorumScenario.MAJORITY, 100).with(FaultPlan.of(Duration.ofSeconds(5)));
    for (long seed = 0; seed < TestProfile.count(5, SEEDS); seed++) {
      QuorumScenario.Result result = scenario.run(seed, RunTrace.ofHash());
      assertThat(result.staleReads()).as("seed %d", seed).isEmpty();
      assertThat(result.done()).as("seed %d", seed).isTrue();
    }
  }
}
