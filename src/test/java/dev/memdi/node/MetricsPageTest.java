package dev.memdi.node;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.Memdi;
import dev.memdi.Ports;
import dev.memdi.api.admin.AdminCommand;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.testing.Await;
import dev.memdi.tls.TestCertificates;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * docs/metrics.md lists the metrics of a node that uses every feature. With {@code
 * -Ddocs.rewrite=true} they are written there instead.
 */
@Tag("cluster")
@Tag("long")
@Timeout(120)
class MetricsPageTest {
  private static final Path PAGE = Path.of("docs", "metrics.md");
  private static final String GENERATED =
      "<!-- generated: from here on from the metrics of a running node -->\n";

  /** The description, the name, the type and the series. */
  private static final Pattern FAMILY =
      Pattern.compile("(?:# HELP \\S+(.*)\n)?# TYPE (memdi_\\w+) (\\w+)\n((?:memdi_.*\n)*)");

  /** Without the bound of a histogram's bucket. */
  private static final Pattern LABEL = Pattern.compile("[{,](?!le=)(\\w+)=\"");

  private static final String NODE =
      """
      memdi {
        node {
          name = a
          http.port = 0
          resp { enabled = on, port = 0 }
          grpc { enabled = on, port = 0 }
        }
        cluster { host = "127.0.0.1", port = %d, expect = 1, shards = 1, durability = sync }
        keyspaces = [ { name = default, engine = rocksdb }, { name = carts, mode = leaderless } ]
        tls.clients = optional
      }
      """;

  @TempDir Path directory;

  @Test
  void pageListsAllMetrics() throws Exception {
    String page = Files.readString(PAGE);
    String listed =
        page.substring(0, page.indexOf(GENERATED))
            + GENERATED
            + "\n| metric | type | labels | description |\n|---|---|---|---|\n"
            + FAMILY
                .matcher(scrape())
                .results()
                .map(MetricsPageTest::row)
                .sorted()
                .collect(joining());
    if (Boolean.getBoolean("docs.rewrite")) {
      Files.writeString(PAGE, listed);
    } else {
      assertThat(page).isEqualTo(listed);
    }
  }

  private static String row(MatchResult family) {
    String name = family.group(2);
    assertThat(family.group(1)).as("the description of " + name).isNotBlank();
    String labels =
        LABEL
            .matcher(family.group(4))
            .results()
            .map(label -> "`" + label.group(1) + "`")
            .distinct()
            .sorted()
            .collect(joining(", "));
    return "| `%s` | %s | %s | %s |\n"
        .formatted(name, family.group(3), labels, family.group(1).strip());
  }

  private String scrape() throws Exception {
    TestCertificates certificates = TestCertificates.in(directory.resolve("certificates"));
    Config config =
        ConfigFactory.parseMap(Map.of("memdi.node.data", directory.resolve("data").toString()))
            .withFallback(ConfigFactory.parseString(NODE.formatted(Ports.free())))
            .withFallback(certificates.issueServer(Duration.ofDays(30)))
            .withFallback(certificates.config());
    ActorSystem<Void> system =
        ActorSystem.create(Behaviors.empty(), "memdi", Memdi.configure(config));
    try (HttpClient client = HttpClient.newHttpClient()) {
      Memdi node = Memdi.get(system);
      node.whenReady().toCompletableFuture().join();
      try (var redis = new RawRespClient(node.serveResp().orElseThrow().getPort())) {
        assertThat(redis.call("FT.CREATE", "prices", "SCHEMA", "n", "NUMERIC")).isEqualTo("+OK");
        assertThat(redis.call("HSET", "bad", "n", "x")).isEqualTo(":1");
      }
      callGrpc(node.serveGrpc().orElseThrow().getPort());
      var freeze = new AdminCommand.FreezeKeyspace("default");
      var _ = node.clusterAdministration().execute(freeze).toCompletableFuture().join();
      URI uri =
          URI.create("http://127.0.0.1:" + node.serveHttp().orElseThrow().getPort() + "/metrics");
      // These appear only after a request has ended, or with a periodic refresh.
      return Await.value(
          "the late metrics appear",
          () ->
              client
                  .sendAsync(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString())
                  .join()
                  .body(),
          text ->
              Stream.of("http_requests", "grpc_requests", "engine_disk_bytes", "leaderless_bytes")
                      .allMatch(name -> text.contains("\nmemdi_" + name))
                  && text.lines()
                      .anyMatch(line -> line.matches("memdi_index_failed_documents.*prices.* 1.0"))
                  && text.lines()
                      .anyMatch(line -> line.matches("memdi_store_frozen.*default.* 1.0")));
    } finally {
      system.terminate();
      system.getWhenTerminated().toCompletableFuture().join();
    }
  }

  private static void callGrpc(int port) {
    ManagedChannel channel =
        Grpc.newChannelBuilderForAddress("127.0.0.1", port, InsecureChannelCredentials.create())
            .build();
    try {
      HealthGrpc.newBlockingStub(channel).check(HealthCheckRequest.getDefaultInstance());
    } finally {
      channel.shutdownNow();
    }
  }
}
