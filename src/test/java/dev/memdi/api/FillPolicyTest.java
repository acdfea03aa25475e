package dev.memdi.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.memdi.api.FillPolicy.Growth;
import dev.memdi.api.FillPolicy.Neighbour;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FillPolicyTest {
  private static final double NEVER = Double.POSITIVE_INFINITY;

  @ParameterizedTest(name = "{0} beside {1} reserves up to {2} % and fails above {3} %")
  @CsvSource(
      textBlock =
          """
          TRIAL,      NONE,     100, 110
          TRIAL,      KEYSPACE, 100,  99
          TRIAL,      CACHE,    100,  89
          ALTERATION, NONE,     100, 110
          ALTERATION, KEYSPACE, 100,  99
          ALTERATION, CACHE,    100,  99
          REBUILD,    NONE,     140, 110
          REBUILD,    KEYSPACE, 140, 110
          REBUILD,    CACHE,    140, 110
          WRITES,     NONE,     140, 140
          WRITES,     KEYSPACE, 100,  99
          WRITES,     CACHE,    100,  89
          """)
  void indexYieldsByItsGrowthAndNeighbour(
      Growth growth, Neighbour neighbour, double reserves, double fails) {
    boolean isBuild = growth != Growth.WRITES;
    assertPercent(FillPolicy.reservesUpTo(growth, neighbour), reserves);
    assertPercent(FillPolicy.indexFailsAbove(growth, neighbour, isBuild, 0.02, () -> NEVER), fails);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # growth,   neighbour, unbounded, excess, first refusal, fails above
          TRIAL,      KEYSPACE,  true,      0,      0.95,           94
          TRIAL,      NONE,      true,      0,      0.85,           84
          ALTERATION, KEYSPACE,  true,      0,      0.95,           99
          REBUILD,    CACHE,     false,     0.5,    0.95,          140
          WRITES,     CACHE,     false,     0.01,   0.95,          140
          WRITES,     CACHE,     true,      0.01,   0.95,          110
          WRITES,     NONE,      true,      0.5,    0.95,          110
          """)
  void earlyRefusalsEnginesAndSmallExcessesMoveTheFailure(
      Growth growth,
      Neighbour neighbour,
      boolean isUnbounded,
      double excess,
      double firstRefusal,
      double fails) {
    assertPercent(
        FillPolicy.indexFailsAbove(growth, neighbour, isUnbounded, excess, () -> firstRefusal),
        fails);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # engine, standby, large indexes, neighbour, full at
          false,    false,   false,         CACHE,     100
          false,    false,   true,          NONE,      100
          false,    false,   true,          KEYSPACE,   95
          false,    false,   true,          CACHE,      85
          false,    true,    true,          CACHE,     110
          true,     false,   true,          NONE,       85
          true,     true,    true,          NONE,      110
          true,     false,   false,         CACHE,     Infinity
          true,     true,    false,         NONE,      Infinity
          """)
  void shardWithLargeIndexesIsFullBeforeItsNeighbourSuffers(
      boolean inEngine, boolean isStandby, boolean isLarge, Neighbour neighbour, double full) {
    assertPercent(FillPolicy.shardIsFullAt(inEngine, isStandby, isLarge, neighbour), full);
  }

  @Test
  void onlyARebuildReservesMoreThanItsEstimate() {
    assertThat(FillPolicy.reservation(Growth.REBUILD, 1000)).isEqualTo(1050);
    assertThat(FillPolicy.reservation(Growth.WRITES, 1000)).isEqualTo(1000);
  }

  private static void assertPercent(double fill, double percent) {
    assertThat(100 * fill).isCloseTo(percent, within(1e-9));
  }
}
