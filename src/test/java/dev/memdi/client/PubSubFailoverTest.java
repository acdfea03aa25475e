package dev.memdi.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import dev.memdi.KeyValues;
import dev.memdi.Memdi;
import dev.memdi.MemdiClient;
import dev.memdi.RefusedException;
import dev.memdi.UnknownOutcomeException;
import dev.memdi.api.Bytes;
import dev.memdi.api.ReplyValue;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.testing.Await;
import dev.memdi.testkit.MemdiTestKit;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Subscriptions and server commands while nodes fail. */
@Timeout(value = 240, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("cluster")
@Tag("long")
class PubSubFailoverTest {
  private static final Duration PATIENT = Duration.ofMinutes(1);

  private static <T> T await(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  private static MemdiClient clientThatKnowsAll(ClientCluster cluster, int node) {
    Await.that(
        "all addresses",
        () -> {
          try (RawRespClient redis = new RawRespClient(cluster.ports().get(node))) {
            String nodes = redis.call("CLUSTER", "NODES");
            return cluster.ports().stream().allMatch(port -> nodes.contains(":" + port));
          }
        });
    return cluster.client(node);
  }

  @Test
  void subscriptionOutlivesASilentNodeAndADeadOne() throws Exception {
    try (ClientCluster cluster = ClientCluster.start(3, "memdi.node.resp.redirect = on");
        MemdiClient client = clientThatKnowsAll(cluster, 0)) {
      KeyValues store = client.keyValues().within(PATIENT);
      for (String key : List.of("a", "b", "c", "d")) { // one in each shard, and none is redirected
        await(store.call("HSCAN", key, "0"));
        await(cluster.nodes().keyValues(0).within(PATIENT).call("HSCAN", key, "0"));
      }

      try (Heard heard = Heard.on(store, "news")) {
        store.texts().publish("news", "first");
        assertThat(heard.next()).isEqualTo("first");
        cluster.relays().getFirst().silence(true);
        assertThatThrownBy(() -> store.within(Duration.ofSeconds(1)).texts().publish("other", "?"))
            .isInstanceOf(UnknownOutcomeException.class);

        assertThat(heard.next()).isEqualTo(Heard.LOST);
        store.texts().publish("news", "second");
        assertThat(heard.next()).isEqualTo("second");
        cluster.relays().getFirst().silence(false);
      }

      try (Heard heard = Heard.on(store, "news");
          Heard embedded = Heard.on(cluster.nodes().keyValues(0), "news")) {
        KeyValues dead = cluster.nodes().keyValues(0);
        cluster.kill(0);

        assertThat(heard.next()).isEqualTo(Heard.LOST);
        store.texts().publish("news", "third");
        assertThat(heard.next()).isEqualTo("third");
        assertThatThrownBy(() -> await(embedded.subscription().ended()))
            .hasMessageContaining("the node has stopped");
        assertThatThrownBy(() -> dead.texts().publish("news", "late"))
            .isInstanceOf(RefusedException.class);
      }
    }
  }

  @Test
  void subscriptionsOfAnIsolatedNodeReportTheLoss() throws Exception {
    try (ClientCluster cluster = ClientCluster.start(3);
        MemdiClient client = clientThatKnowsAll(cluster, 0);
        Heard remote = Heard.on(client.keyValues(), "remote");
        Heard embedded = Heard.on(cluster.nodes().keyValues(0), "embedded")) {
      KeyValues store = cluster.nodes().keyValues(0);
      store.within(PATIENT).texts().set("served", "once");
      Await.value( // a node that has not passed one has no outage; it samples at the same time
          "a check for leaders",
          () -> ((ReplyValue.Verbatim) await(store.call("INFO", "stats"))).text().utf8(),
          info -> !info.contains("instantaneous_ops_per_sec:0"));
      cluster.nodes().isolate(0);

      assertThat(remote.next()).isEqualTo(Heard.LOST);
      client.keyValues().within(PATIENT).texts().publish("remote", "moved");
      assertThat(remote.next()).isEqualTo("moved");

      KeyValues impatient = store.within(Duration.ofMillis(500));
      Await.value(
          "a refusal",
          () -> await(impatient.call("PUBLISH", "other", "?").handle((_, e) -> String.valueOf(e))),
          error -> error.contains("RefusedException") && error.contains("reaches no leader"));
      assertThat(await(store.call("INFO", "server"))).isInstanceOf(ReplyValue.Verbatim.class);
      Await.value(
          "the embedded subscriber has noticed",
          () -> await(store.call("PUBSUB", "CHANNELS", "embedded")),
          ReplyValue.array()::equals);
      assertThat(embedded.events()).isEmpty();

      cluster.nodes().heal();
      assertThat(embedded.next()).isEqualTo(Heard.LOST);
      store.within(PATIENT).texts().publish("embedded", "back");
      assertThat(embedded.next()).isEqualTo("back");
    }
  }

  @Test
  void queueOfMessagesIsBounded() {
    try (ClientCluster cluster = ClientCluster.start(1)) {
      List<CompletableFuture<Long>> counts;
      try (MemdiClient client = cluster.client(0)) {
        cluster.relays().getFirst().silence(true);
        Bytes large = Bytes.wrap(new byte[1 << 20]);
        counts =
            Stream.generate(() -> client.keyValues().within(PATIENT).pubSub().publish(large, large))
                .limit(40)
                .map(CompletionStage::toCompletableFuture)
                .toList();
        assertThatThrownBy(counts.getLast()::join).hasMessageContaining("queue of Redis commands");
      }
      assertThatThrownBy(counts.getFirst()::join).hasMessageContaining("the client is closed");
    }
  }

  @Test
  void portThatOpensLaterBelongsToTheSameServer() throws Exception {
    try (MemdiTestKit cluster =
            MemdiTestKit.start(
                1, ConfigFactory.parseString("memdi.node.resp { enabled = on, port = 0 }"));
        Heard heard = Heard.on(cluster.keyValues(0), "news")) {
      Memdi node = cluster.node(0);
      try (RawRespClient redis = new RawRespClient(node.serveResp().orElseThrow().getPort())) {
        assertThat(redis.call("CLIENT", "LIST")).contains("addr=embedded:0");
        assertThat(redis.call("PUBLISH", "news", "hello")).isEqualTo(":1");
        assertThat(heard.next()).isEqualTo("hello");
      }
    }
  }
}
