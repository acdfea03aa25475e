package dev.memdi.catalog.rebuild;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.ClusterView;
import dev.memdi.api.Consistency;
import dev.memdi.api.Durability;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.NodeId;
import dev.memdi.api.ViewNodes;
import dev.memdi.catalog.rebuild.GenerationMessage.State;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RebuildPlanTest {
  private static final long LONG_AGO = 0;

  private static NodeId id(String node) {
    return new NodeId(node, 1);
  }

  private static State state(String node, int cachedGeneration, long revision) {
    return new State(id(node), cachedGeneration, 0, cachedGeneration, revision);
  }

  private static ClusterView view(String... nodes) {
    return new ClusterView(
        Stream.of(nodes).map(node -> ViewNodes.of(id(node), node, true, false)).toList());
  }

  @Test
  void theNewestCacheIsOfTheLatestGenerationAndThenOfTheHighestRevision() {
    State newest = state("c", 7, 20);
    assertThat(
            RebuildPlan.of(
                    List.of(state("a", 0, 500), state("b", 7, 19), newest, state("d", 7, 20)),
                    LONG_AGO)
                .source())
        .isEqualTo(newest);
  }

  @Test
  void itsGenerationIsLaterThanAnyAndThanThatOfAnEarlierCommand() {
    State promised = new State(id("b"), 3, 9, 3, 1);
    assertThat(RebuildPlan.of(List.of(state("a", 7, 1), promised), LONG_AGO).generation())
        .isEqualTo(10);

    long millis = 1_800_000_000_000L;
    int earlier = RebuildPlan.of(List.of(state("a", 0, 1)), millis).generation();
    int later = RebuildPlan.of(List.of(state("b", 0, 1)), millis + 1_000).generation();
    assertThat(later).isGreaterThan(earlier);
  }

  @Test
  void theKeyspaceOfARebuiltCatalogHasLeaders() {
    long millis = 1_800_000_000_000L;
    int generation = RebuildPlan.of(List.of(state("a", 0, 1)), millis).generation();
    Keyspace rebuilt = Keyspaces.single(1, Durability.MEMORY).system(generation);
    assertThat(rebuilt.isLeaderless()).isFalse();
    assertThat(rebuilt.refuseMode(Consistency.LINEARIZABLE)).isEmpty();
  }

  @Test
  void aMinorityCanNotRebuildIt() {
    ClusterView five = view("a", "b", "c", "d", "e");
    List<State> two = List.of(state("a", 0, 1), state("b", 0, 1));
    assertThat(RebuildPlan.obstacle(five, two, 1).orElse("")).contains("silent: c, d, e");
    assertThat(RebuildPlan.obstacle(view("a", "b", "c"), two, 3).orElse(""))
        .contains("3 nodes have to answer");
    assertThat(RebuildPlan.obstacle(view("a", "b", "c"), two, 2)).isEmpty();
  }
}
