package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.testing.Await;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Three small nodes that tenants have filled restart, and spread over three more by themselves. */
@Tag("long")
@Tag("soak")
class GrowingTenantsIT {
  private static final int TENANTS = 1_000;
  private static final String BODY = SmallHeaps.randomText(1_000);

  @RegisterExtension
  static final RealCluster CLUSTER =
      RealCluster.direct(1)
          .withDefaultsOn(new PlainDisks())
          .withJvmOptions("-Xmx256m")
          .outwaitingStalls()
          .balancingSoon()
          .with("memdi.cluster.shards", "auto")
          .with("memdi.resharding.grow-after", "2s")
          .with("memdi.resharding.drop-after", "2s")
          .preparing(Node::serveResp);

  private final int[] acknowledged = new int[TENANTS];

  @Test
  void searchesGoOnAndNoDocumentIsLost() throws Exception {
    Node first = CLUSTER.nodes().getFirst();
    fill(first);
    CLUSTER.killAndStart(List.copyOf(CLUSTER.nodes()));
    CLUSTER.awaitWhole();
    searchEachTenant(first);

    AtomicBoolean grows = new AtomicBoolean(true);
    CompletableFuture<?> searches =
        CompletableFuture.runAsync(
            () -> {
              while (grows.get()) {
                searchEachTenant(first);
              }
            },
            Thread::startVirtualThread);
    try {
      Node.startAtOnce(List.of(CLUSTER.add("d"), CLUSTER.add("e"), CLUSTER.add("f")));
      for (String phase : List.of("copying", "switching|idle", "idle")) {
        ReshardingCommands.await(first, phase, it -> it.path("phase").asText().matches(phase));
      }
      for (Node node : CLUSTER.nodes()) {
        Await.until("free memory at " + node, () -> Await.unless(isBelow(node, 0.8), "it is full"));
      }
    } finally {
      grows.set(false);
    }
    searches.join();
    assertThat(CLUSTER.nodes()).allMatch(Node::isAlive);
    searchEachTenant(CLUSTER.nodes().getLast());
    try (RawRespClient client = client(first)) {
      assertThat(client.call("HSET", "t0:new", "kind", "new")).isEqualTo(":1");
    }
  }

  private static boolean isBelow(Node node, double max) throws IOException, InterruptedException {
    return node.metric("memdi_memory_used_bytes") < max * node.metric("memdi_memory_limit_bytes");
  }

  private void fill(Node node) {
    try (RawRespClient client = client(node)) {
      for (int tenant = 0; tenant < TENANTS; tenant++) {
        String create = "FT.CREATE t%1$d PREFIX 1 t%1$d: SCHEMA kind TAG title TEXT n NUMERIC";
        assertThat(client.call(create.formatted(tenant).split(" "))).isEqualTo("+OK");
      }
      List<String> refusals = new ArrayList<>();
      for (int n = 0; refusals.isEmpty(); n++) {
        for (int tenant = 0; tenant < TENANTS; tenant++) {
          client.send(
              "HSET",
              "t" + tenant + ":" + n,
              "kind",
              "a",
              "title",
              "report number " + n,
              "n",
              "" + n,
              "body",
              BODY);
        }
        for (int tenant = 0; tenant < TENANTS; tenant++) {
          String reply = client.read();
          if (reply.equals(":4")) {
            acknowledged[tenant]++;
          } else {
            refusals.add(reply);
          }
        }
      }
      assertThat(refusals).allMatch(reply -> reply.startsWith("-OOM"));
    }
  }

  private void searchEachTenant(Node node) {
    try (RawRespClient client = client(node)) {
      for (int tenant = 0; tenant < TENANTS; tenant++) {
        assertThat(client.call("FT.SEARCH", "t" + tenant, "report", "LIMIT", "0", "0"))
            .isEqualTo("[:" + acknowledged[tenant] + "]");
      }
    }
  }

  private static RawRespClient client(Node node) {
    return new RawRespClient(node.respPort()).withoutTimeout();
  }
}
