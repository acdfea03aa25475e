package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testing.Await;
import java.net.http.HttpRequest.BodyPublishers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** An operator changes settings while the nodes run, and when they restart. */
@Tag("cluster")
@Tag("long")
class ChangedSettingsTest {
  private static final String LARGEST = "/cluster/settings/memdi.limits.value";
  private static final String TIMEOUT = "/cluster/settings/memdi.requests.timeout";
  private static final String KEYSPACES = "memdi.keyspaces";
  private static final String KEY = "/kv/alice?timeout=20s&keyspace=carts";

  @RegisterExtension
  static final RealCluster CLUSTER = RealCluster.direct(1).preparing(EmbeddedNode::embed);

  @Test
  void settingAppliesToAllNodesAndSurvivesARestartUntilItIsReset() throws Exception {
    Node first = CLUSTER.nodes().getFirst();
    Node last = CLUSTER.nodes().getLast();
    CatalogCommands.give(first, "PUT", LARGEST, "1KiB");
    CatalogCommands.give(first, "PUT", TIMEOUT, "9s");
    assertThat(put(first, TIMEOUT, "soon")).isEqualTo(400);
    CLUSTER.nodes().forEach(node -> awaitAnswerToLargeValue(node, 413));

    last.terminate();
    last.set("memdi.requests.timeout", "7s");
    last.start();
    CLUSTER.awaitWhole();
    awaitAnswerToLargeValue(last, 413);
    String expected =
        "{\"settings\":[{\"key\":\"memdi.limits.value\",\"value\":\"1KiB\",\"differing\":[]},"
            + "{\"key\":\"memdi.requests.timeout\",\"value\":\"9s\","
            + "\"differing\":[{\"node\":\"c\",\"value\":\"7s\"}]}]}";
    Await.until(
        "the node with a value of its own",
        () -> {
          String settings = first.send("GET", "/cluster/settings").body();
          return Await.unless(settings.strip().equals(expected), settings);
        });

    CatalogCommands.delete(last, LARGEST);
    CLUSTER.nodes().forEach(node -> awaitAnswerToLargeValue(node, 200));
    assertThat(last.send("DELETE", LARGEST).statusCode()).isEqualTo(404);
  }

  @Test
  void firstNodeOfARollingRestartEndsIfItsConfigurationHasACreatedKeyspace() throws Exception {
    Node first = CLUSTER.nodes().getFirst();
    Node other = CLUSTER.nodes().getLast();
    CatalogCommands.create(first, "carts", "mode=leader", CLUSTER.nodes());
    assertThat(first.send("PUT", KEY, BodyPublishers.ofString("apples")).statusCode())
        .isEqualTo(201);

    first.set(KEYSPACES, "[{name=default},{name=carts}]");
    first.terminate();
    first.start();
    first.awaitEnd();

    assertThat(first.said()).contains("keyspace carts was created at run time");
    assertThat(other.send("GET", KEY).body()).isEqualTo("apples");

    first.set(KEYSPACES, "[{name=default}]");
    first.start();
    CLUSTER.awaitWhole();
    assertThat(first.send("GET", KEY).body()).isEqualTo("apples");
  }

  private static int put(Node node, String target, String value) throws Exception {
    return node.send("PUT", target, BodyPublishers.ofString(value)).statusCode();
  }

  private static void awaitAnswerToLargeValue(Node node, int expected) {
    Await.until(
        "%d from %s for 2 KiB".formatted(expected, node),
        () -> {
          int status = put(node, "/kv/large", "x".repeat(2048));
          return Await.unless(
              status == expected || (expected == 200 && status == 201), "" + status);
        });
  }
}
