package dev.memdi.multijvm;

import dev.memdi.testing.Await;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A cluster with {@code shards = auto} begins with one shard, and grows without a command. */
@Tag("cluster")
@Tag("long")
class RealAutoShardsTest {
  private static final long MEMORY = 192 << 20;

  @RegisterExtension
  static final RealCluster CLUSTER =
      RealCluster.direct(1)
          .outwaitingStalls()
          .balancingSoon()
          .with("memdi.cluster.shards", "auto")
          .with("memdi.limits.memory", MEMORY)
          .with("memdi.resharding.grow-after", "2s")
          .with("memdi.resharding.drop-after", "2s")
          .preparing(node -> {
            EmbeddedNode.embed(node);
            node.serveResp();
          });

  @Test
  void dataSpreadsWhenThreeNodesAtAThirdOfTheirMemoryGetAFourth() throws Exception {
    Node first = CLUSTER.nodes().getFirst();
    NumberedKeys keys = new NumberedKeys(0, 1_000);
    while (used(first) < MEMORY / 3) {
      int written = keys.count();
      keys = new NumberedKeys(written + 1_000, keys.valueBytes());
      keys.write(first, written);
    }
    long before = used(first);
    ReshardingCommands.awaitEnd(first, 1);

    try (SteadyClients clients = new SteadyClients(CLUSTER.nodes(), keys)) {
      Node fourth = CLUSTER.add("d");
      fourth.start();

      for (Node node : CLUSTER.nodes()) {
        ReshardingCommands.awaitEnd(node, 4);
        Await.until(
            "three quarters of the data at " + node,
            () -> {
              double share = (double) used(node) / before;
              return Await.unless(0.65 < share && share < 0.85, "it has " + share);
            });
      }
      Await.until("gathered leaders", () -> gathering(first));
      clients.awaitProgress();
      clients.judge();
      keys.check(fourth);
    }
  }

  /** The leader of the first shard leads all but one. */
  private static Optional<String> gathering(Node node) throws IOException, InterruptedException {
    List<String> leaders =
        node.cluster()
            .path("shards")
            .valueStream()
            .map(it -> it.path("leader").toString())
            .toList();
    return Await.unless(
        leaders.size() == 4 && Collections.frequency(leaders, leaders.getFirst()) == 3,
        leaders.toString());
  }

  private static long used(Node node) throws IOException, InterruptedException {
    return node.metric("memdi_memory_used_bytes");
  }
}
