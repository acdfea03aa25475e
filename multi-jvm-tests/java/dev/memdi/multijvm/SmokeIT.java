package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testing.Await;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * The process test of every run of CI: three nodes with disks are killed under load, and the
 * history is checked. It needs only a JDK.
 */
@Tag("ci")
@Tag("long")
class SmokeIT {
  private static final Pattern ALARM = Pattern.compile(" WARN | ERROR |salvage|shard 1048576");

  @RegisterExtension
  static final RealCluster CLUSTER = RealCluster.direct(2).noticingSilence().on(new PlainDisks());

  @Test
  void noAcknowledgedWriteIsLostWhenTheLeaderAFollowerAndAllNodesAreKilled() throws Exception {
    Node witness = CLUSTER.nodes().getFirst();
    List<String> members = CLUSTER.members(witness);
    assertStartedCalmly(CLUSTER.nodes());
    try (HttpClients clients = HttpClients.start(CLUSTER)) {
      Node leader = CLUSTER.awaitLeader(0, CLUSTER.nodes());
      clients.continueWithout(leader);
      awaitLine(CLUSTER.without(leader).getFirst(), "has crashed or was killed");
      clients.continueWith(leader);
      assertStartedCalmly(List.of(leader));
      assertThat(CLUSTER.members(leader)).as("after the leader's return").isEqualTo(members);

      // The follower returns with the others, which saves the start of a JVM.
      Node follower = CLUSTER.without(CLUSTER.awaitLeader(0, CLUSTER.nodes())).getFirst();
      clients.continueWithout(follower);
      CLUSTER.killAndStart(CLUSTER.nodes());
      assertStartedCalmly(CLUSTER.nodes());
      clients.awaitProgress();
      clients.judge();
    }
    assertThat(CLUSTER.members(witness)).as("after the return of all").isEqualTo(members);
  }

  private static void assertStartedCalmly(List<Node> nodes) throws IOException {
    for (Node node : nodes) {
      awaitLine(node, "is ready after");
      assertThat(node.said().lines().filter(ALARM.asPredicate())).isEmpty();
      assertThat(node.said())
          .containsOnlyOnce("is starting: ")
          .contains("HTTP " + node.url("/").getAuthority(), "data in ", "the catalog: ");
    }
  }

  private static void awaitLine(Node node, String text) {
    Await.until(text, () -> Await.unless(node.said().contains(text), node.said()));
  }
}
