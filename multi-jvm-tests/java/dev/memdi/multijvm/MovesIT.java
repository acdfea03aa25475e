package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.memdi.testing.Await;
import java.net.http.HttpResponse;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** An operator moves replicas to a node that has none, and back, while clients read and write. */
@Tag("long")
class MovesIT {
  private static final int SHARDS = 2;

  @RegisterExtension static final RealCluster CLUSTER = RealCluster.direct(SHARDS);

  @Test
  void theReplicasOfLeadersMoveToANewNodeAndBack() throws Exception {
    try (HttpClients clients = HttpClients.start(CLUSTER)) {
      Node spare = CLUSTER.add("d");
      spare.start();
      Await.until(
          "a spare node",
          () -> Await.unless(spare.isReady(), spare.status().path("readiness").asText()));
      clients.use(spare);
      for (int shard = 0; shard < SHARDS; shard++) {
        Node leader = CLUSTER.awaitLeader(shard, CLUSTER.nodes());
        move(shard, leader, spare);
        clients.awaitProgress();
        move(shard, spare, leader);
        clients.awaitProgress();
      }
      clients.judge();
      assertThat(clients.troubles()).isEmpty();
    }
  }

  private static void move(int shard, Node from, Node to) {
    String target = "/cluster/moves?shard=%d&from=%s&to=%s".formatted(shard, from, to);
    Await.until(
        "the order to move shard %d from %s to %s".formatted(shard, from, to),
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
}
