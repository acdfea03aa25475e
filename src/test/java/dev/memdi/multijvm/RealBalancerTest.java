package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.memdi.testing.Await;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The cluster moves its replicas by itself, without any operator's command. */
@Tag("cluster")
@Tag("long")
class RealBalancerTest {
  private static final int SHARDS = 4;

  /** Far more than what two nodes may differ by. */
  private static final int DATA = 80 << 20;

  @RegisterExtension
  static final RealCluster CLUSTER =
      RealCluster.direct(SHARDS)
          .outwaitingStalls()
          .balancingSoon()
          .with("memdi.placement.replace-in-memory-after", "10s")
          .preparing(EmbeddedNode::embed);

  @Test
  void aNewNodeGetsItsShareAndADeadOneIsReplacedAndARestartMovesNothing() throws Exception {
    fill();
    try (HttpClients clients = HttpClients.start(CLUSTER)) {
      Node fourth = CLUSTER.add("d");
      fourth.start();
      Await.until(
          "two shards on the new node",
          () -> Await.unless(shardsOn(fourth) >= 2, fourth.cluster().path("shards").toString()));
      clients.use(fourth);
      clients.awaitProgress();
      assertThat(clients.troubles()).isEmpty();

      Node dead = CLUSTER.nodes().get(1);
      dead.kill();
      clients.forget(dead);
      Set<String> living = new TreeSet<>(Set.of("a", "c", "d"));
      Await.until(
          "three replicas of each shard without " + dead,
          () -> {
            for (JsonNode shard : fourth.cluster().path("shards")) {
              if (!voters(shard).equals(living)) {
                return Optional.of(shard.toString());
              }
            }
            return Optional.empty();
          });
      clients.awaitProgress();
      clients.judge();
      String operations = fourth.send("GET", "/cluster/operations").body();
      assertThat(operations).contains("move-replica").contains("from b to").contains("copies");
      CLUSTER.forget(dead);
    }
    restartAllBesideASpareNode();
  }

  private static void restartAllBesideASpareNode() throws Exception {
    Node spare = CLUSTER.add("e");
    spare.start();
    Await.until("a spare node", () -> Await.unless(spare.isReady(), "it is not ready"));
    awaitOperation(spare, "from b to");
    long before = replacements(spare);
    for (Node node : CLUSTER.without(spare)) {
      node.terminate();
      // The catalog records a departure only if it sees the node absent.
      awaitOperation(spare, "\"action\":\"leave\",\"target\":\"" + node + "\"");
      node.start();
      Await.until("the return of " + node, () -> Await.unless(node.isReady(), "it is not ready"));
    }
    assertThat(replacements(spare)).isEqualTo(before);
  }

  private static void awaitOperation(Node node, String text) {
    Await.until(
        text + " among the operations at " + node,
        () -> {
          String known = node.send("GET", "/cluster/operations").body();
          return Await.unless(known.contains(text), known);
        });
  }

  private static long replacements(Node node) throws Exception {
    String operations = node.send("GET", "/cluster/operations").body();
    return operations.split(": copies", -1).length;
  }

  private static void fill() {
    byte[] value = new byte[1 << 20];
    Arrays.fill(value, (byte) 'x');
    for (int i = 0; i < DATA / value.length; i++) {
      Node node = CLUSTER.nodes().get(i % 3);
      String path = "/kv/large-" + i;
      Await.until(
          "a write of " + path,
          () -> {
            HttpResponse<String> answer = node.send("PUT", path, BodyPublishers.ofByteArray(value));
            return Await.unless(answer.statusCode() / 100 == 2, answer.body());
          });
    }
  }

  private static long shardsOn(Node node) throws Exception {
    return node.cluster()
        .path("shards")
        .valueStream()
        .filter(shard -> voters(shard).contains(node.name()))
        .count();
  }

  private static Set<String> voters(JsonNode shard) {
    return shard
        .path("replicas")
        .valueStream()
        .filter(replica -> replica.path("voter").asBoolean())
        .map(replica -> replica.path("node").asText())
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
