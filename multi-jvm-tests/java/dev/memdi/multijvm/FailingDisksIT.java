package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testing.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A node's disk is full, or its fsyncs fail. The node acknowledges nothing, blocks no other node,
 * and recovers without a restart. It must not trust a later fsync to make earlier data durable.
 */
@Tag("long")
@Tag("programs")
class FailingDisksIT {
  private static final SmallDisks DISKS = new SmallDisks(8);

  @RegisterExtension static final RealCluster CLUSTER = RealCluster.direct(2).on(DISKS);

  @Test
  void aFollowersDiskIsFullAndHasSpaceAgain() throws Exception {
    Node leader = CLUSTER.awaitLeader(0, CLUSTER.nodes());
    fillUnderLoad(CLUSTER.without(leader).getFirst());
  }

  @Test
  void theLeadersDiskIsFullAndHasSpaceAgain() throws Exception {
    fillUnderLoad(CLUSTER.awaitLeader(0, CLUSTER.nodes()));
  }

  private static void fillUnderLoad(Node node) throws Exception {
    List<Node> others = CLUSTER.without(node);
    long pid = node.pid();
    int troubles = troubles(node);
    try (HttpClients clients = HttpClients.start(CLUSTER)) {
      DISKS.fill(node);
      // it keeps writing to the segment whose space is already allocated
      Await.until(
          "the end of the room of " + node,
          () -> {
            DISKS.fill(node); // or it could go on for good with the space of its reserve
            clients.hurry();
            return Await.unless(troubles(node) > troubles, "it writes");
          });
      Await.until(
          "the reason why " + node + " is not ready",
          () -> {
            String readiness = node.status().path("readiness").asText();
            return Await.unless(readiness.contains("No space left on device"), readiness);
          });
      CLUSTER.awaitLeader(0, others);
      CLUSTER.awaitLeader(1, others);
      clients.awaitProgressAt(others);
      Await.until(
          "the health to name the disk",
          () -> {
            String health = others.getFirst().send("GET", "/cluster/health").body();
            return Await.unless(health.contains(node + ": the log can't be used"), health);
          });
      HealthInvariant.checkWhatIsServed(others.getFirst());

      DISKS.makeSpace(node);
      CLUSTER.awaitWhole();
      clients.awaitProgressAt(CLUSTER.nodes());
      clients.judge();
    }
    assertThat(node.isAlive() && node.pid() == pid).as("it was not started again").isTrue();
  }

  @Test
  void aFollowersForcesFailForSomeTime() throws Exception {
    Node leader = CLUSTER.awaitLeader(0, CLUSTER.nodes());
    failUnderLoad(CLUSTER.without(leader).getFirst());
  }

  @Test
  void theLeadersForcesFailForSomeTime() throws Exception {
    failUnderLoad(CLUSTER.awaitLeader(0, CLUSTER.nodes()));
  }

  private static void failUnderLoad(Node node) throws Exception {
    Strace.assumeThere(CLUSTER.logs());
    List<Node> others = CLUSTER.without(node);
    long pid = node.pid();
    Path log = CLUSTER.logs().resolve("strace-%s.log".formatted(node));
    int troubles = troubles(node);
    try (HttpClients clients = HttpClients.start(CLUSTER)) {
      try (Strace _ = Strace.failingForces(node, log)) {
        Await.until(
            "the failure of " + node, () -> Await.unless(troubles(node) > troubles, "it writes"));
        CLUSTER.awaitLeader(0, others);
        CLUSTER.awaitLeader(1, others);
        clients.awaitProgressAt(others);
      }
      assertThat(Files.readString(log)).contains("EIO (Input/output error) (INJECTED)");
      CLUSTER.awaitWhole();
      clients.awaitProgressAt(CLUSTER.nodes());
      clients.judge();
    }
    assertThat(node.isAlive() && node.pid() == pid).as("it was not started again").isTrue();
  }

  /** Returns how often the node has logged a failed write to its log. */
  private static int troubles(Node node) throws Exception {
    return node.said().split("the log can't be written", -1).length;
  }
}
