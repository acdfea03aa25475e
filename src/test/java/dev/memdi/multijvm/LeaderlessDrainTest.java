package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testing.Await;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The keys of a leaderless keyspace with one replica move from node to node. */
@Tag("cluster")
@Tag("long")
class LeaderlessDrainTest {
  private static final int KEYS = 200; // some in each partition

  @RegisterExtension
  static final RealCluster CLUSTER =
      RealCluster.direct(1)
          .balancingSoon()
          .with("memdi.keyspaces", "[{name=default},{name=carts,mode=leaderless,copies=1}]")
          .preparing(EmbeddedNode::embed);

  @Test
  void drainedNodeGivesItsKeysToTheOthers() throws Exception {
    List<Node> nodes = CLUSTER.nodes();
    Node drained = nodes.getFirst();
    for (int i = 0; i < KEYS; i++) {
      String target = "/kv/key-" + i + "?keyspace=carts";
      assertThat(nodes.get(i % nodes.size()).send("PUT", target).statusCode()).isEqualTo(201);
    }
    String held = keyspaces(drained);
    assertThat(held).doesNotContain("\"keys\":0,");

    CatalogCommands.drain(drained, drained);
    Await.until(
        "the end of its keys",
        () -> {
          String left = keyspaces(drained);
          return Await.unless(left.contains("\"keys\":0,"), left);
        });
    drained.kill();
    for (Node other : CLUSTER.without(drained)) {
      String count = other.send("GET", "/kv?count=true&keyspace=carts").body();
      assertThat(count).contains("\"count\":" + KEYS);
    }
  }

  private static String keyspaces(Node node) throws Exception {
    return node.send("GET", "/cluster/keyspaces").body();
  }
}
