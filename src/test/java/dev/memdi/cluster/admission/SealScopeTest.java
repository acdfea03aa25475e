package dev.memdi.cluster.admission;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.api.feature.Feature;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SealScopeTest {
  private static final long MINUTE = 60_000;
  private static final Identity OWN = Identity.NONE.inCluster("own");
  private static final ClusterView MIXED = view(Feature.CLUSTER_SEALS.level() - 1);
  private static final ClusterView UPGRADED = view(Feature.CLUSTER_SEALS.level());

  private final SealScope scope = new SealScope();

  private static ClusterView view(int level) {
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
                level)));
  }

  private List<String> accepted(long now) {
    return Stream.of("", "own", "other").filter(id -> scope.accepts(id::equals, now)).toList();
  }

  @Test
  void newClusterNeverAcceptsASealWithoutItsId() {
    scope.update(Identity.NONE, UPGRADED, 0);
    assertThat(scope.forNewSeal()).isEmpty();
    assertThat(accepted(0)).isEmpty();

    scope.update(OWN, UPGRADED, 0);
    scope.hear(scope.announce(OWN.text(), 0), 0);
    assertThat(scope.forNewSeal()).contains("own");
    assertThat(accepted(0)).containsExactly("own");
  }

  @Test
  void restartedNodeIssuesNoSealBeforeItKnowsTheOtherNodes() {
    scope.update(OWN, ClusterView.EMPTY, 0);
    assertThat(scope.forNewSeal()).isEmpty();
  }

  @Test
  void sessionsOfAnUpgradeLastUntilClientsHaveRenewedThem() {
    scope.update(OWN, MIXED, 0);
    assertThat(scope.forNewSeal()).contains("");
    assertThat(accepted(60 * MINUTE)).containsExactly("", "own");

    scope.update(OWN, UPGRADED, 60 * MINUTE);
    scope.update(OWN, UPGRADED, 69 * MINUTE);
    assertThat(scope.forNewSeal()).contains("own");
    assertThat(accepted(69 * MINUTE)).containsExactly("", "own");
    assertThat(accepted(70 * MINUTE)).containsExactly("own");
  }

  @Test
  void lastNodeLearnsOfTheUpgradeFromAHandshakeOnce() {
    SealScope peer = new SealScope();
    peer.update(OWN, MIXED, 0);
    peer.update(OWN, UPGRADED, 0);
    String handshake = peer.announce(OWN.text(), 0);
    assertThat(Identity.parse(handshake)).contains(OWN);

    scope.hear(handshake, 0);
    scope.update(OWN, UPGRADED, 0);
    scope.hear(handshake, 9 * MINUTE);
    assertThat(accepted(9 * MINUTE)).containsExactly("", "own");
    assertThat(accepted(10 * MINUTE)).containsExactly("own");
  }

  @Test
  void upgradedClusterHasSessionsWhileItHasNoId() {
    scope.update(Identity.NONE, MIXED, 0);
    scope.update(Identity.NONE, UPGRADED, 0);
    assertThat(scope.forNewSeal()).contains("");
    assertThat(accepted(60 * MINUTE)).containsExactly("");
  }
}
