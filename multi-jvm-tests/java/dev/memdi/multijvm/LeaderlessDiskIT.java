package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testing.Await;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Keyspaces without leaders that keep their data on disk, in nodes that all end at once. */
@Tag("long")
class LeaderlessDiskIT {
  @RegisterExtension
  static final RealCluster CLUSTER =
      RealCluster.direct(1)
          .on(new PlainDisks())
          .with(
              "memdi.keyspaces",
              "[{name=default},{name=sync,mode=leaderless,durability=sync},"
                  + "{name=async,mode=leaderless,durability=async}]");

  private static final int ENOUGH = 150;

  @Test
  void whatADiskOfTheMajorityHadIsThereWhenAllNodesWereKilled() throws Exception {
    DiskWriters writers = DiskWriters.start(CLUSTER.nodes(), List.of("sync", "async"), "");
    writers.await(ENOUGH);
    Node.killAtOnce(CLUSTER.nodes());
    writers.end();
    Node.startAtOnce(CLUSTER.nodes());
    CLUSTER.awaitWhole();
    assertThat(writers.wrongAt(CLUSTER.nodes())).isEmpty();
  }

  @Test
  void nodeThatStopsInOrderLosesNothing() throws Exception {
    for (String keyspace : List.of("sync", "async")) {
      Node last = CLUSTER.nodes().getLast();
      String key = "/kv/stopped?ack=one&keyspace=" + keyspace;
      Await.until(
          keyspace,
          () -> Await.unless(last.send("PUT", key).statusCode() < 300, "the write has failed"));
    }
    for (Node node : CLUSTER.nodes()) {
      node.terminate();
    }
    Node.startAtOnce(CLUSTER.nodes());
    CLUSTER.awaitWhole();
    for (String keyspace : List.of("sync", "async")) {
      Await.until(
          "the key in " + keyspace,
          () -> {
            String url = "/kv/stopped?read=one&keyspace=" + keyspace;
            int status = CLUSTER.nodes().getFirst().send("GET", url).statusCode();
            return status == 200 ? Optional.empty() : Optional.of("status " + status);
          });
    }
  }
}
