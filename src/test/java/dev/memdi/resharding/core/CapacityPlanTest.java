package dev.memdi.resharding.core;

import static dev.memdi.resharding.core.Surveys.CAPACITY;
import static dev.memdi.resharding.core.Surveys.MIB;
import static dev.memdi.resharding.core.Surveys.OLD;
import static dev.memdi.resharding.core.Surveys.cluster;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.placement.core.Space;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CapacityPlanTest {
  @ParameterizedTest
  @CsvSource({"3, 400, 410", "4, 450, 460", "5, 580, 590"})
  void copyFitsUpToTheDocumentedFill(int nodes, long fits, long tooMuch) {
    assertThat(CapacityPlan.of(cluster(nodes, fits), OLD, 8).shortage()).isEmpty();
    assertThat(CapacityPlan.of(cluster(nodes, tooMuch), OLD, 8).shortage()).isPresent();
  }

  @Test
  void threeNewNodesTakeAllOfThreeFullOnes() {
    assertThat(CapacityPlan.of(cluster(6, 800), OLD, 8).shortage()).isEmpty();
  }

  @Test
  void shortageNamesTheNodeTheResourceAndTheAmount() {
    ClusterSurvey onDisk = cluster(List.of("", "", ""), new Space(0, 600 * MIB), CAPACITY);
    assertThat(CapacityPlan.of(onDisk, OLD, 3).shortage().orElseThrow())
        .contains("n2 needs 600.0 MiB of disk space, and has 200.0 MiB free below 80 %")
        .doesNotContain("memory");
  }

  @ParameterizedTest
  @CsvSource({"0", "333"})
  void fourNodesGetEqualSharesOfEightShards(long size) {
    assertThat(CapacityPlan.of(cluster(4, size), OLD, 8).demands())
        .extracting(CapacityPlan.Demand::replicas)
        .containsExactly(6, 6, 6, 6);
  }

  @Test
  void zonesCountMoreThanSpace() {
    CapacityPlan plan =
        CapacityPlan.of(
            cluster(List.of("a", "b", "c", "c", "c"), new Space(450 * MIB, 0), CAPACITY), OLD, 8);
    assertThat(plan.assignments())
        .hasSize(8)
        .allMatch(seats -> seats.nodes().containsAll(List.of("n0", "n1")));
    assertThat(plan.shortage()).isPresent();
  }

  @ParameterizedTest
  @CsvSource({
    "3, 4, 0, 0",
    "3, 5, 0, 8",
    "3, 40, 0, 32",
    "3, 0, 32, 0",
    "3, 0, 33, 8",
    "4, 0, 0, 8",
    "24, 0, 0, 8",
    "25, 0, 0, 32",
    "400, 0, 0, 128"
  })
  void growthTakesTheSmallestStepThatSuffices(int nodes, long memory, long disk, int target) {
    ClusterSurvey large =
        cluster(
            Collections.nCopies(nodes, ""),
            new Space(memory << 30, disk << 30),
            new Space(1L << 40, 1L << 40));
    assertThat(new Growth(large, OLD).target()).isEqualTo(target);
  }

  @Test
  void warningComesBeforeTheSpaceIsGone() {
    assertThat(new Growth(cluster(3, 333), OLD).warning("k")).isEmpty();
    assertThat(new Growth(cluster(3, 370), OLD).warning("k")).contains("will soon lack");
    assertThat(new Growth(cluster(3, 500), OLD).warning("k")).contains("lacks");
    assertThat(new Growth(cluster(1, 500), OLD).warning("k")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"0, 0", "4, 0", "5, 32"})
  void hugeHashTagDoesNotCountForGrowth(long others, int target) {
    var replicas = new TreeMap<Integer, NodeSpace.Replica>();
    for (int shard = 0; shard < 8; shard++) {
      replicas.put(
          shard, new NodeSpace.Replica(1, new Space((shard == 3 ? 200 : others) << 30, 0)));
    }
    var node = new NodeSpace("n0", "", "", Space.NONE, CAPACITY, replicas, List.of());

    assertThat(
            new Growth(Surveys.of(List.of(node), Optional.empty()), new ShardGeneration(0, 8))
                .target())
        .isEqualTo(target);
  }
}
