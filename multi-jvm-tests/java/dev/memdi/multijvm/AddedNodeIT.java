package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testing.Await;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Three nearly full nodes use a fourth by themselves, for which their real heaps must suffice. */
@Tag("long")
class AddedNodeIT {
  private static final String RATE = "/cluster/settings/memdi.placement.rate";

  @RegisterExtension
  static final RealCluster CLUSTER =
      RealCluster.direct(1)
          .withDefaultsOn(new PlainDisks())
          .withJvmOptions("-XX:-UseSerialGC", "-XX:+UseG1GC", "-Xmx256m")
          .with("memdi.requests.timeout", "30s")
          .with("memdi.cluster.shards", "auto")
          .with("memdi.resharding.grow-after", "1s")
          .with("memdi.resharding.drop-after", "1s")
          .preparing(Node::serveResp);

  @Test
  void noKeyIsLostWhenAnOldNodeIsKilledDuringTheCopy() throws Exception {
    List<Node> old = CLUSTER.nodes();
    Node leader = CLUSTER.awaitLeader(0, old);
    Node victim = CLUSTER.without(leader).getFirst();
    NumberedKeys keys = fill(leader, 0.85);
    try (Payments payments = new Payments(old)) {
      CatalogCommands.give(leader, "PUT", RATE, "16MiB"); // so that the kill hits the copy
      Node added = CLUSTER.add("d");
      added.start();
      long limit = CrowdCluster.limitBytes(victim);
      Await.success(
          "a copy beyond the limit",
          () -> assertThat(CrowdCluster.loanBytes(victim)).isGreaterThan(limit / 4));
      assertThat(ReshardingCommands.status(leader).path("shards").asInt()).isOne();
      victim.kill();
      victim.start();
      CatalogCommands.give(leader, "PUT", RATE, "64MiB");

      for (Node node : CLUSTER.nodes()) {
        ReshardingCommands.awaitEnd(node, 4);
        Await.success("the loan's end", () -> assertThat(CrowdCluster.loanBytes(node)).isZero());
        // The copy may have ended without the killed node, which then still gets its snapshots.
        Await.success("all replicas", () -> assertThat(fillOf(node)).isGreaterThanOrEqualTo(0.55));
        System.out.printf("%s is %.0f %% full%n", node, 100 * fillOf(node));
        assertThat(fillOf(node)).as("the fill of %s", node).isBetween(0.55, 0.7);
      }
      payments.awaitProgress();
      payments.judge();
      keys.check(added);
    }
    assertThat(CLUSTER.nodes()).allMatch(Node::isAlive);
  }

  private static NumberedKeys fill(Node node, double fill) throws IOException {
    NumberedKeys sample = new NumberedKeys(5_000, 1_000);
    sample.write(node, 0);
    NumberedKeys all = new NumberedKeys((int) (sample.count() * fill / fillOf(node)), 1_000);
    all.write(node, sample.count());
    assertThat(fillOf(node)).isBetween(fill - 0.01, fill + 0.01);
    return all;
  }

  private static double fillOf(Node node) throws IOException {
    return (double) CrowdCluster.dataBytes(node) / CrowdCluster.limitBytes(node);
  }
}
