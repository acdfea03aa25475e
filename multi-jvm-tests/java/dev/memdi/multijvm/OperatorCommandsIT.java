package dev.memdi.multijvm;

import static dev.memdi.multijvm.Commands.memdi;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.multijvm.Commands.Said;
import dev.memdi.testing.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** An operator replaces a node with commands. */
@Tag("long")
class OperatorCommandsIT {
  @RegisterExtension static final RealCluster CLUSTER = RealCluster.direct(1).balancingSoon();

  @Test
  void aNodeIsDrainedToANewOneAndRemoved() throws Exception {
    Node old = CLUSTER.awaitLeader(0, CLUSTER.nodes());
    Await.until(
        "the reason why no other node can take the replica",
        () -> {
          Said full = memdi(old, "drain", old.name());
          return Await.unless(
              full.exitCode() == 0
                  && full.text().startsWith("1 of 1 shards still have " + old)
                  && full.text().contains("shard 0 keeps its replica on " + old),
              full.text());
        });

    Node spare = CLUSTER.add("d");
    spare.start();
    Await.until(
        "a spare node",
        () -> Await.unless(spare.isReady(), spare.status().path("readiness").asText()));
    Said drained = memdi(spare, "drain", old.name(), "--wait");
    assertThat(drained.exitCode()).as(drained.text()).isZero();
    assertThat(drained.text()).endsWith(old + " has no replica any more.\n");
    awaitText(spare, "(?s)NODE .*\n%s +drained .* 0 +0\n.*".formatted(old), "nodes");
    awaitText(spare, "(?s)SHARD .*\n0 +default +[a-d] .*\\bd\\b.*", "shards");

    Node leader = CLUSTER.awaitLeader(0, CLUSTER.without(old));
    Said stopped = memdi(spare, "stop", leader.name());
    assertThat(stopped.text()).startsWith(leader + " transfers its leaderships and stops\n");
    leader.awaitEnd();
    assertThat(leader.exitCode()).isZero();
    leader.start();
    Await.until("its return", () -> Await.unless(leader.isReady(), "it is not ready"));

    Await.until(
        "the command to remove " + old,
        () -> { // refused while the shard seems to have no leader
          Said removed = memdi(spare, "remove", old.name());
          return Await.unless(removed.exitCode() == 0, removed.toString());
        });
    old.awaitEnd();
    CLUSTER.forget(old);
    assertThat(old.exitCode()).isZero();
    Await.until(
        "the removal in the catalog",
        () -> {
          String operations = spare.send("GET", "/cluster/operations").body();
          return Await.unless(operations.contains("\"remove-node\""), operations);
        });
    assertThat(memdi(spare, "operations").text())
        .containsSubsequence("drain-node", "move-replica", "stop-node", "remove-node");
  }

  /** A table shows one moment, and lacks what a busy node did not report in time. */
  private static void awaitText(Node node, String expected, String command) {
    Await.until(
        command,
        () -> {
          Said said = memdi(node, command);
          return Await.unless(said.text().matches(expected), said.toString());
        });
  }
}
