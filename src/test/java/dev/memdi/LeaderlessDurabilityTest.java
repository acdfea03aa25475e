package dev.memdi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.admin.ClusterAdministration;
import dev.memdi.admin.StoredData;
import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Durability;
import dev.memdi.api.Key;
import dev.memdi.api.admin.AdminCommand;
import dev.memdi.routing.Administration;
import dev.memdi.testing.Await;
import dev.memdi.testkit.MemdiTestKit;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A leaderless keyspace whose durability changes between the restarts of a node. */
@Tag("cluster")
@Tag("long")
class LeaderlessDurabilityTest {
  private static final Key KEY = Key.utf8("k");

  @TempDir private Path data;

  private MemdiTestKit start(String settings) {
    return start(1, "sync", "{ name = carts, mode = leaderless, %s }".formatted(settings));
  }

  private MemdiTestKit start(int nodes, String durabilityOfDefault, String further) {
    return MemdiTestKit.start(
        nodes,
        node ->
            ConfigFactory.parseString(
                """
                memdi.node { data = "%s", http.port = 0 }
                memdi.keyspaces = [
                  { name = default, shards = 1, durability = %s }
                  %s
                ]
                """
                    .formatted(data.resolve("n" + node), durabilityOfDefault, further)));
  }

  private static KeyValues carts(MemdiTestKit cluster) {
    return cluster.node(0).keyspace("carts");
  }

  private static <T> T get(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(30, TimeUnit.SECONDS);
  }

  private static List<String> warnings(MemdiTestKit cluster) throws Exception {
    return get(cluster.node(0).clusterAdministration().health(cluster.size())).warnings();
  }

  /** The README's {@code shop.conf}, with nothing but a directory. */
  @Test
  void directoryAloneKeepsAllButTheCacheOverAStop() throws Exception {
    String shop = Files.readString(Path.of("README.md")).split("```hocon")[1].split("```")[0];
    Config settings = ConfigFactory.parseString(shop + "memdi.node.data = \"%s\"".formatted(data));
    try (MemdiTestKit cluster = MemdiTestKit.start(1, settings)) {
      for (String keyspace : List.of("default", "cache", "carts")) {
        get(cluster.node(0).keyspace(keyspace).set(KEY, Bytes.utf8("v")));
      }

      cluster.stop(0);
      cluster.restart(0);

      assertThat(get(cluster.keyValues(0).get(KEY))).isPresent();
      assertThat(get(carts(cluster).get(KEY))).isPresent();
      assertThat(get(cluster.node(0).keyspace("cache").get(KEY))).isEmpty();
    }
  }

  @Test
  void createdKeyspaceInheritsTheDurabilityAndARepeatedCommandKeepsIt() throws Exception {
    try (MemdiTestKit cluster = start(1, "sync", "");
        HttpClient http = HttpClient.newHttpClient()) {
      int port = cluster.httpUri(0).getPort();
      for (String query : List.of("wishes?", "seen?durability=memory&", "seen?")) {
        String url = "http://127.0.0.1:%d/cluster/keyspaces/%smode=leaderless";
        var request =
            HttpRequest.newBuilder(URI.create(url.formatted(port, query)))
                .PUT(HttpRequest.BodyPublishers.noBody());
        var response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isLessThan(300);
      }

      assertThat(cluster.node(0).keyspace("wishes").info().durability()).contains(Durability.SYNC);
      assertThat(cluster.node(0).keyspace("seen").info().durability()).contains(Durability.MEMORY);
    }
  }

  @Test
  void dataSurviveAWrongConfigurationAndALifeInMemory() throws Exception {
    try (MemdiTestKit cluster = start("durability = async")) {
      get(carts(cluster).with(Ack.DISK).set(KEY, Bytes.utf8("v")));
    }
    try (MemdiTestKit cluster = start(1, "sync", "")) {
      assertThat(warnings(cluster)).singleElement().asString().contains("drop carts");
    }
    try (MemdiTestKit cluster = start(1, "memory", "")) {
      assertThat(warnings(cluster)).singleElement().asString().contains("default:1:sync");
    }
    try (MemdiTestKit cluster = start("durability = memory")) {
      assertThat(get(carts(cluster).get(KEY))).isEmpty();
      assertThat(warnings(cluster)).singleElement().asString().contains("is in memory now");
    }
    try (MemdiTestKit cluster = start("durability = sync")) {
      assertThat(get(carts(cluster).with(Consistency.QUORUM).get(KEY))).isPresent();
      assertThat(warnings(cluster)).isEmpty();
    }
  }

  /** No keyspace is on disk in between, so the nodes need their directories only for this. */
  @Test
  void dropDeletesUnusedDataOnAllNodes() throws Exception {
    String carts = "{ name = carts, mode = leaderless, durability = sync }";
    try (MemdiTestKit cluster = start(2, "memory", carts)) {
      get(carts(cluster).with(Ack.ALL).set(KEY, Bytes.utf8("v")));
    }
    try (MemdiTestKit cluster = start(2, "memory", "")) {
      ClusterAdministration administration = cluster.node(1).clusterAdministration();
      assertThat(StoredData.unusedAt(get(administration.storedData())))
          .isEqualTo(Map.of("carts", List.of("node-0", "node-1")));

      assertThat(get(administration.execute(new AdminCommand.DropKeyspace("carts"))))
          .isInstanceOf(Administration.Verdict.Accepted.class);
      assertThat(warnings(cluster)).isEmpty();
    }
    try (MemdiTestKit cluster = start(2, "memory", carts)) {
      assertThat(get(carts(cluster).with(Consistency.ALL).get(KEY))).isEmpty();
    }
  }

  @Test
  void storesOfAnEngineAreLimitedByTheDiskAndDeletedOnlyByADrop() throws Exception {
    try (MemdiTestKit cluster = start("durability = sync, engine = rocksdb")) {
      get(carts(cluster).set(KEY, Bytes.utf8("v")));
      ClusterAdministration administration = cluster.node(0).clusterAdministration();
      get(
          administration.execute(
              new AdminCommand.ChangeSetting("memdi.engine.disk-reserve", Optional.of("100%"))));
      Await.success(
          "a refusal",
          () ->
              assertThatThrownBy(() -> get(carts(cluster).set(KEY, Bytes.utf8("longer"))))
                  .hasMessageContaining("the disk of a node"));
      Await.that("a flush", () -> !stores().isEmpty());
    }
    List<String> stores = stores();
    try (MemdiTestKit cluster = start(1, "sync", "")) {
      assertThat(stores()).isEqualTo(stores);
      assertThat(
              get(
                  cluster
                      .node(0)
                      .clusterAdministration()
                      .execute(new AdminCommand.DropKeyspace("carts"))))
          .isInstanceOf(Administration.Verdict.Accepted.class);
      assertThat(stores()).isEmpty();
    }
  }

  private List<String> stores() {
    return Stream.of(data.resolve("n0/engine-rocksdb").toFile().list())
        .filter(name -> name.startsWith("partition-carts-"))
        .sorted()
        .toList();
  }

  /** Until now, each node had all keys. Then each key has one replica. */
  @Test
  void dataAreThereWhenTheKeyspaceGetsCopies() throws Exception {
    try (MemdiTestKit cluster = start("durability = sync")) {
      get(carts(cluster).set(KEY, Bytes.utf8("v")));
    }
    for (String copies : List.of("copies = 1", "copies = 1", "")) {
      try (MemdiTestKit cluster = start("durability = sync, " + copies)) {
        assertThat(get(carts(cluster).with(Consistency.QUORUM).get(KEY))).isPresent();
      }
    }
  }
}
