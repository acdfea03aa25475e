package dev.memdi.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.api.Sickness;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class HealthChangedTest {
  private static final NodeId SICK = new NodeId("a", 1);

  private static boolean isSickAmong(ClusterView.Node... nodes) {
    return new HealthChanged(Map.of(SICK, Sickness.STARVED))
        .addTo(new ClusterView(List.of(nodes)))
        .isSick("a");
  }

  private static ClusterView.Node node(NodeId id, boolean reachable, int level) {
    return new ClusterView.Node(
        id, "", Optional.empty(), Optional.empty(), reachable, false, 1, false, level, true, 1);
  }

  @Test
  void verdictDoesNotCountForTheNextProcessOfThatName() {
    assertThat(isSickAmong(node(SICK, true, 12))).isTrue();
    assertThat(isSickAmong(node(SICK, false, 12), node(new NodeId("a", 2), true, 12))).isFalse();
  }

  @Test
  void verdictDoesNotCountBesideANodeThatCannotKnowIt() {
    assertThat(isSickAmong(node(SICK, true, 12), node(new NodeId("b", 2), true, 11))).isFalse();
  }
}
