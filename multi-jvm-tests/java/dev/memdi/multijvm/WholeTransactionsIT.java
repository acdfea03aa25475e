package dev.memdi.multijvm;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A node gets transactions as soon as its port is open, before it knows its cluster. */
@Tag("long")
class WholeTransactionsIT {
  @RegisterExtension
  static final RealCluster CLUSTER =
      RealCluster.direct(2).on(new PlainDisks()).preparing(Node::serveResp);

  @Test
  void noTransactionIsTornWhileNodesRestart() throws Exception {
    try (Payments payments = new Payments(CLUSTER.nodes())) {
      payments.awaitProgress();

      Node follower = CLUSTER.without(CLUSTER.awaitLeader(0, CLUSTER.nodes())).getFirst();
      follower.terminate();
      follower.start();
      CLUSTER.awaitWhole();
      payments.awaitProgress();

      CLUSTER.killAndStart(List.of(CLUSTER.awaitLeader(0, CLUSTER.nodes())));
      payments.awaitProgress();

      CLUSTER.killAndStart(CLUSTER.nodes());
      payments.awaitProgress();
      payments.judge();
    }
  }
}
