package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.memdi.testing.Await;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A rolling restart of four nodes in memory keeps the catalog's majority. */
@Tag("cluster")
@Tag("long")
class CatalogVoterRestartTest {
  /** With these timeouts, the catalog adds a restarted node ten seconds after it has returned. */
  @RegisterExtension
  static final RealCluster CLUSTER =
      RealCluster.direct(1).outwaitingStalls().balancingSoon().preparing(EmbeddedNode::embed);

  @Test
  void aNodeThatHoldsOnlyTheCatalogIsReadyWhenTheNextOneMayStop() throws Exception {
    Node first = CLUSTER.nodes().get(0);
    Node second = CLUSTER.nodes().get(1);
    Node fourth = CLUSTER.add("d");
    start(fourth);
    Await.until(
        "a balancer that has assigned all replicas",
        () -> {
          JsonNode placement = fourth.json("/cluster/placement");
          return Await.unless(placement.hasNonNull("balancer"), placement.toString());
        });
    assertThat(fourth.send("POST", "/cluster/moves?shard=0&from=a&to=d").statusCode())
        .isEqualTo(202);
    Await.until(
        "the only shard without " + first,
        () -> {
          JsonNode shards = fourth.cluster().path("shards");
          List<String> members = shards.path(0).path("replicas").findValuesAsText("node");
          return Await.unless(members.equals(List.of("b", "c", "d")), shards.toString());
        });

    first.terminate();
    start(first);
    second.terminate();

    Await.until(
        "a write to the catalog without " + second,
        () -> {
          String operations = fourth.send("GET", "/cluster/operations").body();
          return Await.unless(operations.contains("\"leave\",\"target\":\"b\""), operations);
        });
    assertThat(fourth.json("/cluster/catalog").path("answers").asBoolean()).isTrue();
    start(second);
  }

  private static void start(Node node) throws Exception {
    node.start();
    Await.until("the start of " + node, () -> Await.unless(node.isReady(), "it is not ready"));
  }
}
