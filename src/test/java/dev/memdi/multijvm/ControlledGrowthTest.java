package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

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
  void growthIsPostponedAndTurnedOnAgainAlsoWhereTheConfigurationSaysOneShard() throws Exception {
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
    CLUSTER.add("d").start();
    ReshardingCommands.await(
        first, "a warning", it -> it.path("warning").asText().contains("needs 8 shards"));
    assertThat(ReshardingCommands.status(first).path("shards").asInt()).isOne();

    assertThat(ReshardingCommands.command(first, "reshard", "--shards", "auto", "--wait"))
        .contains("has 8 shards");
    assertThat(ReshardingCommands.status(first).path("auto").asBoolean()).isTrue();
    keys.check(first);
  }
}
