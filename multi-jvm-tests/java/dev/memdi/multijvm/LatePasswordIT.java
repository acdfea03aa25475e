package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testing.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import redis.clients.jedis.Jedis;

/** A cluster without a secret gets a password while it runs. */
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LatePasswordIT {
  @RegisterExtension
  final RealCluster cluster = RealCluster.direct(1).on(new PlainDisks()).preparing(Node::serveResp);

  @Test
  void strangerStopsAndMemberRestarts() throws Exception {
    try (Jedis redis = new Jedis("127.0.0.1", cluster.nodes().getFirst().respPort(), 60_000)) {
      redis.configSet("requirepass", "sesame");
    }
    for (Node node : cluster.nodes()) {
      node.authenticate("default", "sesame");
      Await.until("a warning", () -> Await.unless(node.said().contains("no secret"), node.said()));
    }
    Node member = cluster.nodes().getLast();
    member.terminate();
    member.start();
    cluster.awaitWhole();

    Node stranger = cluster.add("stranger");
    stranger.start();
    stranger.expectEnd();
    stranger.awaitEnd();
    assertThat(stranger.said()).contains("no secret that it could prove");
    assertThat(stranger.exitCode()).isNotZero();
  }
}
