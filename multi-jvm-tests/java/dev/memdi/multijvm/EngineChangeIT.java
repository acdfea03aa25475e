package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A keyspace changes from memory to RocksDB by a rolling restart, under load. */
@Tag("long")
class EngineChangeIT {
  @RegisterExtension static final RealCluster CLUSTER = RealCluster.direct(2).on(new PlainDisks());

  @Test
  void rollingRestartMovesTheDataIntoRocksDbAndNoRequestFails() throws Exception {
    Node first = CLUSTER.nodes().getFirst();
    List<String> members = CLUSTER.members(first);
    ColdKeys cold = ColdKeys.write(first, "cold", 200);
    try (HttpClients clients = HttpClients.start(CLUSTER)) {
      for (Node node : CLUSTER.nodes()) {
        assertThat(RocksStores.tables(node)).isEmpty();
        node.terminate();
        clients.awaitProgress();

        node.set("memdi.keyspaces", RocksStores.KEYSPACES);
        clients.startAgain(node);
        CLUSTER.awaitWhole();
        RocksStores.awaitFlushes(clients, List.of(node), CLUSTER.shards());
      }
      assertThat(clients.troubles()).isEmpty();

      CLUSTER.killAndStart(CLUSTER.nodes());
      clients.awaitProgress();
      clients.judge();
    }
    for (Node node : CLUSTER.nodes()) {
      assertThat(cold.checkReplicaOf(node)).as("failed reads").isZero();
    }
    assertThat(CLUSTER.members(first)).isEqualTo(members);
  }
}
