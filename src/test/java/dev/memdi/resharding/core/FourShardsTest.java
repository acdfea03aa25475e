package dev.memdi.resharding.core;

import static dev.memdi.resharding.core.Surveys.MIB;
import static dev.memdi.resharding.core.Surveys.OLD;
import static dev.memdi.resharding.core.Surveys.cluster;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Seats;
import dev.memdi.api.resharding.ReplicaIndexes;
import dev.memdi.api.resharding.ReshardingRecord;
import dev.memdi.api.resharding.ShardGeneration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When a keyspace gets four shards, when it outgrows them, and where they are. */
class FourShardsTest {
  private static final ReshardingRecord STARTED = ReshardingRecord.NONE.started(4);

  @ParameterizedTest(name = "{0} nodes, {1} shards")
  @CsvSource({
    "4, 1, 4", "5, 1, 8", "3, 4, 0", "4, 4, 0", "5, 4, 8", "6, 4, 8", "4, 8, 0", "4, 2, 0"
  })
  void onlyFourNodesGetFourShardsAndNoKeyspaceShrinks(int nodes, int shards, int target) {
    assertThat(new Growth(cluster(nodes, 10), new ShardGeneration(0, shards)).target())
        .isEqualTo(target);
  }

  @Test
  void fourShardsThatManyIndexesHaveGotStayOnSixNodes() {
    var indexes = new ReplicaIndexes(1_000, 0, 0, 1_000, 15 * MIB);
    ClusterSurvey six = Surveys.with(cluster(6, 0), 0, 250, indexes, "n0", "n1", "n2");

    assertThat(new Growth(six, new ShardGeneration(0, 4)).target()).isZero();
  }

  @Test
  void advisedNodesCountOnTheEightShardsThatTheyWouldGet() {
    for (int used = 500; used <= 1_000; used += 10) {
      Growth five = new Growth(cluster(5, used), OLD);

      assertThat(new Growth(cluster(4, used), OLD).remedy(4).nodes())
          .as("%d MiB", used)
          .isEqualTo(five.fitting(8) > 0 ? 1 : 2);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"n0", "n1", "n2", "n3"})
  void primaryGetsTheFirstShardAndLacksOnlyOne(String primary) {
    List<Seats> placed = new DriverStep.Begin(planned(), STARTED).withFirstShardOn(primary);

    assertThat(placed).containsExactlyInAnyOrderElementsOf(planned());
    assertThat(placed.getFirst().nodes()).contains(primary);
    assertThat(placed).filteredOn(seats -> !seats.nodes().contains(primary)).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3})
  void largeShardKeepsItsNodes(int large) {
    var begin = new DriverStep.Begin(planned(), STARTED.knowing(new TreeMap<>(Map.of(large, 400))));

    for (String primary : List.of("n0", "n1", "n2", "n3", "")) {
      assertThat(begin.withFirstShardOn(primary).get(large)).isEqualTo(planned().get(large));
    }
  }

  private static List<Seats> planned() {
    return CapacityPlan.of(cluster(4, 333), ShardSizes.even(OLD, 4)).assignments();
  }
}
