package dev.memdi.pekko;

import static dev.memdi.pekko.Applications.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.MemdiClient;
import dev.memdi.Watch;
import dev.memdi.admin.ClusterAdministration;
import dev.memdi.api.admin.AdminCommand;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.edge.resp.RespNode;
import dev.memdi.routing.Administration;
import dev.memdi.testing.Await;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisClusterClient;

/** The clients of an application stay connected while a new cluster's only shard is split. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("cluster")
@Tag("long")
class ReshardedApplicationTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @AutoClose
  private final RespNode nodes =
      RespNode.startRedirecting(
          3,
          """
          memdi.cluster.shards = auto
          memdi.resharding.drop-after = 1h
          memdi.node.http { enabled = on, port = 0 }
          """);

  @AutoClose private final HttpClient http = HttpClient.newHttpClient();
  private final String address = "127.0.0.1:" + nodes.port(0);
  private final ActorSystem<Void> application =
      Applications.start("memdi-adapters.url = \"memdi://%s\"".formatted(address));

  @AfterEach
  void stop() {
    Applications.stop(application);
  }

  @Test
  void clientsContinueAcrossASplitAndAMerge() throws Exception {
    try (RawRespClient admin = nodes.raw(0)) {
      assertThat(
              admin.call(
                  "ACL", "SETUSER", "shop", "on", ">secret", "~own:*", "+@all", "-@dangerous"))
          .isEqualTo("+OK");
    }
    BlockingQueue<String> watched = new LinkedBlockingQueue<>();
    try (var redis =
            RedisClusterClient.builder()
                .nodes(Set.of(HostAndPort.from(address)))
                .clientConfig(DefaultJedisClientConfig.builder().timeoutMillis(60_000).build())
                .build();
        MemdiClient shop = MemdiClient.connect("memdi://shop:secret@" + address);
        Watch _ =
            shop.keyValues()
                .texts()
                .watch(
                    "",
                    it -> watched.add(it.key() + "=" + it.value().orElseThrow()),
                    gap -> watched.add(gap.toString()));
        RawRespClient restricted = nodes.raw(0);
        RawRespClient subscriber = nodes.raw(2)) {
      assertThat(restricted.call("AUTH", "shop", "secret")).isEqualTo("+OK");
      subscriber.call("SUBSCRIBE", "news");
      List<LongConsumer> clients =
          List.of(
              journal(),
              n -> assertThat(Stream.of("a", "b", "c", "d").map(redis::incr)).containsOnly(n),
              n -> {
                redis.publish("news", "" + n);
                assertThat(subscriber.read()).isEqualTo("[message, news, %d]".formatted(n));
              },
              n -> {
                assertThat(shop.keyValues().texts().increment("own:n", 1)).isEqualTo(n);
                Await.that("a change", () -> !watched.isEmpty());
                assertThat(watched.remove()).isEqualTo("own:n=" + n);
                assertThatThrownBy(() -> shop.keyValues().texts().increment("a", 1))
                    .hasMessageContaining("shop");
                assertThatThrownBy(() -> shop.keyValues().texts().get("a"))
                    .hasMessageContaining("shop");
                assertThat(restricted.call("SCAN", "0", "COUNT", "100000"))
                    .isIn("[0, []]", "[0, [own:n]]");
              });
      whileRunning(clients, () -> IntStream.of(5, 2).forEach(this::reshard));
    }

    assertThat(get("/metrics").body().lines().filter(it -> it.startsWith("memdi_resharding_")))
        .contains(
            "memdi_resharding_retired_shards 6.0",
            "memdi_resharding_failures 0.0",
            "memdi_resharding_keyspaces{phase=\"idle\"} 1.0",
            "memdi_resharding_keyspaces{phase=\"copying\"} 0.0")
        .anyMatch(it -> it.matches("memdi_resharding_pause_seconds .*[1-9].*"));
  }

  /** Persists an event, and expects it from two live queries. */
  private LongConsumer journal() {
    ActorTestKit actors = ActorTestKit.create(application);
    TestProbe<String> replies = actors.createTestProbe();
    TestProbe<Object> events = actors.createTestProbe();
    var notebook = actors.spawn(new Notebook("n", Integer.MAX_VALUE));
    var queries =
        PersistenceQuery.get(application)
            .getReadJournalFor(MemdiReadJournal.class, MemdiReadJournal.ID);
    var _ =
        queries
            .eventsByTag("a", Offset.noOffset())
            .merge(queries.eventsByPersistenceId("n", 0, Long.MAX_VALUE))
            .runForeach(it -> events.getRef().tell(it.event()), application);
    return n -> {
      notebook.tell(new Notebook.Write(List.of("a" + n), replies.getRef()));
      assertThat(replies.receiveMessage(TIMEOUT)).endsWith("a" + n + " ");
      assertThat(events.receiveSeveralMessages(2, TIMEOUT)).containsOnly("a" + n);
    };
  }

  /** Each client runs numbered rounds before, during and after the change. */
  private static void whileRunning(List<LongConsumer> clients, Runnable change) {
    clients.forEach(client -> client.accept(1));
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      var changed = CompletableFuture.runAsync(change, threads);
      clients.stream()
          .map(client -> CompletableFuture.runAsync(() -> repeat(client, changed), threads))
          .toList()
          .forEach(CompletableFuture::join);
      changed.join();
    }
  }

  private static void repeat(LongConsumer client, CompletableFuture<?> until) {
    long n = 2;
    while (!until.isDone()) {
      client.accept(n++);
    }
    client.accept(n);
  }

  private void reshard(int shards) {
    ClusterAdministration administration = nodes.cluster().node(0).clusterAdministration();
    assertThat(await(administration.execute(new AdminCommand.ReshardKeyspace("default", shards))))
        .isInstanceOf(Administration.Verdict.Accepted.class);
    Await.that(
        "the switch", () -> await(administration.reshardings()).getFirst().shards() == shards);
    try (RawRespClient client = nodes.raw(1)) {
      String firstRange = "[[:0, :%d,".formatted(Math.ceilDiv(16384, shards) - 1);
      Await.value(
          "the new slots", () -> client.call("CLUSTER", "SLOTS"), it -> it.startsWith(firstRange));
    }
  }

  private HttpResponse<String> get(String target) throws Exception {
    return http.send(
        HttpRequest.newBuilder(nodes.cluster().httpUri(0).resolve(target)).build(),
        HttpResponse.BodyHandlers.ofString());
  }
}
