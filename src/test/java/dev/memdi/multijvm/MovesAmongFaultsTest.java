package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.memdi.testing.Await;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * An operator moves replicas between four nodes while clients read and write. At first no node
 * fails. Then nodes are cut off and killed, one at a time.
 */
@Tag("cluster")
@Tag("long")
class MovesAmongFaultsTest {
  private static final int SHARDS = 2;
  private static final int FAULTS = 4;

  @RegisterExtension
  static final RealCluster CLUSTER =
      RealCluster.direct(SHARDS).preparing(EmbeddedNode::embedWithGates);

  private final SplittableRandom random = new SplittableRandom(1);

  @Test
  void movesFailNoRequestAndLoseNothingAmongFaults() throws Exception {
    try (HttpClients clients = HttpClients.start(CLUSTER)) {
      Node spare = CLUSTER.add("d");
      spare.start();
      Await.until("a spare node", () -> Await.unless(spare.isReady(), "it is not ready"));
      clients.use(spare);
      moveLeadersThereAndBack(clients, spare);
      assertThat(clients.troubles()).isEmpty();

      moveAmongFaults(clients);
      clients.awaitProgress();
      clients.judge();
    }
  }

  private static void moveLeadersThereAndBack(HttpClients clients, Node spare) {
    for (int shard = 0; shard < SHARDS; shard++) {
      Node leader = CLUSTER.awaitLeader(shard, CLUSTER.nodes());
      move(shard, leader, spare);
      clients.awaitProgress();
      move(shard, spare, leader);
      clients.awaitProgress();
    }
  }

  private void moveAmongFaults(HttpClients clients) throws Exception {
    for (int fault = 0; fault < FAULTS; fault++) {
      requestAnyMove(random.nextInt(SHARDS));
      Node node = CLUSTER.nodes().get(random.nextInt(CLUSTER.nodes().size()));
      List<Node> others = CLUSTER.without(node);
      if (fault % 2 == 0) {
        EmbeddedNode.isolate(node, others);
        clients.awaitProgressAt(others);
        EmbeddedNode.heal(node, others);
      } else {
        node.kill();
        clients.awaitProgressAt(others);
        node.start();
      }
      awaitRest();
    }
  }

  private static void move(int shard, Node from, Node to) {
    String target = "/cluster/moves?shard=%d&from=%s&to=%s".formatted(shard, from, to);
    Await.until(
        "the command to move shard %d from %s to %s".formatted(shard, from, to),
        () -> {
          HttpResponse<String> answer = to.send("POST", target);
          return Await.unless(answer.statusCode() == 202, answer.body()); // not without a leader
        });
    Await.until(
        "shard %d on %s in place of %s".formatted(shard, to, from),
        () -> {
          JsonNode replicas = to.cluster().path("shards").path(shard).path("replicas");
          List<String> names = replicas.findValuesAsText("node");
          String moves = to.send("GET", "/cluster/moves").body();
          return Await.unless(
              names.size() == 3
                  && names.contains(to.name())
                  && !names.contains(from.name())
                  && moves.strip().equals("{\"moves\":[]}"),
              replicas + " " + moves);
        });
  }

  /** Asks to move a replica to the node that has none. The command may be refused. */
  private void requestAnyMove(int shard) throws Exception {
    Node asked = CLUSTER.nodes().getFirst();
    List<String> members = members(asked.cluster().path("shards").path(shard));
    for (Node node : CLUSTER.nodes()) {
      if (!members.contains(node.name())) {
        String from = members.get(random.nextInt(members.size()));
        asked.send(
            "POST", "/cluster/moves?shard=%d&from=%s&to=%s".formatted(shard, from, node.name()));
      }
    }
  }

  /** Returns when every shard has three voters, no move is open, and all nodes are ready. */
  private static void awaitRest() {
    Await.until(
        "the end of all moves",
        () -> {
          for (Node node : CLUSTER.nodes()) {
            if (!node.isReady()) {
              return Optional.of(node + " is not ready");
            }
            for (JsonNode shard : node.cluster().path("shards")) {
              if (members(shard).size() != 3 || shard.path("leader").isNull()) {
                return Optional.of(node + " sees " + shard);
              }
            }
          }
          String moves = CLUSTER.nodes().getFirst().send("GET", "/cluster/moves").body().strip();
          return Await.unless(moves.equals("{\"moves\":[]}"), moves);
        });
  }

  private static List<String> members(JsonNode shard) {
    return shard.path("replicas").findValuesAsText("node");
  }
}
