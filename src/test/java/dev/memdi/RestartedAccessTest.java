package dev.memdi;

import static java.net.http.HttpRequest.BodyPublishers.ofString;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.durable.disk.FileDisk;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.node.startup.ConfigurationCheck;
import dev.memdi.testing.Await;
import dev.memdi.testkit.MemdiTestKit;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Who gets at the data of a node that stops and starts again. */
@Tag("cluster")
@Tag("long")
class RestartedAccessTest {
  @TempDir private Path directory;
  private final List<Integer> seeds = List.of(Ports.free(), Ports.free(), Ports.free());
  private final List<Integer> resp = List.of(Ports.free(), Ports.free(), Ports.free());
  private final int http = Ports.free();
  private final List<Memdi> running = new ArrayList<>();
  private final List<RawRespClient> clients = new ArrayList<>();

  private Config config(int node, int of, String further) {
    String own =
        """
        memdi.node { name = n%d, data = "%s", http.port = %d, resp { enabled = on, port = %d } }
        memdi.cluster { port = %d, expect = %d, seeds = %s }
        memdi.requests.timeout = 1m
        """
            .formatted(
                node,
                directory.resolve("n" + node),
                node == 0 ? http : 0,
                resp.get(node),
                seeds.get(node),
                of,
                seeds.stream().limit(of).map("\"127.0.0.1:%d\""::formatted).toList());
    return ConfigFactory.parseString(further)
        .withFallback(ConfigFactory.parseString(own))
        .withFallback(ConfigFactory.parseResources(MemdiTestKit.class, "testkit.conf"));
  }

  private void start(int node, int of, String further) {
    running.add(Memdi.start(config(node, of, further)));
  }

  private void awaitReady() {
    running.forEach(node -> node.whenReady().toCompletableFuture().join());
  }

  private static void stop(Memdi node) {
    node.system().terminate();
    node.whenTerminated().toCompletableFuture().join();
  }

  @AfterEach
  void stopAll() {
    clients.forEach(RawRespClient::close);
    clients.clear();
    running.forEach(RestartedAccessTest::stop);
    running.clear();
  }

  /** A connection whose requests have all succeeded. */
  private RawRespClient connect(int node, String... requests) {
    RawRespClient client = new RawRespClient(resp.get(node)).withoutTimeout();
    clients.add(client);
    for (String request : requests) {
      assertThat(client.call(request.split(" "))).as(request).doesNotStartWith("-");
    }
    return client;
  }

  private void awaitCachedCatalog() {
    Await.that("the catalog is cached", () -> Files.exists(directory.resolve("n0/catalog")));
  }

  @Test
  void connectionsWithWithdrawnPasswordsEndWhenTheCatalogArrives() throws Exception {
    List.of(0, 1, 2).forEach(node -> start(node, 3, ""));
    awaitReady();
    awaitCachedCatalog();
    RawRespClient admin = connect(1, "ACL SETUSER app on >old >kept ~* &* +@all", "SET k v");
    stop(running.removeFirst());
    Await.value("a change", () -> admin.call("ACL", "SETUSER", "app", "<old"), "+OK"::equals);
    assertThat(admin.call("CONFIG", "SET", "requirepass", "word")).isEqualTo("+OK");
    stopAll();

    start(0, 3, "");
    RawRespClient blocked = connect(0, "AUTH app old");
    blocked.send("BLPOP", "jobs", "0");
    List<RawRespClient> wrong =
        List.of(
            blocked,
            connect(0, "PING"),
            connect(0, "AUTH default guess"),
            connect(0, "AUTH app old"),
            connect(0, "MONITOR"),
            connect(0, "AUTH app old", "SUBSCRIBE news"));
    List<RawRespClient> right =
        List.of(connect(0, "AUTH app kept"), connect(0, "AUTH default word"));
    HttpClient web = HttpClient.newHttpClient();
    try {
      String console = "/resp?heartbeat=true"; // so that no idle timeout ends it
      HttpRequest metrics = withOldPassword("/metrics").build();
      assertThat(web.send(metrics, BodyHandlers.discarding()).statusCode()).isEqualTo(200);
      List<CompletableFuture<?>> streams =
          List.of(
              endOf(web, withOldPassword("/watch")),
              endOf(web, withOldPassword(console).POST(ofString("SUBSCRIBE news\r\n"))),
              endOf(web, withOldPassword(console).POST(ofString("BLPOP jobs 0\r\n"))));
      List.of(1, 2).forEach(node -> start(node, 3, ""));
      awaitReady();

      for (RawRespClient client : wrong) {
        Await.value("the end of a connection", client::read, "closed"::equals);
      }
      streams.forEach(stream -> Await.that("a stream ends", stream::isDone));
      assertThat(web.send(metrics, BodyHandlers.discarding()).statusCode()).isEqualTo(401);
      assertThat(right).allSatisfy(client -> assertThat(client.call("GET", "k")).isEqualTo("v"));
    } finally {
      web.shutdownNow();
    }
  }

