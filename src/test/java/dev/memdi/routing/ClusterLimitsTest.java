package dev.memdi.routing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.api.WriteBounds.Room;
import dev.memdi.api.feature.Feature;
import java.util.Arrays;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ClusterLimitsTest {
  private final ClusterLimits limits = new ClusterLimits(() -> false, _ -> Room.FREE);

  @Test
  void collectionsNeedAllNodesToKnowThem() {
    assertThat(limits.has(Feature.COLLECTIONS)).isFalse();
    assertThat(allowed(1, 1)).isTrue();
    assertThat(allowed(1, 0)).isFalse();
    assertThat(allowed(2, 1)).isTrue();
    assertThat(allowed()).isFalse();
  }

  @Test
  void clusterIsKnownWhenItHasANode() {
    limits.viewChanged(ClusterView.EMPTY);
    assertThat(limits.level()).isEqualTo(ClusterLimits.UNKNOWN);
    assertThat(allowed(0)).isFalse();
    assertThat(limits.level()).isZero();
  }

  private boolean allowed(int... levels) {
    limits.viewChanged(
        new ClusterView(Arrays.stream(levels).mapToObj(ClusterLimitsTest::node).toList()));
    return limits.has(Feature.COLLECTIONS);
  }

  static ClusterView.Node node(int level) {
    return new ClusterView.Node(
        new NodeId("n" + level, 1),
        "",
        Optional.empty(),
        Optional.empty(),
        true,
        false,
        Optional.of(1L),
        false,
        level);
  }
}
