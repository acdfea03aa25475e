package dev.memdi.routing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.api.WriteBounds.Room;
import dev.memdi.api.feature.OldestRelease;
import java.util.Arrays;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ClusterLimitsTest {
  private final ClusterLimits limits = new ClusterLimits(() -> false, _ -> Room.FREE);

  @Test
  void commandsGetTheLowestLevelOfTheNodes() {
    see(13, 12, 14);

    assertThat(limits.level()).isEqualTo(12);
    assertThat(limits.usableLevel()).isEqualTo(12);
  }

  @Test
  void nodeThatHasNotJoinedUsesTheOldestLevelOfAnyMember() {
    see();

    assertThat(limits.level()).isEqualTo(ClusterLimits.UNKNOWN);
    assertThat(limits.usableLevel()).isEqualTo(OldestRelease.LEVEL);
  }

  private void see(int... levels) {
    limits.viewChanged(
        new ClusterView(Arrays.stream(levels).mapToObj(ClusterLimitsTest::node).toList()));
  }

  static ClusterView.Node node(int level) {
    return node(level, Long.MAX_VALUE);
  }

  static ClusterView.Node node(int level, long commandMemory) {
    return new ClusterView.Node(
        new NodeId("n" + level, 1),
        "",
        Optional.empty(),
        Optional.empty(),
        true,
        false,
        1L,
        false,
        level,
        true,
        commandMemory);
  }
}
