package dev.memdi.multijvm;

import dev.memdi.testing.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Nodes that keep their logs on disk lose all that they had in memory, a majority of them at once.
 * (What a disk itself loses with the power is lost in the simulator: the system that these
 * processes run on stays up.)
 *
 * <p>{@code -Dpowerloss.rounds=50} does it more often.
 */
@Tag("long")
class PowerLossIT {
  private static final int ROUNDS = Integer.getInteger("powerloss.rounds", 5);

  private static final String FIRST_SEGMENT = "journal-0000000000000001";

  @RegisterExtension
  static final RealCluster CLUSTER = RealCluster.direct(2).noticingSilence().on(new PlainDisks());

  @Test
  void allNodesAtOnceTimeAndAgain() throws Exception {
    try (HttpClients clients = HttpClients.start(CLUSTER)) {
      for (int round = 1; round <= ROUNDS; round++) {
        if (round == ROUNDS) {
          CLUSTER.nodes().forEach(node -> writeUntilCompacted(clients, node));
        }
        CLUSTER.killAndStart(CLUSTER.nodes());
        clients.awaitProgress();
      }
      clients.judge();
    }
  }

  /** After this, the node can't recover without a snapshot. */
  private static void writeUntilCompacted(HttpClients clients, Node node) {
    Await.until(
        "a snapshot at " + node + ", and what it replaced is deleted",
        () -> {
          clients.hurry();
          List<String> files = files(node);
          boolean saved = files.stream().anyMatch(name -> name.startsWith("snapshot-"));
          boolean kept = files.stream().anyMatch(name -> name.startsWith(FIRST_SEGMENT));
          return Await.unless(saved && !kept, files.toString());
        });
  }

  @Test
  void twoOfThreeAtOnceTheLeaderAmongThem() throws Exception {
    try (HttpClients clients = HttpClients.start(CLUSTER)) {
      Node leader = CLUSTER.awaitLeader(0, CLUSTER.nodes());
      CLUSTER.killAndStart(List.of(leader, CLUSTER.without(leader).getFirst()));
      clients.awaitProgress();
      clients.judge();
    }
  }

  private static List<String> files(Node node) throws IOException {
    try (Stream<Path> all = Files.list(node.data())) {
      return all.map(path -> path.getFileName().toString()).toList();
    }
  }
}
