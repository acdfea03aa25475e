package dev.memdi.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class WithoutDataCheckTest {
  private final List<String> stops = new ArrayList<>();

  private static ClusterView withNode(int level, boolean reachable) {
    return new ClusterView(
        List.of(
            new ClusterView.Node(
                new NodeId("b", 1),
                "b:1",
                Optional.empty(),
                Optional.empty(),
                reachable,
                false,
                Optional.empty(),
                false,
                level)));
  }

  @Test
  void nodeStopsOnceWhenItReachesAnEarlierRelease() {
    WithoutDataCheck check = new WithoutDataCheck("a", false, stops::add);
    check.viewChanged(withNode(ClusterView.Node.LATEST, true));
    check.viewChanged(withNode(2, false)); // the dead process of an upgraded node
    assertThat(stops).isEmpty();

    check.viewChanged(withNode(2, true));
    check.viewChanged(withNode(0, true));
    assertThat(stops).singleElement().asString().contains("b runs an earlier release");
  }

  @Test
  void nodeWithDataRunsBesideAnEarlierRelease() {
    new WithoutDataCheck("a", true, stops::add).viewChanged(withNode(0, true));
    assertThat(stops).isEmpty();
  }
}