  private HttpRequest.Builder withOldPassword(String path) {
    byte[] pair = "app:old".getBytes(StandardCharsets.UTF_8);
    return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + http + path))
        .header("Authorization", "Basic " + Base64.getEncoder().encodeToString(pair));
  }

  /** Returns when the node has accepted the request. */
  private static CompletableFuture<?> endOf(HttpClient web, HttpRequest.Builder request)
      throws Exception {
    var response = web.send(request.build(), BodyHandlers.ofLines());
    assertThat(response.statusCode()).isEqualTo(200);
    return CompletableFuture.supplyAsync(response.body()::toList, Thread::startVirtualThread);
  }

  @Test
  void passwordInTheCachedCatalogLetsANodeServeOtherMachines() {
    String everywhere = "memdi.node.resp.host = 0.0.0.0";
    Config checked = config(0, 1, everywhere).withFallback(ConfigFactory.load());
    start(0, 1, "");
    awaitCachedCatalog();
    connect(0, "ACL SETUSER app on >secret ~* +@all");
    stopAll();
    assertThatThrownBy(() -> ConfigurationCheck.run(checked, Map.of()))
        .hasMessageContaining("memdi.access.anonymous = admin");

    start(0, 1, "");
    connect(0, "CONFIG SET requirepass word", "CONFIG REWRITE", "ACL SAVE", "SET k v");
    stopAll();

    assertThat(ConfigurationCheck.run(checked, Map.of())).noneMatch(it -> it.contains("0.0.0.0"));
    start(0, 1, everywhere);
    assertThat(connect(0, "AUTH word").call("GET", "k")).isEqualTo("v");
  }

  @Test
  void onlyTheOwnerReadsTheFilesInADirectoryThatIsOpenToAll() throws IOException {
    Path data = Files.createDirectory(directory.resolve("n0"));
    Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwxrwxrwx"));
    start(0, 1, "memdi { cluster.engine = rocksdb, raft.snapshot.log-entries = 10 }");
    awaitCachedCatalog();
    connect(0, "FT.CREATE cards SCHEMA n TEXT", "HSET card n 4111", "FT.SEARCH cards *");
    RawRespClient writer = connect(0);
    Await.that(
        "a snapshot is saved",
        () -> {
          writer.call("INCR", "orders");
          return Stream.of(data.toFile().list())
              .anyMatch(name -> name.matches("snapshot-.*-[0-9]{13}"));
        });
    stopAll();

    List<Path> entries;
    try (Stream<Path> listed = Files.list(data)) {
      entries = listed.toList();
    }
    assertThat(entries.toString())
        .contains("journal-", "snapshot-", "engine-rocksdb", "search-scratch", "identity");
    for (Path entry : entries) {
      assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(entry)))
          .as("%s", entry)
          .endsWith("------");
      assertThat(FileDisk.isOwn(entry)).as("a start would make %s private", entry).isTrue();
    }
  }
}
