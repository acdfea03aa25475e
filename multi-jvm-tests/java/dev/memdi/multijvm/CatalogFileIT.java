package dev.memdi.multijvm;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testing.Await;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Nodes keep their cached catalog on disk. */
@Tag("long")
class CatalogFileIT {
  private static final String SETTING = "/cluster/settings/memdi.limits.value";

  @RegisterExtension static final RealCluster CLUSTER = RealCluster.direct(1).on(new PlainDisks());

  @Test
  void aNodeAloneKnowsTheSettingsAndADamagedCopyIsReadAgain() throws Exception {
    Node first = CLUSTER.nodes().getFirst();
    Node last = CLUSTER.nodes().getLast();
    CatalogCommands.give(first, "PUT", SETTING, "1KiB");
    for (Node node : CLUSTER.nodes()) {
      Await.until(
          "the setting in the file of " + node,
          () -> {
            Path file = file(node);
            return Await.unless(
                Files.exists(file) && Files.readString(file, ISO_8859_1).contains("value=1KiB"),
                "" + Files.exists(file));
          });
    }

    Node.killAtOnce(CLUSTER.nodes());
    last.start();
    awaitRefusalOfLargeValues(last); // alone, it can't read the catalog

    Files.writeString(file(first), "damaged");
    Node.startAtOnce(CLUSTER.without(last));
    CLUSTER.awaitWhole();
    assertThat(first.said()).contains("ignoring this node's cached catalog");
    awaitRefusalOfLargeValues(first);
  }

  private static Path file(Node node) {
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
}
