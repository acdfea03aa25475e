package dev.memdi.catalog.rebuild;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.api.ViewNodes;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class GenerationAnswersTest {
  private static final int MINE = 7;

  private static NodeId id(String node) {
    return new NodeId(node, 1);
  }

  private static ClusterView.Node node(String name, boolean reachable) {
    return ViewNodes.of(id(name), name, reachable, false);
  }

  /** What node a has heard in a cluster of these nodes. */
  private static GenerationAnswers in(String... nodes) {
    return GenerationAnswers.none(id("a"))
        .in(new ClusterView(Stream.of(nodes).map(node -> node(node, true)).toList()));
  }

  @Test
  void silentNodesGetAMomentOnlyIfAMajorityHasAnswered() {
    GenerationAnswers five = in("a", "b", "c", "d", "e").with(id("b"), MINE);
    assertThat(five.maxWait(MINE)).contains(Duration.ofSeconds(5));

    GenerationAnswers majority = five.with(id("c"), MINE);
    assertThat(majority.maxWait(MINE)).contains(Duration.ofSeconds(1));

    GenerationAnswers all = majority.with(id("d"), 0).with(id("e"), MINE);
    assertThat(all.maxWait(MINE)).contains(Duration.ZERO);
  }

  @Test
  void nodesThatCanNotBeReachedAreNotWaitedForButCountForTheMajority() {
    GenerationAnswers answers = in("a", "b", "c", "d", "e").with(id("b"), MINE).with(id("c"), MINE);
    ClusterView split =
        new ClusterView(
            List.of(
                node("a", true),
                node("b", true),
                node("c", false),
                node("d", false),
                node("e", false)));
    assertThat(answers.in(split).maxWait(MINE)).contains(Duration.ZERO);
    assertThat(answers.in(split).in(answers.view()).maxWait(MINE))
        .as("the answer of a node that was away since is forgotten")
        .contains(Duration.ofSeconds(5));
  }

  @Test
  void noNodeTakesPartWhileAnotherKnowsALaterGenerationOrBeforeItSeesTheCluster() {
    assertThat(in("a", "b", "c").with(id("b"), MINE + 1).maxWait(MINE)).isEmpty();
    assertThat(GenerationAnswers.none(id("a")).maxWait(MINE)).isEmpty();
    assertThat(in("a").maxWait(MINE)).contains(Duration.ZERO);
  }

  private static List<String> asked(
      GenerationAnswers answers, boolean takesPart, int cachedGeneration) {
    return answers.toAsk(MINE, takesPart, cachedGeneration).stream()
        .map(node -> node.id().name())
        .toList();
  }

  @Test
  void aNodeAsksUntilItTakesPartAndThenTellsThoseThatLackTheRebuiltCatalog() {
    GenerationAnswers answers = in("a", "b", "c", "d").with(id("b"), MINE).with(id("c"), MINE + 1);
    assertThat(asked(answers, false, 0)).containsExactly("c", "d");
    assertThat(asked(answers, true, 0)).isEmpty();
    assertThat(asked(answers, true, MINE)).containsExactly("d");
    assertThat(asked(answers, true, MINE + 1)).containsExactly("b", "d");
  }
}
