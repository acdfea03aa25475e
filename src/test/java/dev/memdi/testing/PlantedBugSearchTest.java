package dev.memdi.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PlantedBugSearchTest {
  private static final PlantedBug BUG = new PlantedBug("an example", "Committed", 1);

  private final List<Long> tried = new ArrayList<>();

  @Test
  void notedSeedRunsFirst() {
    BUG.assertCaught(
        10,
        seed -> {
          tried.add(seed);
          throw new IllegalStateException("a replica failed", new AssertionError("Committed: 7"));
        });

    assertThat(tried).containsExactly(1L);
  }

  @Test
  void searchTriesEachOtherSeedIfTheNotedOneMisses() {
    assertThatThrownBy(() -> BUG.assertCaught(4, tried::add))
        .hasMessageContaining("Committed did not catch the bug: an example");

    assertThat(tried).containsExactly(1L, 0L, 2L, 3L);
  }

  @ParameterizedTest
  @ValueSource(strings = {"CommittedIsHeld: 7", "the shards do not bootstrap"})
  void otherFailureDoesNotCount(String message) {
    assertThatThrownBy(() ->
            BUG.assertCaught(
                3,
                seed -> {
                  throw new AssertionError(message);
                }))
        .hasMessageContaining("Seeds with other failures: [0, 1, 2]")
        .hasSuppressedException(new AssertionError(message));
  }
}
