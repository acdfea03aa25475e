package dev.memdi.multijvm;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Keyspaces;
import dev.memdi.testing.Await;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Two of the three nodes with the catalog are lost, and are found again later. They have a keyspace
 * that was created while the third one was away.
 */
@Tag("cluster")
@Tag("long")
class CatalogRebuildTest {
  private static final String SETTINGS = "/cluster/settings";
  private static final String VALUE = SETTINGS + "/memdi.limits.value";
  private static final String TIMEOUT = SETTINGS + "/memdi.requests.timeout";

  @RegisterExtension
  static final RealCluster CLUSTER =
      RealCluster.direct(1).on(new PlainDisks()).preparing(EmbeddedNode::embed);

  @Test
  void itIsRebuiltFromACopyAndNodesThatAreFoundLaterKeepTheirDataAndFollow() throws Exception {
    Node first = CLUSTER.nodes().getFirst();
    List<Node> lost = CLUSTER.without(first);
    CatalogCommands.give(first, "PUT", VALUE, "512KiB");
    Path copy = first.data().resolve("catalog");
    Await.until(
        "a copy on the disk of " + first,
        () ->
            Await.unless(
                Files.exists(copy) && Files.readString(copy, ISO_8859_1).contains("value=512KiB"),
                "the setting is not in it"));
    assertThat(Commands.rebuildCatalog(first)).contains("the catalog has a leader");

    first.kill();
    create(lost.getFirst(), "old");
    Node.killAtOnce(lost);
    List<Node> present = List.of(first, CLUSTER.add("d"), CLUSTER.add("e"));
    Node.startAtOnce(present);
    Await.until(
        "a rebuilt catalog",
        () -> {
          String said = Commands.rebuildCatalog(first);
          return Await.unless(
              said.contains("was rebuilt from the cached catalog of " + first), said);
        });
    CatalogCommands.give(first, "PUT", TIMEOUT, "9s");
    present.forEach(node -> awaitSetting(node, "512KiB"));
    present.forEach(node -> awaitSetting(node, "9s"));
    Await.until(
        "the command among the operations",
        () -> {
          String operations = first.send("GET", "/cluster/operations").body();
          return Await.unless(operations.contains("\"rebuild-catalog\""), operations);
        });
    create(first, "new");

    for (Node found : lost) { // a majority of the earlier catalog
      found.start();
    }
    for (Node found : lost) {
      awaitSetting(found, "9s");
      assertThat(found.said()).contains("the catalog was rebuilt: following generation");
    }
    CatalogCommands.give(lost.getFirst(), "PUT", TIMEOUT, "8s");
    for (Node node : CLUSTER.nodes()) {
      awaitSetting(node, "8s");
      awaitValue(node, "carts", "new");
      awaitValue(node, "carts-" + Keyspaces.FIRST_CREATED, "old");
    }
  }

  /** Creates a keyspace with one key. */
  private static void create(Node node, String value) {
    Await.until(
        "a keyspace at " + node,
        () -> { // not without a leader of the catalog
          String said =
              node.send("PUT", "/cluster/keyspaces/carts?shards=1&durability=sync&timeout=10s")
                  .body();
          return Await.unless(said.contains("keyspace carts"), said);
        });
    Await.until(
        "a key at " + node,
        () -> {
          var answer =
              node.send("PUT", "/kv/k?keyspace=carts&timeout=10s", BodyPublishers.ofString(value));
          return Await.unless(answer.statusCode() / 100 == 2, answer.body());
        });
  }

  private static void awaitValue(Node node, String keyspace, String value) {
    Await.until(
        "%s in %s at %s".formatted(value, keyspace, node),
        () -> {
          String found = node.send("GET", "/kv/k?timeout=20s&keyspace=" + keyspace).body();
          return Await.unless(found.equals(value), found);
        });
  }

  private static void awaitSetting(Node node, String value) {
    Await.until(
        value + " at " + node,
        () -> {
          String settings = node.send("GET", SETTINGS).body();
          return Await.unless(settings.contains('"' + value + '"'), settings);
        });
  }
}
