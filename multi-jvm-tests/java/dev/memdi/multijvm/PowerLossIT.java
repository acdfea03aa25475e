package dev.memdi.multijvm;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testing.Await;
import dev.memdi.testing.TestProfile;
import java.io.IOException;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Nodes with disks stop, crash and lose power, alone and together. Each fault meets HTTP clients,
 * whose history is checked, and Redis clients that send transactions as soon as a port is open.
 */
@Tag("long")
@Tag("programs")
class PowerLossIT {
  private static final int POWER_CUTS = TestProfile.size(1, 6);
  private static final int FAILOVERS = TestProfile.size(2, 13);
  private static final String FIRST_SEGMENT = "journal-0000000000000001";
  private static final LoopDisks DISKS = new LoopDisks();

  @RegisterExtension
  static final RealCluster CLUSTER =
      RealCluster.direct(TestProfile.size(2, 8))
          .noticingSilence()
          .on(DISKS)
          .preparing(Node::serveResp);

  @Test
  void noWriteIsLostAndNoTransactionIsTornHoweverNodesRestart() throws Exception {
    List<Node> nodes = CLUSTER.nodes();
    limitValues();
    try (HttpClients clients = HttpClients.start(CLUSTER);
        Payments payments = new Payments(nodes)) {
      Runnable progress =
          () -> {
            clients.awaitProgress();
            payments.awaitProgress();
          };
      progress.run();

      Node follower = CLUSTER.without(CLUSTER.awaitLeader(0, nodes)).getFirst();
      follower.terminate();
      clients.continueWith(follower);
      payments.awaitProgress();

      Node leader = CLUSTER.awaitLeader(0, nodes);
      CLUSTER.killAndStart(List.of(leader, CLUSTER.without(leader).getLast()));
      progress.run();

      for (int round = 1; round < POWER_CUTS; round++) {
        DISKS.cutPower(nodes);
        Node.startAtOnce(nodes);
        CLUSTER.awaitWhole();
        progress.run();
      }
      nodes.forEach(node -> writeUntilCompacted(clients, node));
      DISKS.cutPower(nodes);
      startOneByOne();
      progress.run();

      for (int failover = 0; failover < FAILOVERS; failover++) {
        Node killed = CLUSTER.awaitLeader(failover % CLUSTER.shards(), nodes);
        clients.continueWithout(killed);
        clients.continueWith(killed);
        payments.awaitProgress();
      }
      payments.judge();
      clients.judge();
    }
  }

  /** Changes a setting, and returns when each node has it in its cached catalog. */
  private static void limitValues() {
    CatalogCommands.give(
        CLUSTER.nodes().getFirst(), "PUT", "/cluster/settings/memdi.limits.value", "1KiB");
    for (Node node : CLUSTER.nodes()) {
      Await.until(
          "the setting in the file of " + node,
          () -> {
            Path file = catalog(node);
            return Await.unless(
                Files.exists(file) && Files.readString(file, ISO_8859_1).contains("value=1KiB"),
                "" + Files.exists(file));
          });
    }
  }

  /** The first node to start is alone, the second has a damaged catalog, and the third is late. */
  private static void startOneByOne() throws IOException {
    Node alone = CLUSTER.nodes().getLast();
    Node damaged = CLUSTER.nodes().getFirst();
    Node late = CLUSTER.nodes().get(1);

    alone.start();
    awaitRefusalOfLargeValues(alone); // only its cached catalog can have the limit

    Files.writeString(catalog(damaged), "damaged");
    damaged.start();
    for (int shard = 0; shard < CLUSTER.shards(); shard++) {
      CLUSTER.awaitLeader(shard, CLUSTER.without(late));
    }

    late.start();
    CLUSTER.awaitWhole();
    assertThat(damaged.said()).contains("ignoring this node's cached catalog");
    awaitRefusalOfLargeValues(damaged);
  }

  private static Path catalog(Node node) {
    return node.data().resolve("catalog");
  }

  private static void awaitRefusalOfLargeValues(Node node) {
    Await.until(
        "the limit in force on " + node,
        () -> {
          HttpResponse<String> answer =
              node.send("PUT", "/kv/large?timeout=1s", BodyPublishers.ofString("x".repeat(2048)));
          return Await.unless(answer.statusCode() == 413, answer.body());
        });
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

  private static List<String> files(Node node) throws IOException {
    try (Stream<Path> all = Files.list(node.data())) {
      return all.map(path -> path.getFileName().toString()).toList();
    }
  }
}
