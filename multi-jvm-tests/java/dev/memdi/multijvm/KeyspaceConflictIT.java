package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpRequest.BodyPublishers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A keyspace that was created at run time is added to the configuration too. */
@Tag("long")
class KeyspaceConflictIT {
  private static final String KEYSPACES = "memdi.keyspaces";
  private static final String KEY = "/kv/alice?timeout=20s&keyspace=carts";

  @RegisterExtension static final RealCluster CLUSTER = RealCluster.direct(1);

  @Test
  void aRollingRestartEndsAtTheFirstNodeAndNothingIsLost() throws Exception {
    Node first = CLUSTER.nodes().getFirst();
    Node other = CLUSTER.nodes().getLast();
    CatalogCommands.create(first, "carts", "mode=leader", CLUSTER.nodes());
    assertThat(first.send("PUT", KEY, BodyPublishers.ofString("apples")).statusCode())
        .isEqualTo(201);

    first.set(KEYSPACES, "[{name=default},{name=carts}]");
    first.terminate();
    first.start();
    first.awaitEnd();

    assertThat(first.exitCode()).isNotZero();
    assertThat(first.said()).contains("keyspace carts was created at run time");
    assertThat(other.send("GET", KEY).body()).isEqualTo("apples");

    first.set(KEYSPACES, "[{name=default}]");
    first.start();
    CLUSTER.awaitWhole();
    assertThat(first.send("GET", KEY).body()).isEqualTo("apples");
  }
}
