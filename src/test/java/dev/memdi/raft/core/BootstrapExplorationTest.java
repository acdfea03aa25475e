package dev.memdi.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** No schedule bootstraps a shard twice. */
class BootstrapExplorationTest {
  @ParameterizedTest(name = "{0} proposals, {1} restarts")
  @CsvSource({"1,2", "2,0"})
  void twoBootstrapsNeverBothSucceed(int proposals, int restarts) {
    boolean[] bootstrapped = new boolean[1];
    BootstrapExploration exploration =
        new BootstrapExploration(
            proposals,
            restarts,
            (nodes, living) -> {
              if (living.size() > 1) {
                throw new AssertionError(living + " both live: " + nodes);
              }
              bootstrapped[0] |= !living.isEmpty();
            });

    exploration.explore("a", "b", "c");

    assertThat(bootstrapped[0]).as("some schedule leads to a bootstrap").isTrue();
  }

  @Test
  @Tag("long")
  void restartDoesNotLetTwoProposalsSucceed() {
    twoBootstrapsNeverBothSucceed(2, 1);
  }
}
