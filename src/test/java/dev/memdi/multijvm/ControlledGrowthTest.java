package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** An operator decides when a keyspace with {@code shards = auto} grows. */
@Tag("cluster")
@Tag("long")
class ControlledGrowthTest {
  @RegisterExtension
  static final RealCluster CLUSTER =
      RealCluster.direct(1)
          .withDefaultsOn(new PlainDisks())
          .with("memdi.cluster.shards", "auto")
          .with("memdi.resharding.drop-after", "1s")
          .preparing(node -> {
            EmbeddedNode.embed(node);
            node.serveResp();
          });

  @Test
  void growthIsPostponedAndTurnedOnAgainAlsoWhereTheConfigurationSaysOneShard(@TempDir Path folder)
      throws Exception {
    Node first = CLUSTER.nodes().getFirst();
    NumberedKeys keys = new NumberedKeys(100, 10);
    keys.write(first, 0);
    first.terminate();
    first.awaitEnd();
    first.set("memdi.cluster.shards", 1);
    first.start();
    CLUSTER.awaitWhole();
    assertThat(ReshardingCommands.status(first).path("auto").asBoolean()).isFalse();

    assertThat(ReshardingCommands.command(first, "reshard", "--postpone", "6h")).contains("until");
    CatalogCommands.create(first, "restored", "shards=auto", CLUSTER.nodes());
    assertThat(first.send("PUT", "/kv/k?keyspace=restored").statusCode()).isBetween(200, 299);
    CLUSTER.add("d").start();
    ReshardingCommands.await(
        first, "a warning", it -> it.path("warning").asText().contains("needs 4 shards"));
    assertThat(ReshardingCommands.status(first).path("shards").asInt()).isOne();

    assertThat(ReshardingCommands.command(first, "reshard", "--shards", "auto", "--wait"))
        .contains("has 4 shards");
    assertThat(ReshardingCommands.status(first).path("auto").asBoolean()).isTrue();
    keys.check(first);

    restoreDoesNotWaitTenMinutesForItsShards(first, folder.resolve("backup").toString());
  }

  private static void restoreDoesNotWaitTenMinutesForItsShards(Node node, String file) {
    assertThat(Commands.memdi(node, "backup", file).exitCode()).isZero();
    String options = "--into-existing --keyspace default --as restored ";
    Commands.Said said = Commands.memdi(node, ("restore " + options + file).split(" "));

    assertThat(said.exitCode()).as(said.text()).isZero();
    assertThat(Commands.memdi(node, "keyspace", "reshard", "restored", "--shards", "4").text())
        .contains("keeps its 4 shards");
  }
}
