package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.memdi.testing.Await;
import java.net.http.HttpResponse;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Nodes that come and go for good. */
@Tag("cluster")
@Tag("long")
class JoinAndRemovalTest {
  @RegisterExtension
  static final RealCluster CLUSTER =
      RealCluster.direct(2)
          .balancingSoon()
          .outwaitingStalls()
          .with("memdi.cluster.replicas", 5)
          .preparing(EmbeddedNode::embed);

  @Test
  void newNodeGetsReplicasAndRemovedNodeHandsItsReplicasOver() throws Exception {
    try (HttpClients clients = HttpClients.start(CLUSTER)) {
      Node fourth = CLUSTER.add("d");
      fourth.start();
      CLUSTER.awaitWhole();
      clients.use(fourth);
      clients.awaitProgress();

      Node leader = CLUSTER.awaitLeader(0, CLUSTER.nodes());
      Node witness = CLUSTER.without(leader).getFirst();
      leader.expectEnd();
      awaitTaken(witness, leader);
      leader.awaitEnd();
      CLUSTER.forget(leader);
      clients.forget(leader);
      CLUSTER.awaitWhole();
      Await.until(
          "a cluster without " + leader,
          () -> Await.unless(!isListed(leader, witness.cluster()), "it is in it"));
      Await.until(
          "the operations at " + witness,
          () -> {
            String operations = witness.send("GET", "/cluster/operations").body();
            return Await.unless(
                Stream.of("join d", "remove-node " + leader, "leave " + leader)
                    .map(operation -> operation.split(" "))
                    .allMatch(parts ->
                        operations.contains(
                            "\"action\":\"%s\",\"target\":\"%s\"".formatted(parts[0], parts[1]))),
                operations);
          });
      clients.awaitProgress();
      clients.judge();
      assertThat(clients.troubles()).isEmpty();
    }
  }

  /**
   * Retries while the command is refused, as during a change of leader. A refusal starts nothing.
   */
  private static void awaitTaken(Node witness, Node unwanted) {
    Await.until(
        "the removal of " + unwanted,
        () -> {
          HttpResponse<String> answer = witness.send("DELETE", "/cluster/nodes/" + unwanted);
          assertThat(answer.statusCode()).as(answer.body()).isIn(200, 202, 409);
          return Await.unless(answer.statusCode() != 409, answer.body());
        });
  }

  private static boolean isListed(Node node, JsonNode cluster) {
    return cluster.path("nodes").findValuesAsText("node").contains(node.name());
  }
}
