package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testing.Await;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Nodes that live and do not hear each other. */
@Tag("long")
class SplitIT {
  private static final CuttableWiring WIRING = new CuttableWiring();

  @RegisterExtension
  static final RealCluster CLUSTER = RealCluster.through(WIRING, 2).noticingSplits();

  @Test
  void theMajorityGoesOnWithoutALeaderThatIsCutOffAndHasItBackWhenTheSplitHeals() throws Exception {
    Node leader = CLUSTER.awaitLeader(0, CLUSTER.nodes());
    List<Node> others = CLUSTER.without(leader);
    try (HttpClients clients = HttpClients.start(CLUSTER)) {
      WIRING.isolate(leader);
      CLUSTER.awaitLeader(0, others);
      CLUSTER.awaitLeader(1, others);
      clients.awaitProgressAt(others); // and some go on asking the one that is cut off
      Await.until(
          "the end of its leadership",
          () -> Await.unless(!CLUSTER.leads(leader, 0), leader + " still leads"));

      WIRING.heal();
      CLUSTER.awaitWhole();
      clients.awaitProgress();
      clients.judge();
    }
  }

  /** An operator takes it for dead, and it is not. */
  @Test
  void aNodeThatWasRemovedWhileItWasCutOffEndsWhenTheSplitHealsAndMayComeBack() throws Exception {
    Node alive = CLUSTER.nodes().getLast();
    List<Node> others = CLUSTER.without(alive);
    WIRING.isolate(alive);
    Await.until(
        "the removal of " + alive,
        () -> {
          int status = others.getFirst().send("DELETE", "/cluster/nodes/" + alive).statusCode();
          return Await.unless(status == 404, "status " + status);
        });

    WIRING.heal();
    alive.awaitEnd();
    assertThat(alive.exitCode()).as("for whatever starts it again").isNotZero();
    alive.start();
    CLUSTER.awaitWhole();
  }
}
