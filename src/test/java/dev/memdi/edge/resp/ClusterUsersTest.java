package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.Main;
import dev.memdi.Memdi;
import dev.memdi.MemdiClient;
import dev.memdi.api.Key;
import dev.memdi.testing.Await;
import dev.memdi.testing.LogLines;
import dev.memdi.testkit.MemdiTestKit;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** The users of the catalog with all protocols, and through restarts. */
@Tag("cluster")
@Tag("long")
@ResourceLock("memdi.audit")
class ClusterUsersTest {
  private static final String ALONE =
      """
      memdi.node { name = alone, http.port = 0, resp { enabled = on, port = 0 } }
      memdi.cluster { port = 0, expect = 1, shards = 2 }
      memdi.requests.timeout = 1m
      """;

  @TempDir private Path directory;
  private String url = "";

  /** Returns the standard output. */
  private String memdiUser(String at, String arguments) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int code =
        Main.commandLine(_ -> {})
            .setOut(new PrintWriter(out, true))
            .setErr(new PrintWriter(err, true))
            .execute(("--at " + at + " user " + arguments).split(" "));
    assertThat(code).as(err.toString()).isZero();
    return out.toString().strip();
  }

  private int status(String secret, String method, String path, String body) throws Exception {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(url + path))
            .method(method, HttpRequest.BodyPublishers.ofString(body));
    if (!secret.isEmpty()) {
      request.header("Authorization", "Bearer " + secret);
    }
    try (HttpClient client = HttpClient.newHttpClient()) {
      return client.send(request.build(), HttpResponse.BodyHandlers.discarding()).statusCode();
    }
  }

  @Test
  void oneListHoldsForAllProtocols() throws Exception {
    ActorSystem<Void> system =
        ActorSystem.create(
            Behaviors.empty(),
            "memdi",
            Memdi.configure(
                ConfigFactory.parseString(ALONE)
                    .withFallback(
                        ConfigFactory.parseResources(MemdiTestKit.class, "testkit.conf"))));
    int port = Memdi.get(system).serveResp().orElseThrow().getPort();
    url = "http://127.0.0.1:" + Memdi.get(system).serveHttp().orElseThrow().getPort();
    try (RawRespClient redis = new RawRespClient(port);
        LogLines audit = new LogLines("memdi.audit")) {
      // the node has just started, so this waits for the users and for the catalog
      assertThat(redis.call("CONFIG", "SET", "notify-keyspace-events", "Ex")).isEqualTo("+OK");
      String admin = memdiUser(url, "add ada --role admin");
      String shop =
          memdiUser(url, "add shop --rule=~a:*:b --rule=+@all --rule=-@dangerous --rule=-del");
      memdiUser(url, "set default off");

      assertThat(status("", "GET", "/kv/a:1:b", "")).isEqualTo(401);
      assertThat(status(shop, "PUT", "/kv/a:1:b", "v")).isBetween(200, 299);
      assertThat(status(shop, "PUT", "/kv/a:1:c", "v")).isEqualTo(403);
      assertThat(status(shop, "DELETE", "/kv/a:1:b", "")).isEqualTo(403);
      assertThat(status(shop, "POST", "/command", "{\"words\":[\"DEL\",\"a:1:b\"]}"))
          .isEqualTo(403);
      assertThat(status(shop, "GET", "/cluster/users", "")).isEqualTo(403);
      assertThat(status(shop, "GET", "/cluster", "")).isEqualTo(403);
      assertThat(redis.call("GET", "a:1:b")).startsWith("-NOAUTH");
      assertThat(redis.call("AUTH", "shop", shop)).isEqualTo("+OK");
      assertThat(redis.call("GET", "a:1:b")).isEqualTo("v");
      try (MemdiClient java =
          MemdiClient.connect("memdi://shop:%s@127.0.0.1:%d".formatted(shop, port))) {
        Key key = Key.utf8("a:1:b");
        assertThat(java.keyValues().get(key).toCompletableFuture().join()).isNotNull();
        assertThatThrownBy(() -> java.keyValues().delete(key).toCompletableFuture().join())
            .hasMessageContaining("'del' command");
      }

      String asAdmin = url.replace("//", "//ada:" + admin + "@");
      assertThat(memdiUser(asAdmin, "list"))
          .contains("~a:*:b +@all -@dangerous -del")
          .doesNotContain("#");
      String second = memdiUser(asAdmin, "secret shop");
      memdiUser(asAdmin, "secret shop --keep-newest");
      assertThat(status(shop, "GET", "/kv/a:1:b", "")).isEqualTo(401);
      assertThat(status(second, "GET", "/kv/a:1:b", "")).isEqualTo(200);
      String uri = "spiffe://example.org/ns/shop/sa/till";
      memdiUser(asAdmin, "add " + uri + " --role reader");
      assertThat(memdiUser(asAdmin, "list")).contains(uri + " cluster");
      memdiUser(asAdmin, "remove " + uri);
      memdiUser(asAdmin, "remove shop");
      assertThat(redis.read()).isEqualTo("closed");
      List<String> lines = audit.lines().stream().filter(it -> it.contains("\"alone\"")).toList();
      assertThat(lines)
          .filteredOn(line -> line.matches(".*sign-in.*done.*"))
          .map(line -> line.replaceAll(".*\"user\":\"(\\w+).*\"protocol\":\"(\\w+).*", "$1 $2"))
          .containsExactly("shop http", "shop resp", "ada http");
      assertThat(lines)
          .anyMatch(line -> line.endsWith("[\"reset\",\"on\",\"role=admin\",\">***\"]}"));
    } finally {
      system.terminate();
      system.getWhenTerminated().toCompletableFuture().join();
    }
  }

  @Test
  void restartedNodeKnowsUsersAndParametersWithoutTheOthers() {
    IntFunction<String> settings =
        node ->
            "memdi.cluster.durability = sync, memdi.node.data = \"%s\""
                .formatted(directory.resolve("n" + node));
    try (RespNode nodes = RespNode.startAtPorts(3, settings);
        RawRespClient first = nodes.raw(0)) {
      Await.that("the catalog is cached", () -> hasCachedCatalog(directory.resolve("n2")));
      assertThat(first.call("CONFIG", "SET", "notify-keyspace-events", "Ex")).isEqualTo("+OK");
      assertThat(first.call("CONFIG", "SET", "requirepass", "word")).isEqualTo("+OK");
      Config config = nodes.cluster().node(2).system().settings().config();
      nodes.cluster().close();

      ActorSystem<Void> alone = ActorSystem.create(Behaviors.empty(), "memdi", config);
      try (RawRespClient client =
          new RawRespClient(Memdi.get(alone).serveResp().orElseThrow().getPort())) {
        assertThat(client.call("GET", "k")).startsWith("-NOAUTH");
        assertThat(client.call("AUTH", "word")).isEqualTo("+OK");
        Await.value(
            "the value", () -> client.call("CONFIG", "GET", "notify-*"), it -> it.endsWith("xE]"));
      } finally {
        alone.terminate();
        alone.getWhenTerminated().toCompletableFuture().join();
      }
    }
  }

  private static boolean hasCachedCatalog(Path data) {
    return Files.exists(data.resolve("catalog"));
  }

  @Test
  void statusWarnsWhileFilesOfUsersDiffer() throws Exception {
    String one = "users { ada { roles = [admin] } }";
    Files.writeString(directory.resolve("0"), one);
    Files.writeString(directory.resolve("1"), one + "\nusers.bob.roles = [reader]");
    try (RespNode nodes =
        RespNode.startAtPorts(
            2, node -> "memdi.access.file = \"%s\"".formatted(directory.resolve("" + node)))) {
      Supplier<String> warnings =
          () ->
              nodes
                  .cluster()
                  .node(0)
                  .clusterAdministration()
                  .health(2)
                  .toCompletableFuture()
                  .join()
                  .warnings()
                  .toString();
      Await.value(
          "a warning",
          warnings::get,
          it -> it.contains("differ between the nodes node-0 and node-1"));

      Files.writeString(directory.resolve("1"), one);

      Await.value("no warning", warnings::get, it -> !it.contains("files of users"));
    }
  }
}
