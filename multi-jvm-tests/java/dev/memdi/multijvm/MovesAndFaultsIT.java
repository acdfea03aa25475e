package dev.memdi.multijvm;

import com.fasterxml.jackson.databind.JsonNode;
import dev.memdi.testing.Await;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Replicas move between four nodes while these are killed and cut off, one at a time, and clients
 * read and write all the while.
 */
@Tag("long")
class MovesAndFaultsIT {
  private static final CuttableWiring WIRING = new CuttableWiring("d");
  private static final int SHARDS = 2;
  private static final int ROUNDS = 6;

  @RegisterExtension
  static final RealCluster CLUSTER = RealCluster.through(WIRING, SHARDS).noticingSilence();

  private final SplittableRandom random = new SplittableRandom(1);

  /** What happens to a node after the order to move a replica. */
  private enum Fault {
    NONE,
    CUT_OFF,
    KILLED
  }

  @Test
  void nothingIsLostByMovesAmongFaults() throws Exception {
    Node spare = CLUSTER.add("d");
    spare.start();
    awaitRest();
    try (HttpClients clients = HttpClients.start(CLUSTER)) {
      for (int round = 0; round < ROUNDS; round++) {
        move(random.nextInt(SHARDS));
        Fault fault = Fault.values()[round % Fault.values().length];
        Node node = CLUSTER.nodes().get(random.nextInt(CLUSTER.nodes().size()));
        List<Node> others = CLUSTER.without(node);
        switch (fault) {
          case NONE -> clients.awaitProgress();
          case CUT_OFF -> {
            WIRING.isolate(node);
            clients.awaitProgressAt(others);
            WIRING.heal();
          }
          case KILLED -> {
            node.kill();
            clients.awaitProgressAt(others);
            node.start();
          }
        }
        awaitRest();
      }
      clients.awaitProgress();
      clients.judge();
    }
  }

  /** Orders that a replica moves to the node that has none. The order may be refused. */
  private void move(int shard) throws Exception {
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
