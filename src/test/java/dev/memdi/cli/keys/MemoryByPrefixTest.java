package dev.memdi.cli.keys;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import com.typesafe.config.ConfigFactory;
import dev.memdi.access.FixedAccess;
import dev.memdi.api.Bytes;
import dev.memdi.api.Database;
import dev.memdi.api.Key;
import dev.memdi.cli.admin.Ended;
import dev.memdi.cli.admin.HttpOf;
import dev.memdi.cli.admin.MonitoringCommands;
import dev.memdi.cli.client.ClusterCommand;
import dev.memdi.edge.http.route.PercentCoding;
import dev.memdi.testkit.MemdiTestKit;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Jedis;

/** {@code largest --by-prefix} and {@code top --prefixes}, with pages of seven keys. */
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("cluster")
class MemoryByPrefixTest {
  private static final int SESSIONS = 60;

  private final FixedAccess access = new FixedAccess();
  private MemdiTestKit cluster;
  private String url = "";

  @BeforeAll
  void start(@TempDir Path data) throws Exception {
    cluster =
        MemdiTestKit.start(
            1,
            ConfigFactory.parseString(
                """
                memdi.cluster.shards = 3
                memdi.node.data = "%s"
                memdi.node.resp.enabled = on
                memdi.keyspaces = [
                  { name = default, durability = memory }
                  { name = free, mode = leaderless, durability = memory }
                  { name = disk, durability = sync, engine = rocksdb }
                ]
                """
                    .formatted(data)));
    access.with("all", "s", "read", "write", "status").withAnonymous("read");
    url = HttpOf.url(cluster.node(0), access, "memdi.limits.scan = 7");
    for (int i = 0; i < SESSIONS; i++) {
      cli("-n %d set session:%d %s".formatted(i % 2 * 5, i, "x".repeat(100)));
      cli("-n %d set own%d:k v".formatted(i % 3, i));
    }
    cli("-n 9 hset bull:mail:1 f " + "x".repeat(2000));
    cli("-n 9 call rpush bull:mail:2 a b c");
    cli("set plain v");
    cluster
        .keyValues(0)
        .set(new Key(Bytes.wrap(new byte[] {-1, 27, '/', 1})), Bytes.utf8("x".repeat(500)))
        .toCompletableFuture()
        .join();
    try (Jedis redis = new Jedis(cluster.redisUri(0))) {
      redis.functionLoad("#!lua name=lib\nredis.register_function('f', function() return 1 end)");
    }
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  private Map<String, String> environment(String user) {
    return Map.of("MEMDI_URL", url, "MEMDI_USER", user, "MEMDI_SECRET", "s");
  }

  private Ended as(String user, String line) {
    String[] words = line.split(" ");
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int code =
        CliCommand.create(environment(user), words[0])
            .setOut(new PrintWriter(out, true))
            .setErr(new PrintWriter(err, true))
            .execute(words);
    return new Ended(code, out.toString().replaceAll(" +", " "), err.toString());
  }

  private String cli(String line) {
    Ended ended = as("all", line);
    assertThat(ended.code()).as(ended.err()).isZero();
    return ended.out().strip();
  }

  private JsonNode sums(String user, String options) throws IOException {
    return ClusterCommand.parse(as(user, "largest --by-prefix --json" + options).out());
  }

  @Test
  void smallKeysOfOnePrefixOutweighTheLargestKey() {
    assertThat(cli("-n 9 largest --limit 1")).matches("KEY.*\nbull:mail:1 hash .*");
    assertThat(
            cli("largest --by-prefix --limit 3").replaceAll(" [\\d.]+ \\w*B [\\d.]+%", "").lines())
        .containsExactly(
            "PREFIX KEYS MEMORY SHARE DATABASES",
            "session: 60 0,5",
            "bull:mail: 2 9",
            "$'\\xff\\x1b/' 1 0",
            "(other prefixes) 60 -",
            "(no further prefix) 1 -",
            "(total) 124 -");
  }

  @Test
  void sumsAreThoseOfMemoryUsage() throws IOException {
    long first = Long.parseLong(cli("-n 9 call memory usage bull:mail:1"));
    long second = Long.parseLong(cli("-n 9 call memory usage bull:mail:2"));

    assertThat(first).isGreaterThan(2000);
    assertThat(sums("all", "").at("/prefixes/1/memoryBytes").asLong()).isEqualTo(first + second);
    assertThat(sums("all", " bull:mail:").at("/ungrouped/memoryBytes").asLong())
        .isEqualTo(first + second);
    assertThat(sums("all", " --type list").path("memoryBytes").asLong()).isEqualTo(second);
    assertThat(sums("all", " -n 5").path("keys").asLong()).isEqualTo(SESSIONS / 2);
    assertThat(sums("all", " -n 0 sess").at("/prefixes/0/keys").asLong()).isEqualTo(SESSIONS / 2);
  }

  @Test
  void usersSeeOnlyTheirKeysAlsoInTotals() throws IOException {
    access
        .with("mail", "s", "read default/bull:")
        .withRules("pattern", "s", "on ~*:1 +@all")
        .withRules("zero", "s", "on ~* +@all -select")
        .withRules("blind", "s", "on ~* +@all -memory");

    assertThat(as("mail", "largest --by-prefix").out())
        .matches("PREFIX.*\nbull:mail: 2 .* 100.0% 9\n\\(total\\) 2 .*\n");
    assertThat(sums("pattern", "").findValuesAsText("prefix"))
        .containsExactly("bull:mail:", "session:");
    assertThat(sums("pattern", "").path("keys").asLong()).isEqualTo(2);
    assertThat(sums("zero", "").findValues("databases"))
        .extracting(JsonNode::toString)
        .containsOnly("[0]");
    assertThat(as("mail", "largest --by-prefix session:").err()).contains("permission");
    assertThat(as("blind", "largest --by-prefix").err()).contains("memory|usage");
  }

  @ParameterizedTest
  @ValueSource(strings = {"free", "disk"})
  void otherKindsOfKeyspacesAreMeasured(String name) {
    String in = "--keyspace " + name;
    assertThat(cli(in + " largest --by-prefix")).isEqualTo("PREFIX KEYS MEMORY SHARE DATABASES");
    cli(in + " set a:1 v");
    cli(in + " hset a:2 f " + "x".repeat(3000));
    assertThat(cli(in + " largest --by-prefix")).containsPattern("\na: 2 3.\\d KiB 100.0% 0\n");
    assertThat(cli(in + " largest")).contains("\na:2 hash");
  }

  @Test
  void badInputIsExplained() {
    assertThat(as("all", "largest --by-prefix --limit 101").err()).contains("not from 1 to 100");
    assertThat(as("all", "largest --by-prefix --type tree").err()).contains("is not one of");
    assertThat(as("all", "largest --by-prefix --keyspace no").err()).contains("no keyspace");
    assertThat(as("all", "largest --by-prefix session:*").err()).contains("this is a prefix");
  }

  @ParameterizedTest
  @CsvSource({"'', cut short", "'{\"problem\":\"no leader\"}', no leader"})
  void partialSumsAreNeverPrinted(String lastLine, String reason) throws IOException {
    HttpServer node = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    node.createContext(
        "/prefixes",
        exchange -> {
          exchange.sendResponseHeaders(200, 0);
          exchange.getResponseBody().write(Bytes.utf8("{\"done\":false}\n" + lastLine).array());
          exchange.close();
        });
    node.start();
    try {
      Ended ended =
          as("all", "largest --by-prefix --at http://127.0.0.1:" + node.getAddress().getPort());
      assertThat(ended).extracting(Ended::code, Ended::out).containsExactly(1, "");
      assertThat(ended.err()).contains(reason);
    } finally {
      node.stop(0);
    }
  }

  @Test
  void topShowsPrefixesOnRequest() {
    Function<String[], Ended> top =
        options -> Ended.run(Ended.with(environment("all"), new MonitoringCommands.Top()), options);

    assertThat(top.apply(new String[] {"--prefixes"}).out())
        .containsPattern("(?s)REQUESTS/S.*Memory by prefix at .*\nsession: +60 ");
    assertThat(top.apply(new String[] {"--prefixes", "no"}).err()).contains("no keyspace");
    assertThat(top.apply(new String[] {"--prefixes", "--json"}).code()).isEqualTo(2);
  }

  @Test
  void internalKeysAreNotMeasured() throws Exception {
    assertThat(ClusterCommand.parse(get("/databases").body()).path("internal").asLong())
        .isPositive();
    assertThat(get("/prefixes?prefix=%FF%FFdb").body()).startsWith("{\"done\":true,\"keys\":0,");
    String spelled = PercentCoding.encode(Database.prefix(Database.SCRIPTS));
    assertThat(get("/prefixes?prefix=" + spelled).body()).contains("reserved");
  }

  private HttpResponse<String> get(String target) throws Exception {
    try (HttpClient http = HttpClient.newHttpClient()) {
      return http.send(
          HttpRequest.newBuilder(URI.create(url + target)).build(),
          HttpResponse.BodyHandlers.ofString());
    }
  }
}
