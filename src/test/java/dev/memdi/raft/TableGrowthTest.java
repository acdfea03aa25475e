package dev.memdi.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.util.function.IntToLongFunction;
import org.junit.jupiter.api.Test;

class TableGrowthTest {
  private static final int CHUNKS = 1000;

  @Test
  void estimatesNothingBeforeAQuarterHasArrived() {
    assertThat(missingAfter(249, _ -> 1000)).isZero();
    assertThat(missingAfter(250, _ -> 1000)).isEqualTo(750_000);
  }

  @Test
  void largeValuesAtTheBeginningSayNothingAboutTheRest() {
    assertThat(missingAfter(250, chunk -> chunk < 40 ? 40_000 : 1000))
        .isCloseTo(750_000, withinPercentage(5));
  }

  @Test
  void smallChunkBetweenLargeOnesHidesNothing() {
    assertThat(missingAfter(250, chunk -> chunk % 2 == 0 ? 2000 : 0))
        .isCloseTo(750_000, withinPercentage(5));
  }

  private static long missingAfter(int arrived, IntToLongFunction bytesOfChunk) {
    TableGrowth growth = TableGrowth.NONE;
    for (int chunk = 0; chunk < arrived; chunk++) {
      growth = growth.after(chunk, CHUNKS, growth.bytes() + bytesOfChunk.applyAsLong(chunk));
    }
    return growth.missingBytes();
  }
}
