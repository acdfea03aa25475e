package dev.memdi.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.api.ViewNodes;
import java.util.List;
import org.junit.jupiter.api.Test;

class ViewChangeLogTest {
  private static final ClusterView.Node A = node("a", 1, true, false);
  private static final ClusterView.Node B = node("b", 1, true, false);
  private static final ClusterView.Node B_SILENT = node("b", 1, false, false);
  private static final ClusterView.Node B_DOWN = node("b", 1, false, true);

  @Test
  void tellsTheStoryOfANode() {
    ClusterView alone = new ClusterView(List.of(A));
    ClusterView both = new ClusterView(List.of(A, B));
    ClusterView silent = new ClusterView(List.of(A, B_SILENT));
    ClusterView down = new ClusterView(List.of(A, B_DOWN));

    assertThat(news(ClusterView.EMPTY, alone))
        .containsExactly("INFO node a#1 (a:1) joined the cluster");
    assertThat(news(alone, both)).containsExactly("INFO node b#1 (b:1) joined the cluster");
    assertThat(news(both, silent)).containsExactly("WARN node b#1 (b:1) is unreachable");
    assertThat(news(silent, both)).containsExactly("INFO node b#1 (b:1) is reachable again");
    assertThat(news(silent, down)).containsExactly("INFO node b#1 (b:1) is leaving the cluster");
    assertThat(news(down, alone))
        .containsExactly("INFO node b#1 (b:1) is no longer in the cluster");
    assertThat(news(both, both)).isEmpty();
  }

  @Test
  void processThatEndedEarlierOrInOrderCausesNoWarning() {
    ClusterView alone = new ClusterView(List.of(A));

    assertThat(news(alone, new ClusterView(List.of(A, B_SILENT))))
        .contains("INFO node b#1 (b:1) is unreachable");
    assertThat(news(new ClusterView(List.of(A, B)), new ClusterView(List.of(A, B_DOWN))))
        .contains("INFO node b#1 (b:1) is unreachable");
  }

  @Test
  void complainsOfTwoNodesOfOneName() {
    ClusterView duplicateNames = new ClusterView(List.of(A, node("a", 2, true, false)));

    assertThat(news(new ClusterView(List.of(A)), duplicateNames))
        .containsExactly(
            "INFO node a#2 (a:2) joined the cluster",
            "ERROR node a#2 (a:2) has the same name as a#1 (a:1): give them different names"
                + " (memdi.node.name); if one is an old incarnation of the other, remove it");
  }

  private static List<String> news(ClusterView before, ClusterView after) {
    return ViewChangeLog.between(before, after).stream()
        .map(l -> l.level() + " " + l.text())
        .toList();
  }

  private static ClusterView.Node node(
      String name, int incarnation, boolean reachable, boolean leaving) {
    return ViewNodes.of(
        new NodeId(name, incarnation), name + ":" + incarnation, reachable, leaving);
  }
}
