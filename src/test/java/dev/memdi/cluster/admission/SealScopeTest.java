package dev.memdi.cluster.admission;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.api.ViewNodes;
import java.util.List;
import org.junit.jupiter.api.Test;

class SealScopeTest {
  private static final Identity OWN = Identity.NONE.inCluster("own");
  private static final ClusterView JOINED = view();

  private final SealScope scope = new SealScope();

  private static ClusterView view() {
    return new ClusterView(List.of(ViewNodes.of(new NodeId("a", 1), "a:1", true, false)));
  }

  @Test
  void nodeIssuesNoSealBeforeItKnowsTheIdOfItsCluster() {
    scope.update(Identity.NONE, JOINED);
    assertThat(scope.forSeals()).isEmpty();
    assertThat(scope.cluster()).isEmpty();

    scope.update(OWN, JOINED);
    assertThat(scope.forSeals()).contains("own");
  }

  @Test
  void upgradedClusterHasSessionsWhileItHasNoId() {
    scope.update(Identity.INHERITED, JOINED);
    assertThat(scope.forSeals()).contains("");
    assertThat(scope.cluster()).isEmpty();

    scope.update(OWN, JOINED);
    assertThat(scope.forSeals()).contains("own");
  }

  @Test
  void restartedNodeIssuesNoSealBeforeItHasJoined() {
    scope.update(OWN, ClusterView.EMPTY);
    assertThat(scope.forSeals()).isEmpty();
    assertThat(scope.cluster()).contains("own");
  }
}
