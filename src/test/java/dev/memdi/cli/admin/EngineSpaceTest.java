package dev.memdi.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.Memdi;
import dev.memdi.RefusedException;
import dev.memdi.Texts;
import dev.memdi.api.EngineUsage;
import dev.memdi.api.Key;
import dev.memdi.api.admin.AdminCommand;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.node.storage.LogInspection;
import dev.memdi.testing.Await;
import dev.memdi.testkit.MemdiTestKit;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes on RocksDB. The disk of node-2 is full while its own reserve of 100% applies. */
@Timeout(180)
@Tag("cluster")
@Tag("long")
class EngineSpaceTest {
  private static final String REFUSAL =
      "the disk of a node (memdi.engine.disk-reserve) is full: delete keys, or add disk space";
  private static final int KEYS = 40;

  @TempDir private Path data;
  private MemdiTestKit cluster;

  private Config settings(int node) {
    return ConfigFactory.parseString(
        """
        memdi {
          node { data = "%s", resp { enabled = on, port = 0 } }
          cluster { shards = 1, durability = sync }
          keyspaces = [ { name = default, engine = rocksdb }, { name = cache, durability = memory } ]
          placement.balance = off
          engine.disk-reserve = "%s"
        }
        """
            .formatted(data.resolve("n" + node), node == 2 ? "100%" : "1MiB"));
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void fullDiskOfAFollowerRefusesAddingWritesAndDeletesFreeItsSpace() throws Exception {
    cluster = MemdiTestKit.start(3, this::settings);
    Memdi leader = cluster.node(0);
    String url = HttpOf.url(leader);
    Texts archive = leader.keyValues().texts();
    Await.that(
        "node-0 to lead",
        () -> {
          var _ =
              leader
                  .clusterAdministration()
                  .execute(new AdminCommand.TransferLeadership(0, "node-0"));
          return cluster.leaderOf(Key.utf8("k")) == 0;
        });
    setReserve(Optional.of("1MiB"), url, "All is well");
    SplittableRandom random = new SplittableRandom(1);
    byte[] value = new byte[100_000];
    for (int i = 0; i < KEYS; i++) {
      random.nextBytes(value);
      archive.set("k" + i, Base64.getEncoder().encodeToString(value));
    }

    String status = setReserve(Optional.empty(), url, "Not well: the disk is full on node-2, so");
    assertThat(status)
        .contains("Writes can fail in keyspace default;")
        .containsPattern("node-2 +default +rocksdb +\\d");
    Await.success(
        "the leader to have the report",
        () ->
            assertThatThrownBy(() -> archive.set("n" + random.nextLong(), "v"))
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining(REFUSAL));
    refusesInOtherProtocols(leader, url);
    leader.keyspace("cache").texts().set("new", "v");
    assertThat(archive.get("k0")).isPresent();

    Await.that("the flush of all values", () -> ofFullNode().disk() > KEYS * 100_000L);
    assertThat(ofFullNode().full()).isTrue();
    for (int i = 0; i < KEYS; i++) {
      archive.delete("k" + i);
    }
    Await.that("the deletes to free space", () -> ofFullNode().disk() < KEYS * 100_000L / 4);

    setReserve(Optional.of("1MiB"), url, "All is well");
    Await.success("a write", Executors.callable(() -> archive.set("new", "v")));

    cluster.stop(2);
    StringWriter inspected = new StringWriter();
    assertThat(LogInspection.inspect(data.resolve("n2"), true, new PrintWriter(inspected)))
        .isTrue();
    assertThat(inspected.toString())
        .contains("memdi/node-2/default/0 up to", "engine-rocksdb: the stores of a storage engine");
  }

  private static void refusesInOtherProtocols(Memdi node, String url) throws Exception {
    try (RawRespClient redis = new RawRespClient(node.serveResp().orElseThrow().getPort());
        HttpClient http = HttpClient.newHttpClient()) {
      assertThat(redis.call("SET", "new", "v")).startsWith("-OOM " + REFUSAL);
      HttpRequest put =
          HttpRequest.newBuilder(URI.create(url + "/kv/new"))
              .PUT(HttpRequest.BodyPublishers.ofString("v"))
              .build();
      HttpResponse<String> refused = http.send(put, HttpResponse.BodyHandlers.ofString());
      assertThat(refused.statusCode()).isEqualTo(507);
      assertThat(refused.body()).contains("urn:memdi:disk-full", REFUSAL);
      HttpRequest status = HttpRequest.newBuilder(URI.create(url + "/status")).build();
      assertThat(http.send(status, HttpResponse.BodyHandlers.ofString()).body())
          .contains("\"engine\":{\"node\":\"node-0\"", "\"full\":false");
    }
  }

  /** Returns the output of {@code memdi status}, once it has that beginning. */
  private String setReserve(Optional<String> reserve, String url, String beginning) {
    var _ =
        cluster
            .node(0)
            .clusterAdministration()
            .execute(new AdminCommand.ChangeSetting("memdi.engine.disk-reserve", reserve))
            .toCompletableFuture()
            .join();
    return Await.value(
        "the status",
        () -> Ended.run(new MonitoringCommands.Health(), "--at", url).out(),
        out -> out.startsWith(beginning));
  }

  private EngineUsage ofFullNode() {
    return cluster
        .node(2)
        .clusterAdministration()
        .engine()
        .toCompletableFuture()
        .join()
        .orElseThrow();
  }
}
