package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testing.Await;
import java.net.http.HttpResponse;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A machine does not answer at all, and nothing proves that it is dead. */
@Tag("cluster")
@Tag("long")
class GoneNodeTest {

  @RegisterExtension
  static final RealCluster CLUSTER =
      RealCluster.direct(2)
          .noticingSplits()
          .on(new PlainDisks())
          .preparing(EmbeddedNode::embedWithGates);

  @Test
  void anOperatorRemovesASilentNodeThoughItIsNeeded() throws Exception {
    Node alone = CLUSTER.nodes().getFirst();
    Node restarted = CLUSTER.nodes().get(1);
    Node silent = CLUSTER.nodes().getLast();
    try (HttpClients clients = HttpClients.start(CLUSTER)) {
      EmbeddedNode.isolate(silent, CLUSTER.nodes());
      restarted.kill();
      Await.until(
          "a refusal to remove " + silent,
          () -> {
            HttpResponse<String> answer = alone.send("DELETE", "/cluster/nodes/" + silent);
            return Await.unless(answer.body().contains("gone=true"), answer.body());
          });

      HttpResponse<String> answer = alone.send("DELETE", "/cluster/nodes/" + silent + "?gone=true");
      assertThat(answer.statusCode()).as(answer.body()).isEqualTo(202);
      restarted.start();
      clients.awaitProgressAt(List.of(alone, restarted));
      Await.until(
          "the end of its replica assignments",
          () -> {
            int status = alone.send("DELETE", "/cluster/nodes/" + silent).statusCode();
            return Await.unless(status == 404, "status " + status);
          });

      EmbeddedNode.heal(silent, CLUSTER.nodes()); // it was alive
      silent.awaitEnd();
      silent.start();
      CLUSTER.awaitWhole();
      clients.awaitProgress();
      clients.judge();
    }
  }
}
