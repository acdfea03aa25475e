package dev.memdi.cluster.admission;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SealScopeTest {
  private static final Identity OWN = Identity.NONE.inCluster("own");
  private static final ClusterView JOINED = view();

  private final SealScope scope = new SealScope();

  private static ClusterView view() {
    Optional<String> none = Optional.empty();
    return new ClusterView(
        List.of(
            new ClusterView.Node(
                new NodeId("a", 1),
                "a:1",
                none,
                none,
                true,
                false,
                Optional.empty(),
                false,
                ClusterView.Node.LATEST)));
  }

  @Test
  void nodeIssuesNoSealBeforeItKnowsTheIdOfItsCluster() {
    scope.update(Identity.INHERITED, JOINED);
    assertThat(scope.forNewSeal()).isEmpty();
    assertThat(scope.cluster()).isEmpty();

    scope.update(OWN, JOINED);
    assertThat(scope.forNewSeal()).contains("own");
  }

  @Test
  void restartedNodeIssuesNoSealBeforeItHasJoined() {
    scope.update(OWN, ClusterView.EMPTY);
    assertThat(scope.forNewSeal()).isEmpty();
    assertThat(scope.cluster()).contains("own");
  }
}
