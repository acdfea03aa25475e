package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testing.Await;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Leaderless keyspaces on disk with three replicas of each key on four nodes, under constant
 * writes.
 */
@Tag("long")
class AssignedDisksIT {
  private static final List<String> KEYSPACES = List.of("sync", "async");
  private static final int ENOUGH = 30;

  @RegisterExtension
  static final RealCluster CLUSTER =
      RealCluster.direct(1)
          .on(new PlainDisks())
          .with(
              "memdi.keyspaces",
              "[{name=default},{name=sync,mode=leaderless,durability=sync,copies=3},"
                  + "{name=async,mode=leaderless,durability=async,copies=3}]");

  /** All nodes are killed while replicas move: to a new node, and away from a drained one. */
  @Test
  void nothingIsLostWhenAllNodesAreKilledWhileCopiesMove() throws Exception {
    DiskWriters first = DiskWriters.start(CLUSTER.nodes(), KEYSPACES, "first-");
    first.await(ENOUGH);
    Node joined = CLUSTER.add("d");
    joined.start();
    Await.until(
        "keys at the new node",
        () -> Await.unless(joined.isAlive() && !holdsNothing(joined), "there are none"));
    first.await(1);
    killAndStartAll();
    first.end();
    assertThat(first.wrongAt(CLUSTER.nodes())).as("after the join").isEmpty();

    Node drained = CLUSTER.nodes().getFirst();
    DiskWriters second = DiskWriters.start(CLUSTER.nodes(), KEYSPACES, "second-");
    second.await(ENOUGH);
    CatalogCommands.drain(joined, drained);
    second.await(ENOUGH);
    killAndStartAll();
    second.end();
    Await.until(
        "the end of the drain",
        () -> {
          String placement = joined.send("GET", "/cluster/placement").body();
          return Await.unless(placement.contains("\"drained\":true"), placement);
        });
    Await.until(
        "the end of the keys at " + drained,
        () -> Await.unless(holdsNothing(drained), keyspaces(drained)));
    drained.kill();
    List<Node> others = CLUSTER.without(drained);
    assertThat(first.wrongAt(others)).as("after the drain").isEmpty();
    assertThat(second.wrongAt(others)).as("after the drain").isEmpty();
  }

  private static void killAndStartAll() throws Exception {
    Node.killAtOnce(CLUSTER.nodes());
    Node.startAtOnce(CLUSTER.nodes());
    for (Node node : CLUSTER.nodes()) {
      Await.until(node + " has everything", () -> Await.unless(node.isReady(), "not ready"));
    }
  }

  private static boolean holdsNothing(Node node) throws Exception {
    return keyspaces(node).split("\"keys\":0,", -1).length > KEYSPACES.size();
  }

  private static String keyspaces(Node node) throws Exception {
    return node.send("GET", "/cluster/keyspaces").body();
  }
}
