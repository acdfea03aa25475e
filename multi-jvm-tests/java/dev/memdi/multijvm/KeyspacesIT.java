package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testing.Await;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Keyspaces on disk and in memory in the same processes, and starts that the cluster refuses. */
@Tag("long")
class KeyspacesIT {
  private static final String CACHE = "{name=default},{name=cache,shards=2,durability=memory}";

  @RegisterExtension
  static final RealCluster CLUSTER =
      RealCluster.direct(2).on(new PlainDisks()).with("memdi.keyspaces", "[" + CACHE + "]");

  private static final int KEYS = 30;

  private static HttpResponse<String> set(Node node, String keyspace, String key) throws Exception {
    return node.send("POST", "/kv/" + key + "/incr?timeout=20s&keyspace=" + keyspace);
  }

  private static String count(Node node, String keyspace) throws Exception {
    return node.send("GET", "/kv?count=true&timeout=20s&prefix=kept&keyspace=" + keyspace)
        .body()
        .strip();
  }

  @Test
  void afterAKillOfAllTheKeyspacesOnDiskRecoverAndThoseInMemoryAreEmpty() throws Exception {
    Node first = CLUSTER.nodes().getFirst();
    CatalogCommands.create(first, "orders", "shards=2&durability=sync", CLUSTER.nodes());
    CatalogCommands.create(first, "always", "mode=leaderless&durability=sync", CLUSTER.nodes());
    CatalogCommands.create(first, "baskets", "shards=1&durability=memory", CLUSTER.nodes());
    CatalogCommands.create(first, "brief", "shards=1&durability=sync", CLUSTER.nodes());
    assertThat(set(first, "brief", "kept").statusCode()).isEqualTo(200);
    String all = "{\"count\":" + KEYS + "}";
    try (HttpClients clients = HttpClients.start(CLUSTER)) {
      for (String keyspace : List.of("default", "cache", "orders", "always", "baskets")) {
        for (int i = 0; i < KEYS; i++) {
          assertThat(set(first, keyspace, "kept" + i).statusCode()).isEqualTo(200);
        }
      }
      clients.awaitProgress();

      CatalogCommands.delete(first, "/cluster/keyspaces/brief");
      CLUSTER.killAndStart(CLUSTER.nodes());

      clients.awaitProgress();
      clients.judge();
    }
    for (Node node : CLUSTER.nodes()) {
      assertThat(count(node, "default")).isEqualTo(all);
      assertThat(count(node, "orders")).isEqualTo(all);
      Await.until(
          "all keys of always at " + node,
          () -> Await.unless(count(node, "always").equals(all), count(node, "always")));
      Await.until(
          "the drop at " + node,
          () -> Await.unless(count(node, "brief").contains("no-such-keyspace"), "it is there"));
      assertThat(count(node, "cache")).isEqualTo("{\"count\":0}");
      assertThat(count(node, "baskets")).isEqualTo("{\"count\":0}");
    }
    assertThat(set(first, "cache", "kept").statusCode()).isEqualTo(200);
    assertThat(count(CLUSTER.nodes().getLast(), "cache")).isEqualTo("{\"count\":1}");
  }

  @Test
  void aNodeWithOtherKeyspacesIsKeptOut() throws Exception {
    assertThat(refusalOf("d", "[{name=default},{name=cache,shards=3,durability=memory}]"))
        .contains("the cluster rejected this node")
        .contains("this node:   default:2:sync,cache:3:memory")
        .contains("the cluster: default:2:sync,cache:")
        .doesNotContain("full cluster shutdown");
  }

  @Test
  void aNodeWhoseConfigurationHasACreatedKeyspaceEnds() throws Exception {
    CatalogCommands.create(CLUSTER.nodes().getFirst(), "carts", "shards=1", CLUSTER.nodes());

    assertThat(refusalOf("e", "[" + CACHE + ",{name=carts}]"))
        .contains("keyspace carts was created at run time");
  }

  /** Starts a further node, which must end with a failure. Returns its output. */
  private static String refusalOf(String name, String keyspaces) throws IOException {
    Node stranger = CLUSTER.add(name);
    stranger.set("memdi.keyspaces", keyspaces);
    stranger.start();
    stranger.awaitEnd();
    CLUSTER.forget(stranger);

    assertThat(stranger.exitCode()).isNotZero();
    CLUSTER.awaitWhole();
    return stranger.said();
  }
}
