package dev.memdi.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testing.TestProfile;
import org.junit.jupiter.api.Test;

/**
 * Seeded runs of whole groups: what must hold is never broken, and they recover. A failure names
 * its seed; {@code -Dcore.seed=7 -Dcore.seeds=1} runs that one alone.
 */
class CoreSimulationTest {
  private static final long FIRST = Long.getLong("core.seed", TestProfile.firstSeed());
  private static final long SEEDS = Long.getLong("core.seeds", TestProfile.count(40, 400));
  private static final long SEEDS_FOR_COVERAGE = 400;
  private static final long MILLIS_OF_FAULTS = Long.getLong("core.millis", 2_000);

  @Test
  void everySeedKeepsEveryInvariantAndRecovers() {
    CoreCoverage coverage = new CoreCoverage();
    for (long seed = FIRST; seed < FIRST + SEEDS; seed++) {
      run(seed, SafetyRules.RAFT, coverage);
    }
    if (SEEDS >= SEEDS_FOR_COVERAGE) {
      rareStepsHappen();
    }
  }

  /**
   * Always takes the same seeds, since others may miss the rarest step by chance. Only a core's
   * driver sends a {@code SaveClaim}, which {@code SaveTurnsSimulationTest} covers.
   */
  private static void rareStepsHappen() {
    CoreCoverage coverage = new CoreCoverage();
    for (long seed = 0; seed < SEEDS_FOR_COVERAGE; seed++) {
      run(seed, SafetyRules.RAFT, coverage);
    }
    assertThat(coverage.missing(4, Effect.class, Message.class, DurableChange.class))
        .as("what hardly ever happened; no step founds, discards, begins or ends one")
        .containsExactlyInAnyOrder("Created", "Discarded", "Exposed", "Settled", "SaveClaim");
  }

  @Test
  void oneSeedRunTwiceIsTheSameRun() {
    CoreCoverage once = new CoreCoverage();
    CoreCoverage again = new CoreCoverage();

    CoreSimulation one = run(FIRST, SafetyRules.RAFT, once);
    CoreSimulation other = run(FIRST, SafetyRules.RAFT, again);

    assertThat(other).hasToString(one.toString());
    assertThat(again).hasToString(once.toString());
  }

  /** After a loss, all replicas agree on the rest and continue from it. */
  @Test
  void groupsThatAcceptALossContinueFromTheLongestLog() {
    CoreCoverage coverage = new CoreCoverage();
    int losses = 0;
    for (long seed = FIRST; seed < FIRST + SEEDS; seed++) {
      losses += run(seed, new CoreSimulation(seed, SafetyRules.RAFT, coverage, true)).losses();
    }
    assertThat(losses).isGreaterThan((int) (SEEDS / 10));
  }

  static CoreSimulation run(long seed, SafetyRules rules, CoreCoverage coverage) {
    return run(seed, new CoreSimulation(seed, rules, coverage));
  }

  private static CoreSimulation run(long seed, CoreSimulation world) {
    try {
      world.run(MILLIS_OF_FAULTS);
    } catch (RuntimeException | AssertionError e) {
      throw new AssertionError("seed %d: %s%n%s".formatted(seed, e.getMessage(), world), e);
    }
    return world;
  }
}
