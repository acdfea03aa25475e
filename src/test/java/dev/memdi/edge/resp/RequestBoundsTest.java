package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testing.Await;
import dev.memdi.testing.SharesClusters;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The bounds that only several megabytes reach. */
@Tag("cluster")
@SharesClusters
class RequestBoundsTest {
  private static final String LARGE = "x".repeat(1_000_000);

  private final RespNode node = RespNode.sharedOne().server("memdi.limits.message = 8MiB");

  @AutoClose private final RawRespClient client = node.raw(0);

  @Test
  void administrativeRequestIsBounded() {
    assertThat(client.call("ACL", "DELUSER", LARGE, LARGE, LARGE, LARGE, LARGE))
        .endsWith("for 'acl|deluser': send less at once");
  }

  @Test
  void leaderlessWriteMustFitIntoTheQueueOfAPartition() {
    client.call("CLIENT", "KEYSPACE", "carts");

    assertThat(client.call(("MSET" + (" k " + LARGE).repeat(5)).split(" ")))
        .contains("over the limit of " + (4 << 20));
  }

  /** 40 MB exceed the limit and the socket's buffers, but not the memory for all clients. */
  @Test
  void subscriberThatReadsNothingIsDisconnected() {
    try (RawRespClient subscriber = node.raw(0)) {
      String id = subscriber.call("CLIENT", "ID").substring(1);
      subscriber.call("SUBSCRIBE", "news");
      for (int i = 0; i < 40; i++) {
        client.call("PUBLISH", "news", LARGE);
      }

      Await.that("the disconnect", () -> client.call("CLIENT", "LIST", "ID", id).isEmpty());
    }
  }
}
