package dev.memdi.resharding.core;

import static dev.memdi.resharding.core.Surveys.CAPACITY;
import static dev.memdi.resharding.core.Surveys.MIB;
import static dev.memdi.resharding.core.Surveys.OLD;
import static dev.memdi.resharding.core.Surveys.cluster;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.resharding.ReplicaIndexes;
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
    assertThat(plan(cluster(nodes, fits), 8).shortage()).isEmpty();
    assertThat(plan(cluster(nodes, tooMuch), 8).shortage()).isPresent();
  }

  @ParameterizedTest
  @CsvSource({"850, 0", "900, 0", "970, 0", "980, 1", "1000, 1"})
  void loanLetsThreeFullNodesUseAFourth(long used, int missing) {
    Growth growth = new Growth(Surveys.lending(cluster(4, used)), OLD);
    assertThat(growth.fitting(4)).isEqualTo(missing == 0 ? 4 : 0);
    assertThat(growth.warning("k").missingNodes()).isEqualTo(missing);
  }

  /** The balancer may have moved a replica to the fifth node before the copy begins. */
  @ParameterizedTest
  @CsvSource({"n3", "n4"})
  void loanLetsFourNodesAtNinetyPercentUseAFifth(String last) {
    ClusterSurvey five = cluster(5, 0);
    five = Surveys.with(five, 0, 300, ReplicaIndexes.NONE, "n0", "n1", "n2");
    five = Surveys.with(five, 1, 300, ReplicaIndexes.NONE, "n0", "n1", "n3");
    five = Surveys.with(five, 2, 300, ReplicaIndexes.NONE, "n0", "n2", "n3");
    five = Surveys.with(five, 3, 300, ReplicaIndexes.NONE, "n1", "n2", last);
    ShardGeneration four = new ShardGeneration(0, 4);

    assertThat(new Growth(five, four).fitting(8)).isZero();
    assertThat(new Growth(Surveys.lending(five), four).fitting(8)).isEqualTo(8);
  }

  @Test
  void planBorrowsOnlyForAddedNodesAndIfNothingElseFits() {
    assertThat(plan(Surveys.lending(cluster(3, 600)), 8).fits()).isFalse();
    assertThat(plan(Surveys.lending(cluster(6, 900)), 8).assignments())
        .isEqualTo(plan(cluster(6, 900), 8).assignments());
  }

  private static CapacityPlan plan(ClusterSurvey cluster, int shards) {
    return CapacityPlan.of(cluster, ShardSizes.even(OLD, shards));
  }

  @Test
  void threeNewNodesTakeThreeOldOnesAtEachFill() {
    for (int used = 0; used <= 1_030; used += 10) {
      assertThat(plan(cluster(6, used), 8).shortage()).as("%d MiB", used).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource({"4, 500, 1, 10", "4, 600, 2, 25", "5, 600, 1, 5", "4, 900, 2, 50", "5, 1000, 1, 45"})
  void remedyNamesTheMissingNodesAndTheSizeThatFits(int nodes, long used, int more, int cut) {
    var warning = new Growth(cluster(nodes, used), OLD).warning("k");
    assertThat(warning.missingNodes()).isEqualTo(more);
    assertThat(warning.warning())
        .contains("Add " + more + " more node", "by " + cut + " %")
        .contains(". For a cache, lower its quota.");
    assertThat(plan(cluster(nodes + more, used), 8).fits()).isTrue();
    assertThat(plan(cluster(nodes, used * (100 - cut) / 100), 8).fits()).isTrue();
  }

  @Test
  void threeNewNodesSufficeAfterTheBalancerHasGivenThemAnotherKeyspace() {
    for (int moved = 0; moved <= 1_000; moved += 50) {
      ClusterSurvey relieved =
          Surveys.with(cluster(6, 1_000 - moved), 9, moved, ReplicaIndexes.NONE, "n3", "n4", "n5");
      assertThat(plan(relieved, 8).shortage()).as("%d MiB moved", moved).isEmpty();
    }
  }

  @Test
  void eachZoneNeedsItsNewNode() {
    var zones = cluster(List.of("a", "b", "c", "a"), new Space(1_000 * MIB, 0), CAPACITY);
    assertThat(new Growth(zones, OLD).remedy(8).nodes()).isEqualTo(2);
  }

  @ParameterizedTest
  @CsvSource({"1, 8", "10, 6", "15, 4", "40, 2"})
  void fullNodesWithManyIndexesGetAsManyShardsAsFit(long fixed, int shards) {
    var indexes = new ReplicaIndexes(1_000, 0, 0, 1_000, fixed * MIB);
    ClusterSurvey full = Surveys.with(cluster(6, 0), 0, 1_000, indexes, "n0", "n1", "n2");
    assertThat(new Growth(full, OLD).fitting(8)).isEqualTo(shards);
  }

  @Test
  void shortageNamesTheNodeTheResourceAndTheAmount() {
    ClusterSurvey onDisk = cluster(List.of("", "", ""), new Space(0, 600 * MIB), CAPACITY);
    assertThat(plan(onDisk, 3).shortage().orElseThrow())
        .contains("n2 needs 600.0 MiB of disk space, and has 200.0 MiB free below 80 %")
        .doesNotContain("memory");
  }

  @ParameterizedTest
  @CsvSource({"0", "333"})
  void fourNodesGetEqualSharesOfEightShards(long size) {
    assertThat(plan(cluster(4, size), 8).demands())
        .extracting(CapacityPlan.Demand::replicas)
        .containsExactly(6, 6, 6, 6);
  }

  @Test
  void zonesCountMoreThanSpace() {
    CapacityPlan plan =
        plan(cluster(List.of("a", "b", "c", "c", "c"), new Space(450 * MIB, 0), CAPACITY), 8);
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
    "4, 0, 0, 4",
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
  void warningComesOnlyIfOneMoreNodeWouldNotHelp() {
    assertThat(new Growth(Surveys.lending(cluster(3, 900)), OLD).warning("k").warning()).isEmpty();
    assertThat(new Growth(Surveys.lending(cluster(3, 1_000)), OLD).warning("k").warning())
        .contains("grow to 4 shards", "When it needs more nodes: Add 2 more nodes")
        .contains("or add a node and shrink the keyspace by 5 %");
    assertThat(new Growth(cluster(3, 500), OLD).warning("k").warning()).contains("lacks");
    assertThat(new Growth(cluster(1, 500), OLD).warning("k").warning()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"0, 0", "4, 0", "5, 32"})
  void hugeHashTagDoesNotCountForGrowth(long others, int target) {
    var replicas = new TreeMap<Integer, NodeSpace.Replica>();
    for (int shard = 0; shard < 8; shard++) {
      replicas.put(
          shard,
          new NodeSpace.Replica(
              1, new Space((shard == 3 ? 200 : others) << 30, 0), ReplicaIndexes.NONE));
    }
    var node = new NodeSpace("n0", "", "", Space.NONE, CAPACITY, replicas, List.of(), 0);

    assertThat(
            new Growth(Surveys.of(List.of(node), Optional.empty()), new ShardGeneration(0, 8))
                .target())
        .isEqualTo(target);
  }
}
